package io.trivet.server.crossshard.protocol;

import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.value.Bytes;

/// Creates the branches of this shard.
///
/// Threads: the shard's.
public interface ShardBranches {

  /// A branch that holds nothing yet.
  LocalBranch open(AttemptId attempt);

  /// A branch that holds the record's claims on return, and has its draft and room (T7, T10).
  LocalBranch restore(TransactionRecord.Prepare record);

  /// Counts a message that waits outside a branch against the node's heap for branches, or ends
  /// that if the bytes are negative; from any thread.
  ///
  /// @return whether the total is within the limit
  boolean countWaiting(long bytes);

  /// Whether every node of the cluster has peer version 4.
  boolean hasPeerVersion4();

  /// Whether standbys may answer reads, which see no reservation before it is prepared.
  default boolean hasLeasedReads() {
    return false;
  }

  /// The sequence of the last appended frame; needed only with [#hasLeasedReads].
  default long endOfLog() {
    return 0;
  }

  /// Calls back after each change of a key from now on, in a later task. One call may stand for
  /// several changes, or for none.
  ///
  /// @return ends the calls
  Runnable listen(int database, Bytes key, Runnable changed);

  /// The placement rules under which the shard serves throughout the epoch (E9).
  default PlacementRules rules() {
    return PlacementRules.NONE;
  }
}
