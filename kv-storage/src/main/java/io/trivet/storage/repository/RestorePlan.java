package io.trivet.storage.repository;

import io.trivet.storage.image.ImageManifest;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// What of a repository makes a moment: a backup, and for each of its shards the history that has
/// its last frame and was that of the shard at the moment.
///
/// @param histories one for each shard of the backup, in its order; none if it is taken as it is
/// @param moment as it was asked for, but that the latest one may be that of the backup
public record RestorePlan(
    Repository repository, BackupManifest backup, List<History> histories, Moment moment) {

  /// Finds the newest backup from which the archive leads to a moment.
  ///
  /// @param backupId of the only one to consider; null for all
  /// @param historyIds those to follow where several have the moment
  /// @throws RepositoryException if there is none, or the moment is not just one
  public static RestorePlan choose(
      Repository repository, Moment moment, @Nullable String backupId, Set<String> historyIds)
      throws IOException {
    List<BackupManifest> backups =
        backupId == null ? repository.someBackups() : List.of(repository.backup(backupId));
    BackupManifest newest = backups.getLast();
    requireOneOrigin(backups);
    if (moment instanceof Moment.OfBackup) {
      return new RestorePlan(repository, newest, List.of(), moment);
    }
    if (moment instanceof Moment.AtSequence && newest.shards().size() > 1) {
      throw new RepositoryException("each shard has sequences of its own: name a time");
    }
    List<History> histories = new ArrayList<>();
    for (BackupManifest.Shard shard : newest.shards()) {
      histories.add(history(repository, shard.number(), moment, historyIds));
    }
    int overtaken = 0;
    for (int i = 0; i < histories.size(); i++) {
      overtaken +=
          isOvertaken(
                  repository.archive(), histories.get(i), newest, newest.shards().get(i), moment)
              ? 1
              : 0;
    }
    if (overtaken == histories.size()) {
      return new RestorePlan(repository, newest, List.of(), new Moment.OfBackup());
    }
    return base(repository, overtaken > 0 ? List.of(newest) : backups, histories, moment);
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

  /// Whether the latest that there is of a shard is in a backup, and not in its archive. The times
  /// alone do not tell: that of the backup may be another shard's.
  private static boolean isOvertaken(
      LogArchive archive,
      History history,
      BackupManifest backup,
      BackupManifest.Shard shard,
      Moment moment)
      throws IOException {
    return moment instanceof Moment.Latest
        && history.reachMs() < backup.timeMs()
        && !goesOn(archive, history, shard);
  }

  private static boolean goesOn(LogArchive archive, History history, BackupManifest.Shard shard)
      throws IOException {
    FrameMark last = shard.last();
    return last != null && archive.has(history, last);
  }

  /// The shards, each at the moment.
  public List<ShardCopy> shards() {
    return IntStream.range(0, backup.shards().size())
        .<ShardCopy>mapToObj(i ->
            new Stored(this, backup.shards().get(i), histories.isEmpty() ? null : histories.get(i)))
        .toList();
  }

  private static History history(Repository repository, int shard, Moment moment, Set<String> ids)
      throws IOException {
    List<History> all = repository.archive().histories(shard);
    if (all.isEmpty()) {
      throw new RepositoryException(
          "%s has no archived log%s: a server writes it with backup-to and archive-log yes",
          repository.store().place(), shard == 0 ? "" : " of shard " + shard);
    }
    if (ids.stream().anyMatch(id -> History.isOf(id, shard))) {
      all = all.stream().filter(each -> ids.contains(each.id())).toList();
    }
    long lastBegunMs = all.stream().mapToLong(History::begunMs).max().orElse(0);
    List<History> found = all.stream().filter(each -> has(each, moment, lastBegunMs)).toList();
    if (found.isEmpty()) {
      throw new RepositoryException(
          "no timeline contains that time. The newest writes take up to archive-interval-ms to"
              + " reach the archive; --to-latest restores all that it has. Timelines%s:%s",
          shard == 0 ? "" : " of shard " + shard, describe(all));
    }
    if (found.size() > 1) {
      throw new RepositoryException(
          "several timelines contain that time; choose one with --history:%s", describe(found));
    }
    return found.getFirst();
  }

  private static boolean has(History history, Moment moment, long lastBegunMs) {
    return switch (moment) {
      case Moment.AtTime(long timeMs) -> history.begunMs() <= timeMs && timeMs <= history.reachMs();
      case Moment.AtSequence(long sequence) -> sequence <= history.last().sequence();
      case Moment.Latest _, Moment.OfBackup _ -> history.reachMs() >= lastBegunMs;
    };
  }

  private static RestorePlan base(
      Repository repository, List<BackupManifest> backups, List<History> histories, Moment moment)
      throws IOException {
    List<BackupManifest> before = backups.stream().filter(each -> isBefore(each, moment)).toList();
    if (before.isEmpty()) {
      throw new RepositoryException(
          "that time is before the backup %s, and the WAL can only be replayed forward",
          backups.getFirst().id());
    }
    for (BackupManifest backup : before.reversed()) {
      if (leadsOn(repository.archive(), backup, histories, moment)) {
        return new RestorePlan(repository, backup, histories, moment);
      }
    }
    throw new RepositoryException(
        "a gap, a restore or a forced failover lies between the last backup and that"
            + " time. Restore to a time in an earlier timeline:%s",
        describe(repository.archive().histories()));
  }

  private static boolean isBefore(BackupManifest backup, Moment moment) {
    return switch (moment) {
      case Moment.AtTime(long timeMs) -> backup.timeMs() <= timeMs;
      case Moment.AtSequence(long sequence) -> backup.shards().getFirst().sequence() <= sequence;
      case Moment.Latest _, Moment.OfBackup _ -> true;
    };
  }

  private static boolean leadsOn(
      LogArchive archive, BackupManifest backup, List<History> histories, Moment moment)
      throws IOException {
    boolean leadsOn = backup.shards().size() == histories.size();
    for (int i = 0; leadsOn && i < histories.size(); i++) {
      BackupManifest.Shard shard = backup.shards().get(i);
      leadsOn =
          goesOn(archive, histories.get(i), shard)
              || isOvertaken(archive, histories.get(i), backup, shard, moment);
    }
    return leadsOn;
  }

  private static String describe(List<History> histories) {
    return histories.stream().map(each -> "\n  " + each.describe()).collect(Collectors.joining());
  }

  private record Stored(RestorePlan plan, BackupManifest.Shard shard, @Nullable History history)
      implements ShardCopy {
    @Override
    public int number() {
      return shard.number();
    }

    @Override
    public ImageManifest image() {
      return shard.image();
    }

    @Override
    public InputStream file(int index) {
      return plan.repository.read(shard.files().get(index));
    }

    @Override
    public InputStream frames() throws IOException {
      InputStream own = plan.repository.read(shard.log());
      if (history == null
          || isOvertaken(plan.repository.archive(), history, plan.backup, shard, plan.moment)) {
        return own;
      }
      InputStream archived = plan.repository.archive().read(history, shard.sequence());
      return new SequenceInputStream(
          own, new PieceStream(new FramesUntil(archived, shard.sequence(), plan.moment)));
    }
  }
}
