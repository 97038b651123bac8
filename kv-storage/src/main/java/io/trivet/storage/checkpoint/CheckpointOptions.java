package io.trivet.storage.checkpoint;

import io.trivet.storage.store.StoreBatch;

/// When checkpoints are made and how large their steps are.
///
/// @param intervalMs from the start of one to the start of the next
/// @param redoBytes log since the redo sequence at which one begins early, or a sixteenth of it if
///   waiting spares no writes: bounds what a start replays
/// @param batchBytes rows that are written at one time
/// @param lockBytes rows that are copied under one hold of a slot's lock
public record CheckpointOptions(long intervalMs, long redoBytes, int batchBytes, int lockBytes) {

  public CheckpointOptions {
    require(intervalMs > 0, "intervalMs", intervalMs);
    require(redoBytes > 0, "redoBytes", redoBytes);
    require(batchBytes > 0, "batchBytes", batchBytes);
    require(lockBytes > 0, "lockBytes", lockBytes);
  }

  /// Every 10 seconds or 16 to 256 MiB of log, in batches of 1 MiB, 256 KiB a lock. Blocks above 2
  /// MiB come from the system each time, and cost more than what is copied into them.
  public static CheckpointOptions defaults() {
    return new CheckpointOptions(10_000, 256L << 20, 1 << 20, 256 << 10);
  }

  /// The rows of a large value that are written at one time.
  int partBytes() {
    return Math.min(batchBytes, StoreBatch.PART_BYTES);
  }

  public CheckpointOptions withIntervalMs(long ms) {
    return new CheckpointOptions(ms, redoBytes, batchBytes, lockBytes);
  }

  public CheckpointOptions withRedoBytes(long bytes) {
    return new CheckpointOptions(intervalMs, bytes, batchBytes, lockBytes);
  }

  public CheckpointOptions withBatchBytes(int bytes) {
    return new CheckpointOptions(intervalMs, redoBytes, bytes, lockBytes);
  }

  public CheckpointOptions withLockBytes(int bytes) {
    return new CheckpointOptions(intervalMs, redoBytes, batchBytes, bytes);
  }

  private static void require(boolean isValid, String name, long value) {
    if (!isValid) {
      throw new IllegalArgumentException(name + " of " + value);
    }
  }
}
