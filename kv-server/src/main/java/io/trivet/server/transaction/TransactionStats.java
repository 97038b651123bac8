package io.trivet.server.transaction;

/// Figures of one primary for INFO and the metrics. The counters start at 0 in each epoch.
///
/// @param running requests that this shard coordinates now
/// @param prepared prepare records
/// @param overdue prepare records whose home has been silent for [TransactionLimits#timeoutMs]
/// @param oldestPreparedAgeMs by the wall clock, so it survives a failover; 0 without a record
/// @param decisions decision records that wait for a writer
/// @param conflicts attempts that were retried because of a conflict
/// @param fallbacks requests that had to reserve all shards
public record TransactionStats(
    int running,
    int prepared,
    int overdue,
    long oldestPreparedAgeMs,
    int decisions,
    long conflicts,
    long fallbacks) {}
