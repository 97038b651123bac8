package io.trivet.cli.doctor;

import io.trivet.cli.node.Amounts;
import java.util.ArrayList;
import java.util.List;

/// The links of the primaries that answer.
final class MirrorChecks {
  private static final int MAX_LAG_SECONDS = 60;
  private static final String TOPIC = "mirror";

  private MirrorChecks() {}

  static List<Finding> of(List<Patient> nodes) {
    if (nodes.stream().anyMatch(node -> node.metrics().most("trivet_mirror_broken_links") > 0)) {
      return List.of(
          Finding.problem(
              TOPIC,
              "a link is broken, or refuses writes because of --fence-after",
              "Run kv mirror status for the cause and the remedy."));
    }
    List<Finding> found = new ArrayList<>();
    double lagSeconds = lagSeconds(nodes);
    if (lagSeconds > MAX_LAG_SECONDS) {
      found.add(
          Finding.warning(
              TOPIC,
              "a link's target is %s behind".formatted(Amounts.time(lagSeconds)),
              "See kv mirror status, and the output of kv mirror run."));
    }
    for (Patient node : nodes) {
      for (Samples.Sample shard : node.metrics().all()) {
        if (shard.name().equals("trivet_mirror_retained_bytes")
            && shard.value() > Patient.number(node.setting("mirror-keep-size")) / 2) {
          found.add(
              Finding.warning(
                  TOPIC,
                  "%s keeps %s of WAL for a link, over half of mirror-keep-size %s"
                      .formatted(node.id(), Amounts.bytes(shard.value()), shard.labels())
                      .strip(),
                  "The link breaks at that limit. Make sure that kv mirror run keeps up, or raise the limit."));
        }
      }
    }
    return List.copyOf(found);
  }

  /// The lag of the slowest link; NaN without links.
  private static double lagSeconds(List<Patient> nodes) {
    return nodes.stream()
        .filter(node -> node.metrics().most("trivet_mirror_links") > 0)
        .mapToDouble(node -> node.metrics().most("trivet_mirror_lag_seconds"))
        .max()
        .orElse(Double.NaN);
  }
}
