package io.trivet.storage.upkeep;

import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;

/// Finds keys in memory whose time has passed, or that of a field, slot by slot, so that a
/// transaction can expire them.
///
/// Threads: any; takes the slot's lock itself.
final class ExpirySource {

  /// The slot has been walked to its end.
  static final long DONE = -1;

  private static final int POSITION_SHIFT = 33;
  private static final long ORDER_MASK = (1L << POSITION_SHIFT) - 1;

  private final Keyspace keyspace;

  ExpirySource(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// Takes a key whose time has passed.
  @FunctionalInterface
  interface Visitor {
    /// Takes a due key; `hasFieldTimes` if it is a hash whose fields may expire.
    void due(int space, Bytes key, boolean hasFieldTimes);
  }

  /// True if some key in memory can expire.
  boolean hasExpiringKeys() {
    for (int database = 0; database < keyspace.databaseCount(); database++) {
      Space space = keyspace.databases().space(database);
      if (space.expiringKeys() > 0 || space.timedHashes() > 0) {
        return true;
      }
    }
    return false;
  }

  /// How many cells a walk of the slot covers; 0 if none of its keys can expire. Looks without the
  /// lock, so it may be out of date.
  long cellsToWalk(int slot) {
    long cells = 0;
    for (SlotTable table : keyspace.tables(slot)) {
      if (mayBeDue(table)) {
        cells += table.cellCount();
      }
    }
    return cells;
  }

  /// Looks at about `cells` cells of a slot, unless the lasting transaction has it.
  ///
  /// @param position 0, or what the call before returned
  /// @return where to go on, or [#DONE]
  long walk(int slot, long position, int cells, long nowMs, Visitor visitor) {
    if (!keyspace.locks().lockOrSkip(slot)) {
      return DONE;
    }
    try {
      SlotTable[] tables = keyspace.tables(slot);
      long order = position & ORDER_MASK;
      for (int i = (int) (position >>> POSITION_SHIFT); i < tables.length; i++, order = 0) {
        SlotTable table = tables[i];
        if (mayBeDue(table)) {
          int first = table.bucketOfOrder(order);
          int last = table.stepEnd(first, cells);
          show(table, first, last, nowMs, visitor);
          return last < table.capacity()
              ? ((long) i << POSITION_SHIFT) | table.orderOfBucket(last)
              : (i + 1L) << POSITION_SHIFT;
        }
      }
      return DONE;
    } finally {
      keyspace.locks().unlock(slot);
    }
  }

  private static boolean mayBeDue(SlotTable table) {
    return (table.expiringKeys() > 0 || table.timedHashes() > 0)
        && table.space().database() != Space.NONE;
  }

  private static void show(SlotTable table, int from, int to, long nowMs, Visitor visitor) {
    for (int cell = from; cell < to; cell++) {
      long record = table.isTombstone(cell) ? 0 : table.record(cell);
      if (record != 0 && RecordDescriptor.isDue(record, nowMs)) {
        byte[] key = new byte[RecordDescriptor.keyLength(record)];
        Native.copyOut(RecordDescriptor.keyAddress(record), key, 0, key.length);
        visitor.due(
            table.space().id(), Bytes.of(key), RecordDescriptor.kind(record).hasFieldTimes());
      }
    }
  }
}
