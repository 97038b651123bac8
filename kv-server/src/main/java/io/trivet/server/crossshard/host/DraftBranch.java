package io.trivet.server.crossshard.host;

import io.trivet.server.crossshard.protocol.LocalBranch;
import io.trivet.storage.txn.OwnedTxn;

/// A branch whose draft can be applied to the keyspace.
///
/// Threads: the shard's.
public interface DraftBranch extends LocalBranch {

  /// Applies the draft, as [io.trivet.storage.draft.Draft#apply] does. After an exception the
  /// caller rolls back, waits, and calls again.
  ///
  /// @param txn has begun and holds no slot; the caller commits it
  /// @param alsoLocked the slot of the transaction records
  void apply(OwnedTxn txn, int alsoLocked);
}
