package io.trivet.cli.doctor;

import io.trivet.cli.group.Overview;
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
  /// A daily one that took a little longer is not late.
  private static final long LATE_SECONDS = Duration.ofHours(26).toSeconds();

  private BackupChecks() {}

  /// When the data was last backed up, in seconds since 1970; 0 for never, NaN if nobody tells.
  /// Only the copy that was primary knows, so each shard goes by its newest, and all by the oldest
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
    String cure = "Take one with kv backup, and have a timer do so each day.";
    if (last == 0
        && nodes.stream().anyMatch(node -> node.metrics().sum("trivet_keyspace_keys") > 0)) {
      found.add(Finding.warning("backup", "there are keys, and none is known here", cure));
    } else if (last > 0 && nowSeconds - last > LATE_SECONDS) {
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
                "%s has not archived its log for %s".formatted(node.id(), Amounts.time(lagSeconds)),
                "No moment since can be restored. Its log says why backup-to does not take it."));
      }
      if (isBroken(node, lastOfShards(nodes))) {
        found.add(
            Finding.problem(
                "backup",
                node.id()
                    + " has an archive that began anew, and no member that answers knows of a backup since",
                "Older ones may lead to no moment since. Take one now, with kv backup."));
      }
    }
    return found;
  }

  private static boolean isBroken(Patient node, Map<String, Double> backups) {
    return node.metrics().all().stream()
        .filter(sample -> sample.name().equals("trivet_archive_last_break_timestamp_seconds"))
        .anyMatch(sample -> sample.value() > backups.getOrDefault(sample.labels(), 0.0));
  }

  /// The members whose last turn at the archive has failed.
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
    if (!info.apply("trivet_archive_status").equals("err")) {
      return Stream.of();
    }
    String why = info.apply("trivet_archive_last_error");
    return Stream.of(
        Finding.warning(
            "backup",
            "%s fails to archive %s: %s".formatted(node, what, why),
            "Mend the store of backup-to before the log outgrows archive-keep-size."));
  }
}
