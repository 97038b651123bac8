package io.trivet.cli.backup;

import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.Moment;
import io.trivet.storage.repository.Omission;
import io.trivet.storage.repository.RestorePlan;
import io.trivet.storage.repository.ShardCopy;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// How backups are spoken of to people.
final class Words {
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");
  private static final int STEP = 1024;

  private Words() {}

  static String size(long bytes) {
    int unit = 0;
    double number = bytes;
    for (; number >= STEP && unit < UNITS.size() - 1; unit++) {
      number /= STEP;
    }
    return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", number, UNITS.get(unit));
  }

  static String count(long number, String thing) {
    return number + " " + thing + (number == 1 ? "" : "s");
  }

  static String source(BackupManifest backup) {
    String kind =
        backup.map().isEmpty() ? "a node or group" : count(backup.shards().size(), "shard");
    return backup.origin().isEmpty() ? kind : "%s (%s)".formatted(kind, backup.origin());
  }

  /// What begins a line about a shard.
  static String heading(ShardCopy shard) {
    return shard.number() == 0 ? "" : "shard " + shard.number() + ": ";
  }

  /// The recovery point in one line, and a line for each omission.
  static String plan(RestorePlan plan) {
    return Stream.concat(Stream.of(point(plan)), plan.omissions().stream().map(Words::omission))
        .collect(Collectors.joining("\n"));
  }

  static String omission(Omission omitted) {
    return "shard %d: omitted %s of WAL from sequence %d, written at %s and later, because %s%s"
        .formatted(
            omitted.shard(),
            size(omitted.bytes()),
            omitted.first().start(),
            Instant.ofEpochMilli(omitted.first().timeMs()),
            omitted.neededShard() == Omission.AFTER_RESTORE
                ? "it may follow a restore that ended another shard's timeline"
                : "a transaction there needs WAL of shard %d that is not restored"
                    .formatted(omitted.neededShard()),
            omitted.children().isEmpty()
                ? ""
                : "; the shards %s, which were split off later, are omitted too"
                    .formatted(omitted.children()));
  }

  private static String point(RestorePlan plan) {
    String backup =
        "backup %s of %s as of %s"
            .formatted(
                plan.backup().id(),
                source(plan.backup()),
                Instant.ofEpochMilli(plan.backup().timeMs()));
    return switch (plan.moment()) {
      case Moment.OfBackup _ -> backup;
      case Moment.AtTime(long timeMs) ->
          backup + ", and the log to " + Instant.ofEpochMilli(timeMs);
      case Moment.AtSequence(long sequence) -> backup + ", and the log to sequence " + sequence;
      case Moment.Latest _ -> backup + ", and the log to " + ends(plan);
    };
  }

  private static String ends(RestorePlan plan) {
    LongSummaryStatistics reach =
        plan.histories().stream()
            .mapToLong(each -> Math.max(each.reachMs(), plan.backup().timeMs()))
            .summaryStatistics();
    Instant first = Instant.ofEpochMilli(reach.getMin());
    return reach.getMin() == reach.getMax()
        ? first.toString()
        : "the end of each shard, between %s and %s"
            .formatted(first, Instant.ofEpochMilli(reach.getMax()));
  }
}
