package io.trivet.cli.doctor;

import io.trivet.cli.node.Amounts;
import java.util.Comparator;
import java.util.List;

/// Clocks that differ. No lease rests on them, but keys expire by that of their primary, and a
/// restore to a moment goes by it.
final class ClockChecks {
  private static final double APART_SECONDS = 1;
  private static final String CURE =
      "Keys expire early or late by that much. Synchronize all clocks with NTP; check with timedatectl or chronyc tracking.";

  private ClockChecks() {}

  /// Only what the time that the questions took cannot explain.
  static List<Finding> of(List<Patient> nodes) {
    List<Patient> known =
        nodes.stream()
            .filter(node -> !Double.isNaN(node.clock().seconds()))
            .sorted(Comparator.comparingDouble(node -> node.clock().seconds()))
            .toList();
    if (known.isEmpty()) {
      return List.of();
    }
    Patient last = known.getFirst();
    Patient first = known.getLast();
    double apart = first.clock().seconds() - last.clock().seconds();
    if (apart - first.clock().doubtSeconds() - last.clock().doubtSeconds() > APART_SECONDS) {
      return List.of(
          Finding.warning(
              "clock",
              "%s is %s ahead of %s".formatted(first.id(), Amounts.time(apart), last.id()),
              CURE));
    }
    double off = Math.abs(first.clock().seconds());
    return off - first.clock().doubtSeconds() > APART_SECONDS
        ? List.of(
            Finding.warning(
                "clock",
                "%s and this machine are %s apart".formatted(first.id(), Amounts.time(off)),
                CURE))
        : List.of();
  }
}
