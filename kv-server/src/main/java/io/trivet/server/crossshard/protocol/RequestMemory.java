package io.trivet.server.crossshard.protocol;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/// A budget of bytes that the requests coordinated by one node share, first come first served
/// (I36). A request that needs more than the budget takes all of it, and so runs alone.
///
/// Threads: any. Invariants: a lease that waits holds no bytes, and its request holds no
/// reservation, so no holder of either waits for it.
public final class RequestMemory {
  /// Up to this size nothing is counted, so that large requests do not delay small ones.
  public static final long SMALL_BYTES = 16 << 10;

  private static final int MAX_BUDGETS = 4;

  private final long limitBytes;
  private final SequencedSet<Lease> waiting = new LinkedHashSet<>();
  private long usedBytes;

  public RequestMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /// A lease that holds nothing yet.
  public Lease lease() {
    return new Lease();
  }

  /// The size above which a request is refused even if it runs alone.
  public long maxBytes() {
    return MAX_BUDGETS * limitBytes;
  }

  /// The bytes that all leases hold.
  public synchronized long usedBytes() {
    return usedBytes;
  }

  private void grantWaiting() {
    List<Runnable> granted = new ArrayList<>();
    synchronized (this) {
      while (!waiting.isEmpty() && usedBytes + waiting.getFirst().wantedBytes <= limitBytes) {
        Lease next = waiting.removeFirst();
        next.set(next.wantedBytes);
        granted.add(next.granted);
      }
    }
    granted.forEach(Runnable::run);
  }

  /// One request's part of the budget.
  public final class Lease {
    private long heldBytes;
    private long wantedBytes;
    private Runnable granted = () -> {};

    /// Lets a small request end without taking the lock.
    private volatile boolean isUsed;

    private Lease() {}

    /// Grows to hold so many bytes in all, unless they are not free or another lease waits.
    public boolean tryHold(long bytes) {
      if (bytes <= SMALL_BYTES) {
        return true;
      }
      synchronized (RequestMemory.this) {
        long addedBytes = Math.min(bytes, limitBytes) - heldBytes;
        if (addedBytes > 0 && (!waiting.isEmpty() || usedBytes + addedBytes > limitBytes)) {
          return false;
        }
        hold(bytes);
        return true;
      }
    }

    /// The same even beyond the budget, for data that is already on the heap.
    public void hold(long bytes) {
      if (bytes > SMALL_BYTES) {
        synchronized (RequestMemory.this) {
          set(Math.max(heldBytes, Math.min(bytes, limitBytes)));
        }
      }
    }

    /// Gives up what it holds, and queues for so many bytes.
    ///
    /// @param whenGranted runs on any thread, possibly within this call; it must not block
    public void await(long bytes, Runnable whenGranted) {
      synchronized (RequestMemory.this) {
        set(0);
        wantedBytes = Math.min(bytes, limitBytes);
        granted = whenGranted;
        waiting.add(this);
      }
      grantWaiting();
    }

    /// Gives up what it holds or waits for. It can be used again.
    public void release() {
      if (isUsed) {
        synchronized (RequestMemory.this) {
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

    long limitBytes() {
      return limitBytes;
    }

    long maxBytes() {
      return RequestMemory.this.maxBytes();
    }
  }
}
