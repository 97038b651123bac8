package io.trivet.server.transaction;

/// Creates the branches of this shard.
///
/// Threads: the shard's.
public interface ShardBranches {

  /// A branch that holds nothing yet.
  LocalBranch open(AttemptId attempt);

  /// A branch that holds the record's claims on return, and has its draft and room (T7, T10).
  LocalBranch restore(TransactionRecord.Prepare record);
}
