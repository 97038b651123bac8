package io.trivet.server.command.server;

import io.trivet.server.crossshard.protocol.KeyPrefixes;
import io.trivet.server.crossshard.protocol.TransactionMonitor;
import io.trivet.server.crossshard.protocol.TransactionMonitor.Result;
import io.trivet.server.crossshard.protocol.TransactionStats;
import java.util.List;

/// The fields of INFO cluster that describe a node's transactions across shards.
final class InfoTransactions {
  private InfoTransactions() {}

  static void write(InfoText text, TransactionMonitor monitor, long nowMs) {
    for (Result result : Result.values()) {
      text.field("cluster_transactions_" + result.label(), monitor.ended(result));
    }
    text.field("cluster_transaction_conflicts", monitor.conflicts());
    text.field("cluster_transaction_fallbacks", monitor.fallbacks());
    text.field("cluster_transaction_batched_requests", monitor.batched());
    text.field("cluster_transaction_validated_reads", monitor.validatedReads());
    TransactionStats stats = monitor.stats();
    text.field("cluster_transactions_running", stats.running());
    text.field("cluster_transactions_prepared", stats.prepared());
    text.field("cluster_transactions_overdue", stats.overdue());
    text.field("cluster_transaction_prepared_age_ms", stats.oldestPreparedAgeMs());
    text.field("cluster_transactions_decided", stats.decisions());
    List<KeyPrefixes.Count> prefixes = monitor.prefixes().top(nowMs);
    for (int i = 0; i < prefixes.size(); i++) {
      KeyPrefixes.Count count = prefixes.get(i);
      text.field(
          "cluster_transaction_prefix" + i,
          "prefix=" + count.prefix() + ",requests=" + count.requests());
    }
  }
}
