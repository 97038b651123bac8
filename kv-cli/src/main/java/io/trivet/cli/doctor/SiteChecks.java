package io.trivet.cli.doctor;

import io.trivet.cli.node.RoundTrips;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The settings of a cluster that spans sites.
final class SiteChecks {
  /// The field in which [LiveExam] records a node's longest round trip to another.
  static final String MEASURED_MS = "measured_round_trip_ms";

  private static final String TOPIC = "sites";

  private SiteChecks() {}

  static List<Finding> of(List<Patient> nodes) {
    List<Finding> found = new ArrayList<>();
    nodes.stream()
        .filter(node -> !node.field(MEASURED_MS).isEmpty())
        .max(Comparator.comparingInt(SiteChecks::measuredMs))
        .ifPresent(farthest -> checkRoundTrip(farthest, nodes, found));
    for (Patient node : nodes) {
      checkZone(node.setting("primary-zone"), nodes, found);
      checkReads(node, found);
    }
    return found;
  }

  private static int measuredMs(Patient node) {
    return Integer.parseInt(node.field(MEASURED_MS));
  }

  private static void checkRoundTrip(Patient farthest, List<Patient> all, List<Finding> found) {
    int measuredMs = measuredMs(farthest);
    int settingMs = (int) Patient.number(farthest.setting(RoundTrips.DIRECTIVE));
    String what =
        "the longest round trip takes %d ms, from %s, but round-trip-ms is %d"
            .formatted(measuredMs, farthest.id(), settingMs);
    int proposal = RoundTrips.proposal(measuredMs);
    String remedy =
        proposal == settingMs
            ? "Use sites that are closer together."
            : "Run CONFIG SET round-trip-ms " + proposal + " on a node port.";
    if (RoundTrips.isTooLow(settingMs, measuredMs)) {
      found.add(Finding.warning(TOPIC, what + ", which risks needless failovers", remedy));
    } else if (RoundTrips.isTooHigh(settingMs, measuredMs)
        && all.stream().noneMatch(node -> node.field(MEASURED_MS).isEmpty())) {
      found.add(Finding.advice(TOPIC, what + ", which slows failovers", remedy));
    }
  }

  /// Only if the zones of all nodes are known.
  private static void checkZone(String zone, List<Patient> all, List<Finding> found) {
    if (!zone.isEmpty()
        && all.size() > 1
        && all.stream()
            .noneMatch(node -> node.settings().getOrDefault("zone", zone).equals(zone))) {
      found.add(
          Finding.warning(
              TOPIC,
              "primary-zone is " + zone + ", but no node has that zone",
              "Correct it with CONFIG SET, and run kv cluster rebalance."));
    }
  }

  private static void checkReads(Patient node, List<Finding> found) {
    if (node.setting("read-from").equals("nearest")
        && (node.setting("confirmed-reads").equals("yes")
            || node.setting("write-policy").equals("primary"))) {
      found.add(
          Finding.warning(
              TOPIC,
              "read-from nearest only slows transactions",
              "Standbys answer only with confirmed-reads no and write-policy in-sync."));
    }
  }
}
