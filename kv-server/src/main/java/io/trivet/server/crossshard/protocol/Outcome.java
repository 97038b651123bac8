package io.trivet.server.crossshard.protocol;

/// How a request has ended. Only [Completed] and [InDoubt] can have had an effect (I27).
public sealed interface Outcome {

  /// The last attempt has committed or rolled back, as it asked. Its reply may be sent.
  record Completed() implements Outcome {}

  /// Home's epoch ended while the decision was being committed: INDOUBT.
  record InDoubt() implements Outcome {}

  /// Home's epoch ended before a decision. The request may be routed again.
  record NotPrimary() implements Outcome {}

  /// The request was cancelled before a decision.
  record Cancelled() implements Outcome {}

  /// A watched key has changed, or its shard has another epoch: EXEC returns nil.
  record WatchFailed() implements Outcome, Refusal {}

  /// A shard has been unavailable for [TransactionLimits#timeoutMs]: SHARDDOWN.
  ///
  /// @param shard a participant, or the home of a prepared transaction that holds a needed key
  record ShardDown(int shard) implements Outcome, Refusal {}

  /// The attempt has exceeded a node's memory for requests, or [TransactionLimits#bytes].
  record TooLarge() implements Outcome, Refusal {}

  /// The attempt has exceeded [TransactionLimits#executionMs].
  record TimedOut() implements Outcome, Refusal {}

  /// Other large transactions have left a shard's node no heap for the attempt. Home retries for a
  /// while before it ends the request with this.
  record HeapShort() implements Outcome, Refusal {}

  /// A shard cannot take the writes, for example for lack of memory, disk space or copies.
  ///
  /// @param error the error reply, one character per byte
  record Rejected(String error) implements Outcome, Refusal {}
}
