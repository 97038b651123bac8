package io.trivet.storage.repository;

import io.trivet.storage.effect.ShardSplit;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.object.RepositoryException;
import io.trivet.storage.repository.BackupManifest.Shard;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What of a repository makes a moment: a backup, and for each shard of that moment the timelines
/// that lead to it from the backup, through any splits.
///
/// @param shards each at the moment, by number; together they have each slot once
/// @param histories the timelines of the shards at the moment; none if the backup is taken as it is
/// @param moment as it was asked for, but that the latest one may be that of the backup
/// @param map the newest up to the moment. It may be a little behind or ahead of `shards`
/// @param ends the sequence at which each of `shards` ends; empty if there is only one
/// @param omissions what `shards` lack of the moment, so that no transaction is partial
/// @param isSuperseded whether a shard has started another timeline after the chosen one
public record RestorePlan(
    BackupManifest backup,
    List<ShardCopy> shards,
    List<History> histories,
    Moment moment,
    ArchivedMap map,
    List<Long> ends,
    List<Omission> omissions,
    boolean isSuperseded) {

  /// What becomes of a transaction of which the moment has only some shards' frames.
  public enum Partial {
    /// Its shards end before it (T13).
    OMIT,
    /// Each shard keeps all its frames.
    KEEP
  }

  /// [#choose(Repository, Moment, String, Set, Partial)] with whole transactions only.
  public static RestorePlan choose(
      Repository repository, Moment moment, @Nullable String backupId, Set<String> historyIds)
      throws IOException {
    return choose(repository, moment, backupId, historyIds, Partial.OMIT);
  }

  /// Whether it restores all of the newest timelines, so that the shards can continue them.
  public boolean exhaustsTimelines() {
    return moment instanceof Moment.Latest && omissions.isEmpty() && !isSuperseded;
  }

  /// Finds the newest backup from which the archive leads to a moment. With several shards it reads
  /// all archived WAL in between.
  ///
  /// @param backupId of the only one to consider; null for all
  /// @param historyIds those to follow where several have the moment
  /// @throws RepositoryException if there is none, or the moment is not just one
  public static RestorePlan choose(
      Repository repository,
      Moment moment,
      @Nullable String backupId,
      Set<String> historyIds,
      Partial partial)
      throws IOException {
    List<BackupManifest> backups =
        backupId == null ? repository.someBackups() : List.of(repository.backup(backupId));
    requireOneOrigin(backups);
    if (moment instanceof Moment.OfBackup) {
      return asItIs(repository, backups.getLast());
    }
    if (moment instanceof Moment.AtSequence && backups.getLast().shards().size() > 1) {
      throw Timelines.sequenceOfSeveralShards();
    }
    List<BackupManifest> before = backups.stream().filter(each -> isBefore(each, moment)).toList();
    if (before.isEmpty()) {
      throw new RepositoryException(
          "that time is before the backup %s, and the WAL can only be replayed forward",
          backups.getFirst().id());
    }
    Timelines timelines = new Timelines(repository, moment, historyIds);
    for (BackupManifest backup : before.reversed()) {
      Route route = new Route(repository, timelines, backup, moment);
      if (route.leadsOn()) {
        return route.plan(partial);
      }
      if (route.isAheadOfArchive) {
        break; // an older backup would leave out what only this one has
      }
    }
    throw timelines.gap();
  }

  /// Else the newest backup is that of whoever came last.
  private static void requireOneOrigin(List<BackupManifest> backups) throws RepositoryException {
    List<String> origins =
        backups.stream()
            .map(BackupManifest::origin)
            .filter(each -> !each.isEmpty())
            .distinct()
            .toList();
    if (origins.size() > 1) {
      throw new RepositoryException(
          "the repository has backups of several origins, %s: see kv backup list and choose"
              + " with --backup. The newest may be of a server that has lost its data",
          String.join(" and ", origins));
    }
  }

  private static RestorePlan asItIs(Repository repository, BackupManifest backup) {
    return new RestorePlan(
        backup,
        backup.shards().stream().<ShardCopy>map(each -> StoredShard.of(repository, each)).toList(),
        List.of(),
        new Moment.OfBackup(),
        new ArchivedMap(backup.timeMs(), backup.map()),
        backup.shards().size() == 1
            ? List.of()
            : backup.shards().stream().map(Shard::sequence).toList(),
        List.of(),
        false);
  }

  private static boolean isBefore(BackupManifest backup, Moment moment) {
    return switch (moment) {
      case Moment.AtTime(long timeMs) -> backup.timeMs() <= timeMs;
      case Moment.AtSequence(long sequence) -> backup.shards().getFirst().sequence() <= sequence;
      case Moment.Latest _, Moment.OfBackup _ -> true;
    };
  }

  /// The way from one backup to the moment.
  private static final class Route {

    private final Repository repository;
    private final Timelines timelines;
    private final BackupManifest backup;
    private final Moment moment;

    /// By shard; without those whose latest data is in the backup, and not in the archive.
    private final Map<Integer, History> continuing = new HashMap<>();

    private final List<History> histories = new ArrayList<>();
    private boolean isAheadOfArchive;

    Route(Repository repository, Timelines timelines, BackupManifest backup, Moment moment) {
      this.repository = repository;
      this.timelines = timelines;
      this.backup = backup;
      this.moment = moment;
    }

    /// Whether the timelines of the moment go on from the backup.
    ///
    /// @throws RepositoryException if those that there are do, but a shard has none or several.
    ///   Otherwise the backup may have shards that the moment never had
    boolean leadsOn() throws IOException {
      boolean leadsOn = true;
      RepositoryException missing = null;
      for (Shard shard : backup.shards()) {
        History history;
        try {
          history = timelines.of(shard.number());
        } catch (RepositoryException e) {
          missing = missing == null ? e : missing;
          continue;
        }
        leadsOn &= add(shard, history);
      }
      if (leadsOn && missing != null) {
        throw missing;
      }
      return leadsOn;
    }

    /// The times alone do not tell that the backup is ahead: its own may be another shard's.
    private boolean add(Shard shard, History history) throws IOException {
      histories.add(history);
      FrameMark last = shard.last();
      // An idle shard's backup after a restore still ends with a frame of the abandoned timeline.
      boolean isAbandoned =
          history.last().sequence() > shard.sequence()
              && history.last().epoch() < shard.image().epochs().lastEpoch();
      if (last != null && !isAbandoned && repository.archive().has(history, last)) {
        continuing.put(shard.number(), history);
        return true;
      }
      boolean isAhead =
          moment instanceof Moment.Latest
              && history.reachMs() < backup.timeMs()
              && (!timelines.isChosen(history) || extendsTimeline(shard, history));
      isAheadOfArchive |= isAhead;
      return isAhead;
    }

    /// Whether a newer backup has all of a timeline's writes, unlike one taken after a restore.
    private boolean extendsTimeline(Shard shard, History history) throws IOException {
      FrameMark last = shard.last();
      History fork = timelines.forkOf(history);
      LogArchive archive = repository.archive();
      if (last != null
          && fork != null
          && archive.has(fork, last)
          && !archive.has(fork, history.last())) {
        return false; // a fork reuses epochs, and may be backed up before it first archives
      }

      return shard.sequence() >= history.last().sequence()
          && (last == null || last.epoch() == history.last().epoch())
          && timelines.successors(history).stream()
              .allMatch(each -> each.begunMs() > backup.timeMs());
    }

    RestorePlan plan(Partial partial) throws IOException {
      List<ShardEnd> roots = new ArrayList<>();
      for (Shard shard : backup.shards()) {
        StoredShard start = StoredShard.of(repository, shard);
        roots.add(follow(start, shard.sequence(), shard.last(), continuing.get(shard.number())));
      }
      if (continuing.isEmpty() && roots.stream().allMatch(r -> r.withDescendants().size() == 1)) {
        return asItIs(repository, backup);
      }
      ShardEnds ends = new ShardEnds(roots);
      if (partial == Partial.OMIT) {
        ends.separateRestores(timelines);
        ends.lower();
      }
      return new RestorePlan(
          backup,
          ends.shards(),
          List.copyOf(histories),
          moment,
          map(),
          ends.sequences(),
          ends.omissions(),
          histories.stream().anyMatch(each -> !timelines.successors(each).isEmpty()));
    }

    /// A shard at the moment, with all that are split off it on the way.
    ///
    /// It has every frame up to each split, whatever their times: those of its child follow them.
    /// Where its own timeline ends earlier, the child's has the rest.
    ///
    /// @param from where the frames of `start` end
    /// @param last the frame that ends there; null if it is unknown
    private ShardEnd follow(
        StoredShard start, long from, @Nullable FrameMark last, @Nullable History history)
        throws IOException {
      FrameMark end = history == null ? last : history.last();
      StoredShard parent = start;
      long position = from;
      Map<ShardSplit, ShardEnd> children = new LinkedHashMap<>();
      for (ArchivedSplit archived : timelines.splits(start.number(), history, end, backup)) {
        ShardSplit split = archived.split();
        requireWholeRange(parent, split);
        long fork = Math.min(split.sequence(), end == null ? from : end.sequence());
        History own = timelines.ofChild(archived);
        if (own != null) {
          histories.add(own);
        }
        parent = parent.then(history, position, new Moment.AtSequence(fork));
        if (fork < split.sequence()) {
          parent = parent.then(own, fork, new Moment.AtSequence(split.sequence()));
        }
        position = Math.max(position, split.sequence());
        StoredShard child = parent.as(split.child(), split.childSlots());
        children.put(split, follow(child, split.sequence(), archived.base(), own));
        parent = parent.as(split.parent(), split.parentSlots());
      }
      boolean isOfBackup = start.number() == start.source().number();
      int epoch = isOfBackup ? start.image().epochs().lastEpoch() : 0;
      ShardEnd shard =
          new ShardEnd(parent.then(history, position, moment), start.legs().size(), epoch, from);
      children.forEach(shard::addChild);
      return shard;
    }

    /// E11: the two halves are all that the parent had.
    private void requireWholeRange(StoredShard parent, ShardSplit split)
        throws RepositoryException {
      SlotSpan both = new SlotSpan(split.parentSlots().from(), split.childSlots().to());
      if (parent.slots() != null && !both.equals(parent.slots())) {
        throw timelines.gap();
      }
    }

    private ArchivedMap map() throws IOException {
      History first = continuing.get(LogArchive.MAP_SHARD);
      long lastMs = moment instanceof Moment.AtTime(long timeMs) ? timeMs : Long.MAX_VALUE;
      ArchivedMap newer =
          first == null || moment instanceof Moment.AtSequence
              ? null
              : repository.archive().map(first, backup.timeMs(), lastMs);
      return newer == null ? new ArchivedMap(backup.timeMs(), backup.map()) : newer;
    }
  }
}
