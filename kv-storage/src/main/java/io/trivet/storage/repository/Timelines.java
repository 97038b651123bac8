package io.trivet.storage.repository;

import io.trivet.storage.object.RepositoryException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses among the timelines of an archive those of a recovery point, and finds the splits in
/// them (ADR 0069).
final class Timelines {

  private final LogArchive archive;
  private final String place;
  private final Moment moment;
  private final Set<String> chosenIds;
  private final List<History> all;

  /// @param chosenIds those to follow where several contain the point
  Timelines(Repository repository, Moment moment, Set<String> chosenIds) throws IOException {
    this.archive = repository.archive();
    this.place = repository.store().place();
    this.moment = moment;
    this.chosenIds = chosenIds;
    this.all = archive.histories();
    for (String id : chosenIds) {
      if (all.stream().noneMatch(each -> each.id().equals(id))) {
        throw new RepositoryException("%s has no timeline %s. It has:%s", place, id, describe(all));
      }
    }
  }

  /// Whether the user has named a timeline.
  boolean isChosen(History timeline) {
    return chosenIds.contains(timeline.id());
  }

  /// The timelines of the same shard that began after this one had ended, the oldest first.
  List<History> successors(History timeline) {
    return all.stream().filter(each -> each.supersedes(timeline)).toList();
  }

  /// The shard's timeline at the point.
  ///
  /// @throws RepositoryException unless there is exactly one
  History of(int shard) throws RepositoryException {
    if (all.stream().noneMatch(each -> History.isOf(each.id(), shard))) {
      throw new RepositoryException(
          "%s has no archived log%s: a server writes it with backup-to and archive-log yes",
          place, ofShard(shard));
    }
    return single(shard, candidates(shard).toList());
  }

  /// The child's timeline from the split to the point. Null if the latest point is wanted and the
  /// child has archived nothing: it has the parent's data at the split then.
  ///
  /// @throws RepositoryException if no timeline leads from the split to the point
  @Nullable History ofChild(ArchivedSplit split) throws RepositoryException {
    int child = split.split().child();
    List<History> since =
        candidates(child)
            .filter(each -> beginsAt(each, split) || each.begunMs() >= split.frame().timeMs())
            .toList();
    if (since.isEmpty() && moment instanceof Moment.Latest) {
      return null;
    }
    boolean isBeforeFirstUpload =
        !since.isEmpty()
            && moment instanceof Moment.AtTime(long timeMs)
            && timeMs < since.getFirst().begunMs();
    History found = isBeforeFirstUpload ? since.getFirst() : single(child, since);
    if (!beginsAt(found, split)) {
      throw gap();
    }
    return found;
  }

  /// The splits of a shard up to the point, in their order. Its own timeline has them, except for a
  /// last one after which only the child has archived.
  ///
  /// @param history the shard's; null if it has nothing after the backup
  /// @param last the last frame that the repository has of the shard; null if it is unknown
  List<ArchivedSplit> splits(
      int shard, @Nullable History history, @Nullable FrameMark last, BackupManifest backup)
      throws IOException {
    List<ArchivedSplit> splits = new ArrayList<>();
    if (history != null) {
      history.splits().stream().filter(each -> isAfter(backup, each, shard)).forEach(splits::add);
    }
    long sinceMs = history == null ? backup.timeMs() : history.begunMs();
    for (History child : all) {
      ArchivedSplit origin = child.origin();
      if (origin != null
          && isAfter(backup, origin, shard)
          && origin.frame().timeMs() >= sinceMs
          && (history == null || history.restore().equals(child.restore()))
          && splits.stream().noneMatch(each -> each.split().child() == origin.split().child())
          && last != null
          && continues(child, origin, last)) {
        splits.add(origin);
      }
    }
    while (!splits.isEmpty() && !hasHappened(splits.getLast())) {
      splits.removeLast();
    }
    if (!splits.isEmpty() && moment instanceof Moment.AtSequence) {
      throw sequenceOfSeveralShards();
    }
    return splits;
  }

  /// The first timeline that began after this one ended, from an earlier sequence; null if none.
  @Nullable History forkOf(History timeline) throws IOException {
    for (History later : successors(timeline)) {
      if (archive.parts(later).stream()
          .anyMatch(part -> part.from() < timeline.last().sequence())) {
        return later;
      }
    }
    return null;
  }

  static void requireSameRestore(List<History> timelines) throws RepositoryException {
    if (timelines.stream().map(History::restore).distinct().count() > 1) {
      throw new RepositoryException(
          "timelines from before and after a restore cannot be combined:%s", describe(timelines));
    }
  }

  RepositoryException gap() {
    return new RepositoryException(
        "a gap, a restore or a forced failover lies between the last backup and that"
            + " time. Restore to a time in an earlier timeline:%s",
        describe(all));
  }

  static RepositoryException sequenceOfSeveralShards() {
    return new RepositoryException("each shard has sequences of its own: name a time");
  }

  private static boolean isAfter(BackupManifest backup, ArchivedSplit split, int parent) {
    return split.split().parent() == parent && !backup.hasShard(split.split().child());
  }

  /// Whether a child's timeline goes on from the last frame that is known of its parent.
  private boolean continues(History child, ArchivedSplit origin, FrameMark last)
      throws IOException {
    long sequence = origin.split().sequence();
    return last.sequence() == sequence
        ? origin.mayFollow(last)
        : last.sequence() < sequence && archive.has(child, last);
  }

  /// Each of the two shards serves only after its own frame, so the earlier frame counts.
  private boolean hasHappened(ArchivedSplit split) {
    return moment.takes(split.frame())
        || all.stream()
            .map(History::origin)
            .anyMatch(each -> each != null && each.isSameAs(split) && moment.takes(each.frame()));
  }

  private static boolean beginsAt(History child, ArchivedSplit split) {
    ArchivedSplit origin = child.origin();
    return origin != null && origin.isSameAs(split);
  }

  private Stream<History> candidates(int shard) {
    boolean isChosen = chosenIds.stream().anyMatch(id -> History.isOf(id, shard));
    return all.stream()
        .filter(each -> History.isOf(each.id(), shard))
        .filter(each -> !isChosen || chosenIds.contains(each.id()));
  }

  private History single(int shard, List<History> candidates) throws RepositoryException {
    long lastBegunMs = candidates.stream().mapToLong(History::begunMs).max().orElse(0);
    List<History> found = candidates.stream().filter(each -> has(each, lastBegunMs)).toList();
    if (found.isEmpty()) {
      throw new RepositoryException(
          "no timeline contains that time. The newest writes take up to archive-interval-ms to"
              + " reach the archive; --to-latest restores all that it has. Timelines%s:%s",
          ofShard(shard), describe(candidates));
    }
    if (found.size() > 1) {
      throw new RepositoryException(
          "several timelines contain that time; choose one with --history:%s", describe(found));
    }
    return found.getFirst();
  }

  private boolean has(History history, long lastBegunMs) {
    return switch (moment) {
      case Moment.AtTime(long timeMs) -> history.begunMs() <= timeMs && timeMs <= history.reachMs();
      case Moment.AtSequence(long sequence) -> sequence <= history.last().sequence();
      case Moment.Latest _, Moment.OfBackup _ -> history.reachMs() >= lastBegunMs;
    };
  }

  private static String ofShard(int shard) {
    return shard == 0 ? "" : " of shard " + shard;
  }

  private static String describe(List<History> histories) {
    return histories.stream().map(each -> "\n  " + each.describe()).collect(Collectors.joining());
  }
}
