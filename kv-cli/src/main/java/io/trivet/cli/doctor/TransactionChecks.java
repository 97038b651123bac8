package io.trivet.cli.doctor;

import io.trivet.cli.node.Amounts;
import io.trivet.storage.key.PlacementRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Cross-shard transactions that wait, and the key prefixes that would gain from a placement rule.
final class TransactionChecks {
  /// Longer than a failover takes.
  private static final double STUCK_SECONDS = 10;

  private static final long FREQUENT_REQUESTS = 1_000;
  private static final Pattern PREFIX = Pattern.compile("prefix=([^,]+),requests=(\\d{1,15})\\b.*");

  private TransactionChecks() {}

  static List<Finding> of(List<Patient> nodes) {
    List<Finding> found = new ArrayList<>();
    for (Patient node : nodes) {
      double ageSeconds = Patient.number(node.field("cluster_transaction_prepared_age_ms")) / 1000;
      if (ageSeconds >= STUCK_SECONDS
          || Patient.number(node.field("cluster_transactions_overdue")) > 0) {
        found.add(
            Finding.problem(
                "transactions",
                "%s has a prepared transaction that has waited for %s, so its keys are unavailable"
                    .formatted(node.id(), Amounts.time(ageSeconds)),
                "Run kv cluster transactions, and bring the shard that coordinates it back."));
      }
    }
    requestsByPrefix(nodes)
        .forEach((prefix, requests) -> {
          if (requests >= FREQUENT_REQUESTS) {
            found.add(
                Finding.advice(
                    "hash tags",
                    "%d transactions in the last two minutes used keys of several shards that start with %s"
                        .formatted(requests, prefix),
                    remedy(prefix, nodes.getFirst())));
          }
        });
    return found;
  }

  private static String remedy(String prefix, Patient node) {
    return PlacementRules.isValid(prefix)
        ? "If those keys fit on one shard, keep them together: kv cluster colocate %s '%s'"
            .formatted(node.place(), prefix)
        : "They are faster with a hash tag, as in %s, if the keys of each tag fit on one shard."
            .formatted(prefix.replaceFirst("([^:]+):+$", "{$1}:"));
  }

  private static Map<String, Long> requestsByPrefix(List<Patient> nodes) {
    Map<String, Long> requests = new TreeMap<>();
    for (Patient node : nodes) {
      for (int i = 0; node.info().containsKey("cluster_transaction_prefix" + i); i++) {
        Matcher field = PREFIX.matcher(node.field("cluster_transaction_prefix" + i));
        if (field.matches()) {
          requests.merge(field.group(1), Long.valueOf(field.group(2)), Long::sum);
        }
      }
    }
    return requests;
  }
}
