package io.trivet.storage.replay;

import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.CheckpointStore;
import java.io.IOException;

/// Writes checkpoints during a recovery whose changes do not fit in memory (ADR 0127).
public interface RecoveryCheckpoints {
  /// Stores the keyspace, which has applied the WAL exactly through `sequence`; durable on return.
  ///
  /// @param last the store's manifest
  /// @return the new manifest
  CheckpointManifest write(
      Keyspace keyspace,
      CheckpointStore store,
      CheckpointManifest last,
      GroupLog log,
      long sequence)
      throws IOException;

  /// Whether to write one before the next frame.
  default boolean isDue(StartRoom room) {
    return room.isOverfull();
  }
}
