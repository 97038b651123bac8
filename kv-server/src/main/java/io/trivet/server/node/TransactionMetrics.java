package io.trivet.server.node;

import io.trivet.server.crossshard.protocol.TransactionMonitor;
import io.trivet.server.crossshard.protocol.TransactionMonitor.Result;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.metrics.Metrics;

/// What `/metrics` shows of a node's transactions across shards.
final class TransactionMetrics {
  private static final double MS_PER_SECOND = 1e3;

  private TransactionMetrics() {}

  static void bind(Metrics metrics, TransactionMonitor monitor) {
    for (Result result : Result.values()) {
      metrics.bind(MetricSpecs.TRANSACTIONS, result.label(), () -> monitor.ended(result));
    }
    metrics.bind(MetricSpecs.TRANSACTION_CONFLICTS, monitor::conflicts);
    metrics.bind(MetricSpecs.TRANSACTION_FALLBACKS, monitor::fallbacks);
    metrics.bind(MetricSpecs.TRANSACTIONS_RUNNING, () -> monitor.stats().running());
    metrics.bind(MetricSpecs.TRANSACTIONS_PREPARED, () -> monitor.stats().prepared());
    metrics.bind(MetricSpecs.TRANSACTIONS_OVERDUE, () -> monitor.stats().overdue());
    metrics.bind(
        MetricSpecs.TRANSACTION_PREPARED_AGE,
        () -> monitor.stats().oldestPreparedAgeMs() / MS_PER_SECOND);
    metrics.bind(MetricSpecs.TRANSACTIONS_DECIDED, () -> monitor.stats().decisions());
  }
}
