package io.trivet.cli.doctor;

import io.trivet.cli.group.Overview;
import io.trivet.cli.node.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The last backup and the archive of the log, as the nodes that run tell of them.
final class BackupChecks {
  /// The interval that is assumed without `backup-every`.
  private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();

  /// A backup may take one more interval, within these bounds, before it is late.
  private static final long MIN_GRACE_SECONDS = Duration.ofMinutes(10).toSeconds();

  private static final long MAX_GRACE_SECONDS = Duration.ofHours(2).toSeconds();

  private BackupChecks() {}

  /// When the data was last backed up, in seconds since 1970; 0 for never, NaN if nobody tells. A
  /// copy that was down does not know, so each shard goes by its newest, and all by the oldest
  /// shard.
  static double lastSeconds(List<Patient> nodes) {
    return lastOfShards(nodes).values().stream().min(Double::compare).orElse(Double.NaN);
  }

  private static Map<String, Double> lastOfShards(List<Patient> nodes) {
    return nodes.stream()
        .flatMap(node -> node.metrics().all().stream())
        .filter(sample -> sample.name().equals("trivet_backup_last_success_timestamp_seconds"))
        .collect(Collectors.toMap(Samples.Sample::labels, Samples.Sample::value, Math::max));
  }

  static List<Finding> of(List<Patient> nodes, long nowSeconds) {
    List<Finding> found = new ArrayList<>();
    double last = lastSeconds(nodes);
    long everySeconds = nodes.stream().mapToLong(BackupChecks::everySeconds).max().orElse(0);
    String cure =
        everySeconds == 0
            ? "Run kv backup, and schedule it with backup-every."
            : "One is due every %d s. Unless it is running, check backup-every and the log on the primary (of shard 1 in a cluster)."
                .formatted(everySeconds);
    if (last == 0
        && nodes.stream()
            .anyMatch(
                node -> !node.isVolatile() && node.metrics().sum("trivet_keyspace_keys") > 0)) {
      found.add(Finding.warning("backup", "there are keys, but no backup is known", cure));
    } else if (last > 0 && nowSeconds - last > lateSeconds(everySeconds)) {
      found.add(
          Finding.warning(
              "backup", "the last one is %s old".formatted(Amounts.time(nowSeconds - last)), cure));
    }
    for (Patient node : nodes) {
      double lagSeconds = node.metrics().most("trivet_archive_lag_seconds");
      if (lagSeconds > Duration.ofMinutes(5).toSeconds()) {
        found.add(
            Finding.problem(
                "backup",
                "%s has not archived its WAL for %s".formatted(node.id(), Amounts.time(lagSeconds)),
                "Point-in-time recovery ends there. Its log says why the upload to backup-to fails."));
      }
      if (isBroken(node, lastOfShards(nodes))) {
        found.add(
            Finding.problem(
                "backup",
                node.id()
                    + " has started a new timeline, and no reachable member knows of a backup on it",
                "Older backups may not allow point-in-time recovery on it. Run kv backup now."));
      }
    }
    return found;
  }

  private static long everySeconds(Patient node) {
    double seconds = Patient.number(node.setting("backup-every"));
    return seconds > 0 ? (long) seconds : 0;
  }

  private static long lateSeconds(long everySeconds) {
    long interval = everySeconds == 0 ? DAY_SECONDS : everySeconds;
    return interval + Math.clamp(interval, MIN_GRACE_SECONDS, MAX_GRACE_SECONDS);
  }

  private static boolean isBroken(Patient node, Map<String, Double> backups) {
    return node.metrics().all().stream()
        .filter(sample -> sample.name().equals("trivet_archive_last_break_timestamp_seconds"))
        .anyMatch(sample -> sample.value() > backups.getOrDefault(sample.labels(), 0.0));
  }

  /// The members whose archiving or backup schedule is failing.
  ///
  /// @param view null for a single node
  static List<Finding> ofFailures(List<Patient> nodes, @Nullable Overview view) {
    if (view == null) {
      return nodes.stream().flatMap(node -> failure(node.id(), "its log", node::field)).toList();
    }
    return view.parts().stream()
        .flatMap(part ->
            part.copies().stream()
                .flatMap(copy -> failure(copy.member().id(), part.name(), copy::field)))
        .toList();
  }

  private static Stream<Finding> failure(String node, String what, UnaryOperator<String> info) {
    return Stream.concat(archiveFailure(node, what, info), scheduleFailure(node, info));
  }

  private static Stream<Finding> scheduleFailure(String node, UnaryOperator<String> info) {
    String why = info.apply("trivet_backup_last_error");
    return why.isEmpty()
        ? Stream.of()
        : Stream.of(
            Finding.warning(
                "backup",
                "the schedule fails on %s: %s".formatted(node, why),
                "Remove the cause; the schedule retries automatically."));
  }

  private static Stream<Finding> archiveFailure(
      String node, String what, UnaryOperator<String> info) {
    if (!info.apply("trivet_archive_status").equals("err")) {
      return Stream.of();
    }
    String why = info.apply("trivet_archive_last_error");
    return Stream.of(
        Finding.warning(
            "backup",
            "%s fails to archive %s: %s".formatted(node, what, why),
            "Repair the repository in backup-to before the WAL exceeds archive-keep-size."));
  }
}
