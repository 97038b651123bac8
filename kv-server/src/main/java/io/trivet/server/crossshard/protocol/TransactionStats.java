package io.trivet.server.crossshard.protocol;

/// What one or several primaries have in progress.
///
/// @param running requests that they coordinate
/// @param prepared prepare records
/// @param overdue prepare records whose home has been silent for [TransactionLimits#timeoutMs]
/// @param oldestPreparedAgeMs by the wall clock, so it survives a failover; 0 without a record
/// @param decisions decision records that wait for a writer
public record TransactionStats(
    int running, int prepared, int overdue, long oldestPreparedAgeMs, int decisions) {
  static final TransactionStats IDLE = new TransactionStats(0, 0, 0, 0, 0);

  TransactionStats plus(TransactionStats other) {
    return new TransactionStats(
        running + other.running,
        prepared + other.prepared,
        overdue + other.overdue,
        Math.max(oldestPreparedAgeMs, other.oldestPreparedAgeMs),
        decisions + other.decisions);
  }
}
