package io.trivet.storage.keyspace;

import io.trivet.storage.key.Slot;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.PagedForm;
import java.util.List;
import java.util.function.IntPredicate;

/// Moves slots between two keyspaces without persistence, for a split (ADR 0121). It takes one step
/// for each table and each large collection, and copies no client's key.
///
/// Threads: the caller holds all slots of both keyspaces, or is their only user.
public final class SlotTransfer {
  private SlotTransfer() {}

  /// The space of each database, with which a target must be created.
  public static List<Integer> spaces(Keyspace source) {
    return source.databases().map().spaces();
  }

  /// Moves the tables of some slots, except for those of flushed databases, and copies the function
  /// libraries and transaction records, which both halves of a split keep.
  ///
  /// @param target empty, with the hash seed and the databases of `source`
  /// @return the highest version in the moved tables
  public static long run(Keyspace source, Keyspace target, IntPredicate isMoved) {
    long version = 0;
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      for (SlotTable table : source.tables(slot)) {
        int id = table.space().id();
        if (id == Space.LIBRARIES_ID || id == Space.RECORDS_ID) {
          copyStrings(table, target.table(slot, target.databases().known(id)));
        } else if (isMoved.test(slot) && table.space().database() != Space.NONE) {
          source
              .takeTables(slot, other -> other == id)
              .forEach(taken -> move(taken, source, target));
          version = Math.max(version, table.lastSequence());
        }
      }
    }
    return version;
  }

  private static void move(SlotTable table, Keyspace source, Keyspace target) {
    for (CollectionValue value : table.expanded().all()) {
      source.addHeapBytes(-value.heapBytes());
      target.addHeapBytes(value.heapBytes());
      PagedForm form = value.paged();
      if (form != null) {
        form.pages().moveTo(target.nativePages());
      }
    }
    table.moveTo(target.databases().known(table.space().id()));
    target.addTable(table);
  }

  private static void copyStrings(SlotTable source, SlotTable target) {
    for (int cell = 0; cell < source.cellCount(); cell++) {
      long record = source.isTombstone(cell) ? 0 : source.record(cell);
      if (record != 0) {
        long copy = Native.allocate(RecordDescriptor.allocationBytes(record));
        Native.copy(
            record,
            copy,
            RecordDescriptor.valueAddress(record) - record + RecordDescriptor.valueLength(record));
        target.insert(source.hashOf(record), copy);
        target.addLiveKeys(1);
      }
    }
    target.met(source.lastSequence());
    target.publishKeys();
  }
}
