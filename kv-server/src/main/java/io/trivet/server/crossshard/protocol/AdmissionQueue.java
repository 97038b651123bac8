package io.trivet.server.crossshard.protocol;

import io.trivet.storage.memory.RequestBudget;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/// Lets large requests take turns, first come first served, so that they rarely exhaust the
/// [RequestBudget]. It refuses none: a request that is larger than its window runs alone.
///
/// Threads: any. Invariants: a ticket that waits holds no bytes, and its request holds no
/// reservation, so no holder of either waits for it.
final class AdmissionQueue {

  private final long windowBytes;
  private final SequencedSet<Ticket> waiting = new LinkedHashSet<>();
  private long usedBytes;

  AdmissionQueue(long windowBytes) {
    this.windowBytes = windowBytes;
  }

  /// A ticket that holds nothing yet.
  Ticket ticket() {
    return new Ticket();
  }

  private void grantWaiting() {
    List<Runnable> granted = new ArrayList<>();
    synchronized (this) {
      while (!waiting.isEmpty() && usedBytes + waiting.getFirst().wantedBytes <= windowBytes) {
        Ticket next = waiting.removeFirst();
        next.set(next.wantedBytes);
        granted.add(next.granted);
      }
    }
    granted.forEach(Runnable::run);
  }

  /// One request's part of the window.
  final class Ticket {
    private long heldBytes;
    private long wantedBytes;
    private Runnable granted = () -> {};

    /// Lets a small request end without taking the lock.
    private volatile boolean isUsed;

    private Ticket() {}

    /// Grows to hold so many bytes in all, unless they are not free or another ticket waits.
    boolean tryHold(long bytes) {
      if (bytes <= RequestBudget.SMALL_BYTES) {
        return true;
      }
      synchronized (AdmissionQueue.this) {
        long addedBytes = Math.min(bytes, windowBytes) - heldBytes;
        if (addedBytes > 0 && (!waiting.isEmpty() || usedBytes + addedBytes > windowBytes)) {
          return false;
        }
        hold(bytes);
        return true;
      }
    }

    /// The same even beyond the window, for data that is already on the heap.
    void hold(long bytes) {
      if (bytes > RequestBudget.SMALL_BYTES) {
        synchronized (AdmissionQueue.this) {
          set(Math.max(heldBytes, Math.min(bytes, windowBytes)));
        }
      }
    }

    /// Gives up what it holds, and queues for so many bytes.
    ///
    /// @param whenGranted runs on any thread, possibly within this call; it must not block
    void await(long bytes, Runnable whenGranted) {
      synchronized (AdmissionQueue.this) {
        set(0);
        wantedBytes = Math.min(bytes, windowBytes);
        granted = whenGranted;
        waiting.add(this);
      }
      grantWaiting();
    }

    /// Gives up what it holds or waits for. It can be used again.
    void release() {
      if (isUsed) {
        synchronized (AdmissionQueue.this) {
          set(0);
          waiting.remove(this);
        }
        grantWaiting();
      }
    }

    private void set(long bytes) {
      isUsed = true;
      usedBytes += bytes - heldBytes;
      heldBytes = bytes;
    }
  }
}
