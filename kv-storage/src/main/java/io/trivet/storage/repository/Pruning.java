package io.trivet.storage.repository;

import io.trivet.storage.object.Chunk;
import io.trivet.storage.object.RepositoryException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;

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
    return run(repository, lock, keep, timeMs -> timeMs >= keepFromMs, dropped);
  }

  /// The same, keeping the backups whose time in milliseconds passes `keepsTime`.
  public static Pruning run(
      Repository repository,
      RepositoryLock lock,
      int keep,
      LongPredicate keepsTime,
      Set<String> dropped)
      throws IOException {
    List<BackupManifest> old = new ArrayList<>();
    List<BackupManifest> kept = new ArrayList<>();
    Map<String, Integer> seen = new HashMap<>();
    for (BackupManifest backup : repository.someBackups().reversed()) {
      boolean isAmongNewest = seen.merge(backup.origin(), 1, Integer::sum) <= Math.max(1, keep);
      boolean isWanted = isAmongNewest || keepsTime.test(backup.timeMs());
      (isWanted && !dropped.contains(backup.origin()) ? kept : old).addFirst(backup);
    }
    if (kept.isEmpty() || !seen.keySet().containsAll(dropped)) {
      throw new RepositoryException(
          "an origin to drop is one of %s, and not the last", new TreeSet<>(seen.keySet()));
    }
    for (BackupManifest backup : old) {
      repository.delete(backup);
    }
    int chunks = deleteChunks(repository, lock, kept);
    long logBytes = 0;
    for (History history : repository.archive().histories()) {
      logBytes += prune(repository.archive(), history, kept);
    }
    return new Pruning(old, chunks, logBytes);
  }

  /// Deletes only the chunks that belong to no backup, and returns their number.
  ///
  /// @param lock for a prune
  /// @throws RepositoryException if a manifest is corrupt; nothing is deleted then
  public static int deleteUnusedChunks(Repository repository, RepositoryLock lock)
      throws IOException {
    return deleteChunks(repository, lock, repository.backups());
  }

  private static int deleteChunks(
      Repository repository, RepositoryLock lock, List<BackupManifest> kept) throws IOException {
    Set<Chunk> unused = new HashSet<>(repository.chunks().keySet());
    kept.forEach(backup -> unused.removeAll(backup.chunks()));
    for (List<Chunk> batch : Requests.batches(List.copyOf(unused))) {
      lock.holding(() -> Requests.runAll(batch, repository::delete));
    }
    return unused.size();
  }

  /// A history is of use from the oldest backup on that it has the last frame of. One without any
  /// may get a backup still, unless it ended before all that are kept. Origins play no part: the
  /// origin of a group changes with an address, and its history goes on.
  private static long prune(LogArchive archive, History history, List<BackupManifest> kept)
      throws IOException {
    if (kept.stream().anyMatch(backup -> isReachedBySplit(history, backup))) {
      return 0;
    }
    for (BackupManifest backup : kept) {
      for (BackupManifest.Shard shard : backup.shards()) {
        FrameMark last = shard.last();
        if (last != null
            && History.isOf(history.id(), shard.number())
            && archive.has(history, last)) {
          archive.deleteMapsBefore(history, backup.timeMs());
          return archive.deleteBefore(history, last.start());
        }
      }
    }
    return history.reachMs() < kept.getFirst().timeMs() ? archive.delete(history) : 0;
  }

  /// A backup from before a shard existed leads, through its ancestors, to all of its history.
  private static boolean isReachedBySplit(History history, BackupManifest backup) {
    ArchivedSplit origin = history.origin();
    return origin != null
        && !backup.hasShard(origin.split().child())
        && backup.timeMs() <= history.reachMs();
  }
}
