package io.trivet.storage.upkeep;

import java.util.ArrayDeque;
import java.util.Deque;

/// The memory that tombstones of evicted keys take until a checkpoint covers their deletions.
///
/// Threads: the housekeeping's.
final class Tombstones {

  /// With more, the newest batches are merged, and count until the last of them is covered.
  private static final int MOST_BATCHES = 1_024;

  /// The tombstones of some deletions, all of which are in the WAL up to `sequence`.
  private record Batch(long sequence, long bytes) {}

  private final Deque<Batch> batches = new ArrayDeque<>();
  private long bytes;
  private long openBytes;
  private long lastSequence;

  long bytes() {
    return bytes;
  }

  /// Counts the tombstone of the deletion whose frame ends at `sequence`, in any order.
  void add(long sequence, long tombstoneBytes) {
    lastSequence = openBytes == 0 ? sequence : Math.max(lastSequence, sequence);
    openBytes += tombstoneBytes;
    bytes += tombstoneBytes;
  }

  /// Forgets tombstones that a checkpoint has covered, or that were rolled back with the WAL.
  void settle(long redoSequence, long appendedSequence) {
    if (openBytes > 0) {
      long merged = batches.size() == MOST_BATCHES ? batches.removeLast().bytes : 0;
      batches.add(new Batch(lastSequence, openBytes + merged));
      openBytes = 0;
    }
    while (!batches.isEmpty() && batches.getFirst().sequence <= redoSequence) {
      bytes -= batches.removeFirst().bytes;
    }
    while (!batches.isEmpty() && batches.getLast().sequence > appendedSequence) {
      bytes -= batches.removeLast().bytes;
    }
  }
}
