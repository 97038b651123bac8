package io.trivet.server.history;

import java.util.List;

/// A transaction as its client saw it. A single command is a transaction with one access.
///
/// All times come from one clock of any unit. A transaction precedes another only if it completed
/// strictly before the other was invoked, so a simulation should use an event counter.
///
/// @param name identifies the transaction in a [Violation]
/// @param completedAt ignored unless it is acknowledged: an unknown one may commit at any later
///   time
/// @param accesses in execution order
public record RecordedTransaction(
    String name, long invokedAt, long completedAt, Result result, List<ListAccess> accesses) {

  /// What the client learned.
  public enum Result {
    /// It committed, and its reads are known.
    ACKNOWLEDGED,
    /// It had no effect and never will.
    REFUSED,
    /// It counts as committed if a read shows any of its elements.
    UNKNOWN
  }

  /// Copies the list.
  ///
  /// @throws IllegalArgumentException if it was acknowledged before it was invoked
  public RecordedTransaction {
    accesses = List.copyOf(accesses);
    if (result == Result.ACKNOWLEDGED && completedAt < invokedAt) {
      throw new IllegalArgumentException(name + " was acknowledged before it was invoked");
    }
  }
}
