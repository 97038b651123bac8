package io.trivet.cli.doctor;

import io.trivet.cli.node.Amounts;
import io.trivet.cli.node.FrequentPrefix;
import java.util.ArrayList;
import java.util.List;

/// Cross-shard transactions that wait, and the key prefixes that would gain from a placement rule.
final class TransactionChecks {
  /// Longer than a failover takes.
  private static final double STUCK_SECONDS = 10;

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
    for (FrequentPrefix each : FrequentPrefix.of(nodes.stream().map(Patient::info).toList())) {
      found.add(Finding.advice("hash tags", each.finding(), each.remedy(nodes.getFirst().place())));
    }
    return found;
  }
}
