package io.trivet.cli.doctor;

import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;

/// What is known of one node. Files tell less than a node that runs, under the same names.
///
/// @param place its address, or its `dir`
/// @param info the fields of INFO
/// @param settings the values of directives
/// @param clock against that of this machine
/// @param found what the examination itself came upon
record Patient(
    String id,
    String place,
    Map<String, String> info,
    Map<String, String> settings,
    Samples metrics,
    ClockOffset clock,
    List<Finding> found) {

  /// By how much a clock is ahead, give or take `doubtSeconds`: the time that the question took.
  record ClockOffset(double seconds, double doubtSeconds) {
    static final ClockOffset UNKNOWN = new ClockOffset(Double.NaN, Double.NaN);
  }

  /// One of which nothing could be learnt.
  static Patient unknown(String id, String place, Finding why) {
    return new Patient(
        id, place, Map.of(), Map.of(), Samples.NONE, ClockOffset.UNKNOWN, List.of(why));
  }

  /// A field of INFO; empty if it is not known, as the next.
  String field(String name) {
    return info.getOrDefault(name, "");
  }

  String setting(String name) {
    return settings.getOrDefault(name, "");
  }

  /// Whether it keeps its keys only in memory.
  boolean isVolatile() {
    return setting("persistence").equals("none");
  }

  /// Whether it is a member of a group or a node of a cluster.
  boolean hasPeers() {
    return setting("cluster-enabled").equals("yes") || !setting("group-member").isEmpty();
  }

  /// Whether its standbys do not replace a failed primary.
  boolean refusesPromotion() {
    return setting("replica-priority").equals("0")
        || setting("cluster-replica-no-failover").equals("yes");
  }

  boolean isInPrimaryZone() {
    return !setting("zone").isEmpty() && setting("zone").equals(setting("primary-zone"));
  }

  /// Until the first of its certificates ends.
  double certificateSeconds() {
    return DoubleStream.of(
            metrics.least("trivet_tls_valid_seconds"),
            metrics.least("trivet_group_tls_valid_seconds"))
        .filter(seconds -> !Double.isNaN(seconds))
        .min()
        .orElse(Double.NaN);
  }

  /// The time that 99 of 100 syncs of its log took at most.
  double syncSeconds() {
    return metrics.p99("trivet_log_sync_duration_seconds");
  }

  /// NaN if the text is no number.
  static double number(String text) {
    return text.matches("\\d+(\\.\\d+)?") ? Double.parseDouble(text) : Double.NaN;
  }
}
