package io.trivet.server.history;

import io.trivet.server.history.RecordedTransaction.Result;

/// A transaction's node in the [DependencyGraph], and what the history proves about its outcome.
final class TransactionNode {
  private static final long NEVER = Long.MAX_VALUE;

  private final int id;
  private final RecordedTransaction recorded;
  private boolean isCommitted;
  private long committedBy;

  /// @param id its index in the history
  TransactionNode(int id, RecordedTransaction recorded) {
    this.id = id;
    this.recorded = recorded;
    this.isCommitted = isAcknowledged();
    this.committedBy = isCommitted ? recorded.completedAt() : NEVER;
  }

  int id() {
    return id;
  }

  RecordedTransaction recorded() {
    return recorded;
  }

  boolean isAcknowledged() {
    return recorded.result() == Result.ACKNOWLEDGED;
  }

  /// Whether it was acknowledged, or has an unknown result and was observed.
  boolean isCommitted() {
    return isCommitted;
  }

  /// Whether a client knew of its commit before that time.
  boolean isCommittedBefore(long time) {
    return committedBy < time;
  }

  /// Notes that a read which completed at that time showed one of its elements.
  void observe(long time) {
    if (recorded.result() == Result.UNKNOWN) {
      isCommitted = true;
      committedBy = Math.min(committedBy, time);
    }
  }

  @Override
  public String toString() {
    return recorded.name();
  }
}
