package io.trivet.server.dispatch;

import java.util.concurrent.atomic.AtomicLong;

/// Bounds the heap that the drafts and steps of all shards of a node take together (I36).
///
/// Threads: any.
public final class DraftMemory {
  private static final long MAX_ATTEMPT_BYTES = 256L << 20;

  /// On its way through messages and records, data exists in up to so many copies at once.
  private static final int COPIES = 8;

  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  public DraftMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /// The limit of one draft, and of the commands, copied keys and replies of one step.
  long attemptLimitBytes() {
    return Math.min(MAX_ATTEMPT_BYTES, limitBytes / COPIES);
  }

  /// Counts bytes in, or out if they are negative; returns whether the total is within the limit.
  boolean add(long bytes) {
    return bytes == 0 || usedBytes.addAndGet(COPIES * bytes) <= limitBytes;
  }
}
