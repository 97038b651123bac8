package io.trivet.storage.keyspace;

import java.util.concurrent.atomic.AtomicLong;

/// The bytes of staged collections that no checkpoint has stored yet (ADR 0116). They cannot be
/// evicted, so other writes would wait if they filled memory.
///
/// Threads: any; checkpoints are reported by their thread.
public final class StagingBacklog {
  private static final int MEMORY_DIVISOR = 4;

  /// With less, staging would mostly wait for the fixed costs of checkpoints.
  private static final long MIN_LIMIT_BYTES = 8 << 20;

  /// The memory limit of a small machine can fall to a quarter within seconds as its heap grows.
  private static final long MAX_LIMIT_BYTES =
      Math.max(MIN_LIMIT_BYTES, Runtime.getRuntime().maxMemory() / 8);

  private final AtomicLong stagedBytes = new AtomicLong();
  private volatile long storedBytes;
  private volatile long limitBytes = Long.MAX_VALUE;
  private long bytesAtCheckpoint;

  /// Follows the limit for keys and values.
  public void memoryLimit(long bytes) {
    limitBytes = Math.clamp(bytes / MEMORY_DIVISOR, MIN_LIMIT_BYTES, MAX_LIMIT_BYTES);
  }

  /// Counts a chunk that was staged or replayed.
  public void add(long bytes) {
    stagedBytes.addAndGet(bytes);
  }

  /// Whether staging should wait for a checkpoint.
  public boolean isFull() {
    return bytes() >= limitBytes;
  }

  /// True from a third of the limit on, so that staging can continue during the checkpoint.
  public boolean isCheckpointDue() {
    return bytes() >= limitBytes / 3;
  }

  private long bytes() {
    return stagedBytes.get() - storedBytes;
  }

  /// A checkpoint will store all that has been counted so far.
  public void checkpointBegins() {
    bytesAtCheckpoint = stagedBytes.get();
  }

  /// The checkpoint that began last is durable.
  public void checkpointCompleted() {
    storedBytes = bytesAtCheckpoint;
  }
}
