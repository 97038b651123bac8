package io.trivet.storage.tier;

import io.trivet.storage.value.Bytes;

/// A deferred key, whose skipped changes may need a missing or corrupt pack.
///
/// @param shard 0 without a cluster
public record LostKey(int shard, int database, Bytes key, State state) {
  /// What has become of the key, or why it cannot be discarded.
  public enum State {
    /// No deletion was requested.
    LOST,
    /// None of its packs is known to be bad.
    WAITING,
    DELETED,
    /// The deletion is logged, but a failover may roll it back.
    UNCONFIRMED,
    /// This copy is no primary.
    STANDBY,
    /// It has exchanged a collection with another key.
    RENAMED,
    MIRRORED,
    /// A transaction across shards holds it.
    RESERVED,
    /// A script, a failover or a full WAL is in the way.
    BUSY
  }

  /// Whether its deletion was logged.
  public boolean isDeleted() {
    return state == State.DELETED || state == State.UNCONFIRMED;
  }

  LostKey unconfirmed() {
    return new LostKey(shard, database, key, State.UNCONFIRMED);
  }
}
