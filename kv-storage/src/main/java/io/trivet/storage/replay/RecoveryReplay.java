package io.trivet.storage.replay;

import io.trivet.storage.cold.BulkLoad;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.FrameVisitor;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.CheckpointStore;
import java.io.IOException;

/// Replays the WAL in a recovery, with checkpoints if its changes exceed memory (ADR 0127).
///
/// Frames are applied while the WAL is being opened. A checkpoint needs it verified and synced, so
/// once one is due, the remaining frames are skipped, and [#finish] reads them again.
///
/// Threads: one.
final class RecoveryReplay implements FrameVisitor, AutoCloseable {
  private final Keyspace keyspace;
  private final CheckpointStore store;
  private final BulkLoad loads;
  private final StartRoom room;
  private final LogReplay replay;
  private CheckpointManifest manifest;
  private long storedSequence;
  private long position;
  private boolean isSkipping;

  /// @param storedSequence the highest version in the store; no checkpoint may precede it (I14)
  RecoveryReplay(
      Keyspace keyspace,
      CheckpointStore store,
      CheckpointManifest manifest,
      long storedSequence,
      BulkLoad loads,
      StartRoom room) {
    this.keyspace = keyspace;
    this.store = store;
    this.manifest = manifest;
    this.storedSequence = storedSequence;
    this.loads = loads;
    this.room = room;
    this.position = manifest.redoSequence();
    ReplayNeeds needs = ReplayNeeds.atStart(keyspace, loads.nowMs());
    this.replay = new LogReplay(keyspace, needs, loads, () -> room.make(keyspace, loads.nowMs()));
  }

  @Override
  public void frame(long sequence, int epoch, long wallTimeMs, long address, int bytes)
      throws IOException {
    isSkipping = isSkipping || isCheckpointDue();
    if (!isSkipping) {
      replay.frame(sequence, epoch, wallTimeMs, address, bytes);
      position = sequence;
    }
  }

  private boolean isCheckpointDue() {
    return position >= storedSequence && room.isCheckpointDue();
  }

  /// Applies the rest of the opened WAL; returns the store's manifest.
  CheckpointManifest finish(GroupLog log) throws IOException {
    if (isSkipping) {
      LogFrames.show(
          log,
          position,
          log.appendedSequence(),
          (sequence, epoch, wallTimeMs, address, bytes) -> {
            if (position >= log.consistentFromSequence() && isCheckpointDue()) {
              checkpoint(log);
            }
            replay.frame(sequence, epoch, wallTimeMs, address, bytes);
            position = sequence;
          });
    }
    replay.finish();
    return manifest;
  }

  private void checkpoint(GroupLog log) throws IOException {
    replay.finish();
    manifest = room.checkpoints().write(keyspace, store, manifest, log, position);
    storedSequence = position;
    keyspace.hasOlderPeers(!manifest.isExtended());
    room.checkpointed(keyspace, loads.nowMs());
    replay.forgetStringLengths();
  }

  /// The highest version that the store may have. With deferred keys, a checkpoint stores versions
  /// without advancing its redo sequence.
  long storedSequence() {
    return storedSequence;
  }

  /// Bytes of the frames' payload.
  long bytes() {
    return replay.bytes();
  }

  @Override
  public void close() {
    replay.close();
  }
}
