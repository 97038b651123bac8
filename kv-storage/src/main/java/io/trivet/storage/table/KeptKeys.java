package io.trivet.storage.table;

import io.trivet.storage.key.Slot;
import java.util.concurrent.atomic.AtomicIntegerArray;

/// Keys that must not leave memory, counted by their slot and by a part of their hash.
///
/// So a few others stay with them, but not their whole slot: one hash tag may have all that could
/// make room.
///
/// Threads: any.
public final class KeptKeys {
  private static final int HASHES = 1 << 14;

  private final AtomicIntegerArray bySlot = new AtomicIntegerArray(Slot.COUNT);
  private final AtomicIntegerArray byHash = new AtomicIntegerArray(HASHES);

  /// So many more wait for a key, or fewer.
  public void add(int slot, long hash, int count) {
    bySlot.addAndGet(slot, count);
    byHash.addAndGet(place(hash), count);
  }

  /// Whether a record stays; under its slot's lock.
  public boolean has(SlotTable table, long record) {
    return bySlot.get(table.slot()) > 0 && byHash.get(place(table.hashOf(record))) > 0;
  }

  private static int place(long hash) {
    return (int) hash & HASHES - 1;
  }
}
