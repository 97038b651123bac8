package io.trivet.server.crossshard.host;

import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.LocalBranch;
import io.trivet.storage.draft.DraftBatches;

/// A branch whose draft can be applied to the keyspace.
///
/// Threads: the shard's.
public interface DraftBranch extends LocalBranch {

  /// The attempt that it belongs to.
  AttemptId attempt();

  /// What applies the draft, after the last step; each call returns the same.
  DraftBatches batches();

  @Override
  default boolean isPartlyApplied() {
    return batches().isPartlyApplied();
  }

  @Override
  default void resumeAt(long position) {
    batches().resumeAt(position);
  }
}
