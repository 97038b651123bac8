package io.trivet.storage.keyspace;

import io.trivet.storage.key.Slot;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import org.jspecify.annotations.Nullable;

/// Estimates how long the expiring keys of a database have left, from a bounded sample of those in
/// memory. Keys lie in the order of their hashes, so the first ones are as good as any.
///
/// Threads: any, one for each sample. It waits for no slot: its caller may hold some.
public final class TtlSample {
  private static final int MOST_KEYS = 512;
  private static final int MOST_CELLS = 16_384;
  private static final int CELLS_A_TABLE = 512;

  /// A sample that looks at more cells and slots than this is reused for a second.
  private static final int CHEAP_STEPS = 256;

  private static final long REUSE_MS = 1_000;

  private final long nowMs;
  private double sumMs;
  private int keys;
  private int cells;
  private int slots;

  private TtlSample(long nowMs) {
    this.nowMs = nowMs;
  }

  /// The mean time to live; 0 if the sample has met no key that has any.
  public static long averageMs(Keyspace keyspace, int database, long nowMs) {
    Space space = keyspace.databases().space(database);
    if (space.expiringKeys() <= 0) {
      return 0;
    }
    Space.TtlEstimate last = space.ttlEstimate();
    if (last != null && last.atMs() <= nowMs && nowMs < last.atMs() + REUSE_MS) {
      return last.averageMs();
    }
    TtlSample sample = new TtlSample(nowMs);
    sample.gather(keyspace, space);
    long averageMs = sample.keys == 0 ? 0 : (long) (sample.sumMs / sample.keys);
    if (sample.slots + sample.cells > CHEAP_STEPS) {
      space.ttlEstimate(new Space.TtlEstimate(averageMs, nowMs));
    }
    return averageMs;
  }

  private void gather(Keyspace keyspace, Space space) {
    for (int slot = space.counts().nextMarked(0, Slot.COUNT);
        slot < Slot.COUNT && keys < MOST_KEYS && cells < MOST_CELLS;
        slot = space.counts().nextMarked(slot + 1, Slot.COUNT)) {
      slots++;
      if (expiring(keyspace, slot, space) != null && keyspace.locks().tryLock(slot)) {
        try {
          SlotTable table = expiring(keyspace, slot, space);
          if (table != null) {
            add(table);
          }
        } finally {
          keyspace.locks().unlock(slot);
        }
      }
    }
  }

  /// The slot's table of the space, if it has expiring keys; only a hint without the lock.
  private static @Nullable SlotTable expiring(Keyspace keyspace, int slot, Space space) {
    for (SlotTable table : keyspace.tables(slot)) {
      if (table.space() == space && table.expiringKeys() > 0) {
        return table;
      }
    }
    return null;
  }

  private void add(SlotTable table) {
    int count = Math.min(CELLS_A_TABLE, table.cellCount());
    cells += count;
    for (int cell = 0; cell < count; cell++) {
      long record = table.record(cell);
      if (record != 0
          && RecordDescriptor.expires(record)
          && RecordDescriptor.expiresAtMs(record) > nowMs) {
        sumMs += (double) (RecordDescriptor.expiresAtMs(record) - nowMs);
        keys++;
      }
    }
  }
}
