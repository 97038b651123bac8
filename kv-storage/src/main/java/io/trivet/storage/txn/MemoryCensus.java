package io.trivet.storage.txn;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/// One step of a count of what the keys of a database take in memory. It reads no disk, brings
/// nothing into memory and leaves the access clocks alone.
///
/// ```
///  cursor:  slot << 32 | cell of its table;  0 = start and end
/// ```
///
/// Cells move when a table changes, so a key may be missed or counted twice while its slot is
/// written to. For that a step needs no hash and no copy of a key, which [KeyspaceScan] does.
///
/// Threads: any one, with its own transaction, which holds all slots or none.
public final class MemoryCensus {
  private static final int CELLS_OF_A_STEP = 16_384;

  /// Bounds how long a slot is held.
  private static final int CELLS_AT_ONCE = 512;

  private static final int LARGEST_KEPT = 20;
  private static final int NAME_BYTES = 256;

  /// So many keys, which take so much.
  public record Sum(long keys, long bytes) {}

  /// A key that takes much.
  ///
  /// @param name its first 256 bytes
  /// @param bytes as [KeyspaceTxn#memoryBytes] counts them
  public record LargeKey(Bytes name, ValueType type, long bytes) {}

  private final KeyspaceTxn txn;
  private final long[] keys = new long[ValueType.values().length];
  private final long[] bytes = new long[keys.length];
  private final PriorityQueue<LargeKey> largest =
      new PriorityQueue<>(Comparator.comparingLong(LargeKey::bytes));

  MemoryCensus(KeyspaceTxn txn) {
    this.txn = txn;
  }

  /// Counts some thousand keys from a cursor on; returns the one to go on with, 0 at the end.
  public long step(long cursor) {
    int slot = (int) (cursor >>> 32) & (Slot.COUNT - 1);
    int cell = (int) cursor & Integer.MAX_VALUE;
    for (int seen = 0; slot < Slot.COUNT; ) {
      if (seen >= CELLS_OF_A_STEP) {
        return ((long) slot << 32) | cell;
      }
      int cells = count(slot, cell);
      seen += cells;
      cell += cells;
      if (cells < CELLS_AT_ONCE) {
        slot++;
        cell = 0;
      }
    }
    return 0;
  }

  /// What was counted of each type that was met.
  @SuppressWarnings("EnumOrdinal") // spares an object for each key
  public Map<ValueType, Sum> sums() {
    Map<ValueType, Sum> sums = new EnumMap<>(ValueType.class);
    for (ValueType type : ValueType.values()) {
      if (keys[type.ordinal()] > 0) {
        sums.put(type, new Sum(keys[type.ordinal()], bytes[type.ordinal()]));
      }
    }
    return sums;
  }

  /// The twenty that take most, the largest first.
  public List<LargeKey> largest() {
    return largest.stream().sorted(Comparator.comparingLong(LargeKey::bytes).reversed()).toList();
  }

  /// Returns how many cells were looked at: fewer than [#CELLS_AT_ONCE] at the end of the slot.
  private int count(int slot, int fromCell) {
    Keyspace keyspace = txn.keyspace();
    if (keyspace.tables(slot).length == 0) {
      return 0;
    }
    boolean isHeld = txn.holds(slot);
    if (!isHeld) {
      keyspace.locks().lock(slot);
    }
    try {
      txn.observeAll();
      SlotTable table = keyspace.tableIfAny(slot, keyspace.databases().space(txn.database()));
      if (table == null) {
        return 0;
      }
      int cells = Math.clamp(table.cellCount() - fromCell, 0, CELLS_AT_ONCE);
      for (int i = 0; i < cells; i++) {
        take(table, table.record(fromCell + i));
      }
      return cells;
    } finally {
      if (!isHeld) {
        keyspace.locks().unlock(slot);
      }
    }
  }

  @SuppressWarnings("EnumOrdinal")
  private void take(SlotTable table, long record) {
    ValueType type = record == 0 ? null : RecordDescriptor.kind(record).type();
    if (type == null || hasExpired(record)) {
      return;
    }
    long taken = Native.blockBytes(RecordDescriptor.allocationBytes(record)) + Long.BYTES;
    if (RecordDescriptor.isExpanded(record)) {
      int number = Native.getInt(RecordDescriptor.valueAddress(record));
      taken += table.expanded().get(number).residentBytes();
    }
    keys[type.ordinal()]++;
    bytes[type.ordinal()] += taken;
    if (largest.size() < LARGEST_KEPT || taken > largest.element().bytes()) {
      byte[] name = new byte[Math.min(RecordDescriptor.keyLength(record), NAME_BYTES)];
      Native.copyOut(RecordDescriptor.keyAddress(record), name, 0, name.length);
      largest.add(new LargeKey(Bytes.of(name), type, taken));
      if (largest.size() > LARGEST_KEPT) {
        largest.remove();
      }
    }
  }

  private boolean hasExpired(long record) {
    return RecordDescriptor.expires(record) && RecordDescriptor.expiresAtMs(record) <= txn.nowMs();
  }
}
