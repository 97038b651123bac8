package io.trivet.server.replication;

import io.trivet.raft.Incarnation;

/// What a copy reports about its clone for a split (E10, ADR 0072).
///
/// @param child the number of the shard that the clone is for
/// @param parentEpoch the only epoch whose primary may name it in a split
/// @param syncedSequence where its WAL ends, durably; 0 unless it is [State#SYNCED]
public record CloneStatus(
    int child, int parentEpoch, Incarnation incarnation, State state, long syncedSequence) {
  /// How far a clone is.
  public enum State {
    /// It is catching up.
    BEHIND,
    /// It lacks so little that writes may be held for it.
    NEAR,
    /// It has fsynced its WAL, and takes no frame until the primary asks for more.
    SYNCED,
    /// It has failed, or its node has restarted. It never reports another state again.
    CLOSED
  }

  /// Whether its WAL ends at that sequence, durably.
  public boolean isSyncedAt(long sequence) {
    return state == State.SYNCED && syncedSequence == sequence;
  }
}
