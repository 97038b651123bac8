package io.trivet.storage.upkeep;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.AccessClock;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.upkeep.EvictionSource.Victim;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Finds the keys that a cache loaded in the background and that no client has used since.
///
/// Sampling would miss them: they are loaded slot by slot, so they may all be in a few slots. A
/// cursor passes over those slots instead, and a slot is dropped once it has no such key.
///
/// Threads: one; takes the slots' locks itself, and waits for none.
final class UnusedKeys {

  private static final int CELLS_AT_ONCE = 4_096;
  private static final int SLOTS_AT_ONCE = 16;

  /// Well before the access clock wraps around.
  private static final long LONGEST_MS = 7 * 24 * 3_600_000L;

  private final Keyspace keyspace;
  private final boolean onlyCollections;
  private final BitSet slots = new BitSet(Slot.COUNT);
  private long usedAtMs;
  private int slot;
  private int tableIndex;
  private int cell;

  /// Whether the cursor's slot is to be visited again.
  private boolean staysMarked;

  /// @param onlyCollections whether it finds only large collections
  UnusedKeys(Keyspace keyspace, boolean onlyCollections) {
    this.keyspace = keyspace;
    this.onlyCollections = onlyCollections;
  }

  /// A key was loaded into a slot, and counts as last used at that time.
  void add(int keySlot, long keyUsedAtMs) {
    slots.set(keySlot);
    usedAtMs = keyUsedAtMs;
    staysMarked |= keySlot == slot;
  }

  /// Whether there is certainly no such key.
  boolean isEmpty() {
    return slots.isEmpty();
  }

  /// The next such key that the policy may delete; null if a short search finds none.
  @Nullable Victim next(EvictionPolicy policy, long nowMs) {
    if (nowMs < usedAtMs || nowMs - usedAtMs > LONGEST_MS) {
      slots.clear();
    }
    for (int i = 0; i < SLOTS_AT_ONCE && !slots.isEmpty(); i++) {
      if (!keyspace.locks().tryLock(slot)) {
        staysMarked = true;
        nextSlot();
        continue;
      }
      try {
        SlotTable[] tables = keyspace.tables(slot);
        for (; tableIndex < tables.length; tableIndex++, cell = 0) {
          Victim victim = search(tables[tableIndex], policy, nowMs);
          if (victim != null || cell < tables[tableIndex].cellCount()) {
            return victim;
          }
        }
      } finally {
        keyspace.locks().unlock(slot);
      }
      nextSlot();
    }
    return null;
  }

  private @Nullable Victim search(SlotTable table, EvictionPolicy policy, long nowMs) {
    int database = table.space().database();
    if (database < 0) {
      cell = table.cellCount();
    }
    AccessClock clock = keyspace.accessClock();
    long leastRank = clock.evictionRank(clock.fresh(usedAtMs), nowMs);
    int end = Math.min(cell + CELLS_AT_ONCE, table.cellCount());
    while (cell < end) {
      long record = table.isTombstone(cell) ? 0 : table.record(cell);
      cell++;
      if (record != 0
          && EvictionSource.mayGo(keyspace, table, record, policy, onlyCollections)
          && clock.evictionRank(RecordDescriptor.access(record), nowMs) >= leastRank) {
        staysMarked = true; // cells move, so the cursor may pass a key
        return EvictionSource.victim(table, database, record);
      }
    }
    return null;
  }

  private void nextSlot() {
    if (!staysMarked) {
      slots.clear(slot);
    }
    int next = slots.nextSetBit(slot + 1);
    slot = next >= 0 ? next : Math.max(0, slots.nextSetBit(0));
    tableIndex = 0;
    cell = 0;
    staysMarked = false;
  }
}
