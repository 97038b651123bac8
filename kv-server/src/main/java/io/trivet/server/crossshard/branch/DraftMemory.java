package io.trivet.server.crossshard.branch;

import io.trivet.server.crossshard.protocol.RequestMemory;
import java.util.concurrent.atomic.AtomicLong;

/// Bounds the heap that the drafts and steps of all shards of a node take together (I36).
///
/// The requests that the node coordinates have two budgets of their own. A request keeps its
/// arguments while it waits for room for its results, so one budget for both could deadlock.
///
/// Threads: any.
public final class DraftMemory {
  private static final long MAX_ATTEMPT_BYTES = 256L << 20;

  /// On its way through messages and records, data exists in up to so many copies at once.
  private static final int COPIES = 8;

  /// A message that waits exists once, and is being encoded or decoded at most.
  private static final int WAITING_COPIES = 2;

  /// Ends a step whose results exceed the limit.
  static final class ExceededException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ExceededException() {
      super(null, null, false, false);
    }
  }

  public final RequestMemory arguments;
  public final RequestMemory results;

  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  public DraftMemory(long limitBytes) {
    this.limitBytes = limitBytes;
    this.arguments = new RequestMemory(limitBytes / COPIES);
    this.results = new RequestMemory(limitBytes / COPIES);
  }

  /// The limit of one draft, and of the commands, copied keys and replies of one step.
  long attemptLimitBytes() {
    return Math.min(MAX_ATTEMPT_BYTES, limitBytes / COPIES);
  }

  /// Counts bytes in, or out if they are negative; returns whether the total is within the limit.
  boolean add(long bytes) {
    return bytes == 0 || usedBytes.addAndGet(COPIES * bytes) <= limitBytes;
  }

  /// The same for a message that waits for reservations, a confirmation or a connection.
  boolean addWaiting(long bytes) {
    return usedBytes.addAndGet(WAITING_COPIES * bytes) <= limitBytes;
  }
}
