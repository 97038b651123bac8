package io.trivet.server.metrics;

import io.trivet.storage.key.Slot;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// One counter per hash slot, for CLUSTER SLOT-STATS. It takes no memory while it is disabled.
///
/// Threads: any.
public final class SlotMetrics {
  private volatile @Nullable AtomicLongArray counts;

  /// Begins to count, or stops and drops the counts.
  public synchronized void enable(boolean isEnabled) {
    if (isEnabled != isEnabled()) {
      counts = isEnabled ? new AtomicLongArray(Slot.COUNT) : null;
    }
  }

  /// Whether it counts.
  public boolean isEnabled() {
    return counts != null;
  }

  /// Adds to the count of a slot, if it is enabled.
  public void add(int slot, long amount) {
    AtomicLongArray present = counts;
    if (present != null) {
      present.addAndGet(slot, amount);
    }
  }

  /// The count of a slot; 0 if it is disabled.
  public long get(int slot) {
    AtomicLongArray present = counts;
    return present == null ? 0 : present.get(slot);
  }

  /// Sets all counts to 0.
  public synchronized void reset() {
    if (isEnabled()) {
      counts = new AtomicLongArray(Slot.COUNT);
    }
  }
}
