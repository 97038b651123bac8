package io.trivet.storage.repository;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What a prune has deleted: old backups, and the chunks and log that no other needs.
///
/// @param logBytes of the archive
public record Pruning(List<BackupManifest> backups, int chunks, long logBytes) {

  /// Deletes all backups but the `keep` newest of each origin, at least one, and those from a time
  /// on. Manifests go first, so a prune that is cut short leaves whole backups, and the next one
  /// does the rest.
  ///
  /// @param lock for a prune
  /// @param keepFromMs backups of this time and later stay
  /// @param dropped origins of which nothing stays
  /// @throws RepositoryException if there is no backup, or none would be left
  public static Pruning run(
      Repository repository, RepositoryLock lock, int keep, long keepFromMs, Set<String> dropped)
      throws IOException {
    List<BackupManifest> old = new ArrayList<>();
    List<BackupManifest> kept = new ArrayList<>();
    Map<String, Integer> seen = new HashMap<>();
    String origin = ""; // a backup without one counts with the next that has one
    for (BackupManifest backup : repository.someBackups().reversed()) {
      origin = backup.origin().isEmpty() ? origin : backup.origin();
      boolean isAmongNewest = seen.merge(origin, 1, Integer::sum) <= Math.max(1, keep);
      boolean isWanted = isAmongNewest || backup.timeMs() >= keepFromMs;
      (isWanted && !dropped.contains(backup.origin()) ? kept : old).addFirst(backup);
    }
    if (kept.isEmpty() || !seen.keySet().containsAll(dropped)) {
      throw new RepositoryException(
          "an origin to drop is one of %s, and not the last", new TreeSet<>(seen.keySet()));
    }
    for (BackupManifest backup : old) {
      repository.delete(backup);
    }
    Set<Chunk> unused = new HashSet<>(repository.chunks().keySet());
    kept.forEach(backup -> unused.removeAll(backup.chunks()));
    for (Chunk chunk : unused) {
      lock.holding(() -> repository.delete(chunk));
    }
    long logBytes = 0;
    for (History history : repository.archive().histories()) {
      logBytes += prune(repository.archive(), history, kept);
    }
    return new Pruning(old, unused.size(), logBytes);
  }

  /// A history is of use from the oldest backup on that it has the last frame of. One without any
  /// may get a backup still, unless it ended before all that are kept. Only the newest origin
  /// counts for that: the backups of one that is gone stay for good.
  private static long prune(LogArchive archive, History history, List<BackupManifest> kept)
      throws IOException {
    for (BackupManifest newest : kept.reversed()) {
      if (frameIn(archive, history, newest) != null) {
        for (BackupManifest each : kept) {
          FrameMark first = each.mayBeOf(newest.origin()) ? frameIn(archive, history, each) : null;
          if (first != null) {
            return archive.deleteBefore(history, first.start());
          }
        }
      }
    }
    boolean isOver =
        kept.stream()
            .filter(each -> each.mayBeOf(kept.getLast().origin()))
            .allMatch(each -> history.reachMs() < each.timeMs());
    return isOver ? archive.delete(history) : 0;
  }

  /// The last frame of a backup, if the history has it.
  private static @Nullable FrameMark frameIn(
      LogArchive archive, History history, BackupManifest backup) throws IOException {
    for (BackupManifest.Shard shard : backup.shards()) {
      FrameMark last = shard.last();
      if (last != null
          && History.isOf(history.id(), shard.number())
          && archive.has(history, last)) {
        return last;
      }
    }
    return null;
  }
}
