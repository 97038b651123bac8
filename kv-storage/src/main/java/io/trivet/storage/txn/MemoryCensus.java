package io.trivet.storage.txn;

import io.trivet.storage.key.KeyHash;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKeys;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.ColdRow;
import io.trivet.storage.table.ColdString;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.function.Predicate;

/// One step of a count of what the keys of a database take in memory, and of a search for the
/// largest keys. The search continues on disk after the count. It brings nothing into memory and
/// leaves the access clocks alone.
///
/// ```
///  cursor:  slot << 32 | cell of its table;  0 = start and end
///           1 << 46 | slot << 32 | hash order, on disk
/// ```
///
/// Cells move when a table changes, so a key may be missed or counted twice while its slot is
/// written to. For that a step needs no hash and no copy of a key, which [KeyspaceScan] does.
///
/// Threads: one that may read the disk, with its own transaction, which holds all slots or none.
public final class MemoryCensus {
  private static final int CELLS_OF_A_STEP = 16_384;

  /// Bounds how long a slot is held.
  private static final int CELLS_AT_ONCE = 512;

  /// What a seek and a row on disk count for in a step, in cells.
  private static final int CELLS_OF_A_SEEK = 32;

  private static final int CELLS_OF_A_ROW = 8;
  private static final int BYTES_OF_A_CELL = 1024;
  private static final long ON_DISK = 1L << 46;
  private static final long ORDER_END = 1L << 32;
  private static final int LARGEST_KEPT = 20;
  private static final int NAME_BYTES = 256;

  /// So many keys, which take so much.
  public record Sum(long keys, long bytes) {}

  /// A key that takes much.
  ///
  /// @param name its first 256 bytes
  /// @param bytes of the whole value, also where it is only on disk
  public record LargeKey(Bytes name, ValueType type, long bytes) {}

  private final KeyspaceTxn txn;
  private final long[] keys = new long[ValueType.values().length];
  private final long[] bytes = new long[keys.length];
  private final PriorityQueue<LargeKey> largest =
      new PriorityQueue<>(Comparator.comparingLong(LargeKey::bytes));

  /// Collections whose record is in memory and has no size. They are measured outside the lock.
  private final List<Bytes> unmeasured = new ArrayList<>();

  private long seen;
  private int space;

  MemoryCensus(KeyspaceTxn txn) {
    this.txn = txn;
  }

  /// Counts some thousand keys from a cursor on; returns the one to go on with, 0 at the end.
  public long step(long cursor) {
    int slot = (int) (cursor >>> 32) & (Slot.COUNT - 1);
    return (cursor & ON_DISK) == 0
        ? stepInMemory(slot, (int) cursor & Integer.MAX_VALUE)
        : stepOnDisk(slot, cursor & (ORDER_END - 1));
  }

  private long stepInMemory(int firstSlot, int firstCell) {
    int cell = firstCell;
    for (int slot = firstSlot; slot < Slot.COUNT; ) {
      if (seen >= CELLS_OF_A_STEP) {
        return ((long) slot << 32) | cell;
      }
      int cells = count(slot, cell);
      measureCollections(slot);
      seen += cells;
      cell += cells;
      if (cells < CELLS_AT_ONCE) {
        slot++;
        cell = 0;
      }
    }
    return stepOnDisk(0, 0);
  }

  private long stepOnDisk(int firstSlot, long firstOrder) {
    for (int slot = firstSlot; slot < Slot.COUNT; slot++) {
      if (withTable(slot, false, table -> !table.isComplete() && table.liveKeys() > 0)) {
        long next = searchDisk(slot, slot == firstSlot ? firstOrder : 0);
        if (next < ORDER_END) {
          return ON_DISK | ((long) slot << 32) | next;
        }
      }
    }
    return 0;
  }

  /// Returns the order to continue at. That is above `fromOrder`, so every step makes progress.
  private long searchDisk(int slot, long fromOrder) {
    long[] next = {ORDER_END};
    visitStored(
        slot,
        fromOrder,
        ORDER_END,
        stored -> {
          if (seen >= CELLS_OF_A_STEP && stored.order() > fromOrder) {
            next[0] = stored.order();
            return false;
          }
          seen += CELLS_OF_A_ROW + stored.valueBytes() / BYTES_OF_A_CELL;
          boolean isLive =
              stored.expiresAtMs() == KeyspaceTxn.NEVER || stored.expiresAtMs() > txn.nowMs();
          if (isLive
              && isAmongLargest(size(stored))
              && withTable(slot, false, table -> isOnlyStored(table, stored.key()))) {
            keep(stored);
          }
          return true;
        });
    return next[0];
  }

  /// A record or tombstone in memory is newer than the store.
  private boolean isOnlyStored(SlotTable table, Bytes key) {
    long address = txn.keys.copy(key.array());
    long hash = KeyHash.of(key.array(), txn.keyspace().hashSeed());
    boolean isAbsent = table.find(address, key.length(), hash) == SlotTable.ABSENT;
    txn.keys.giveBack(address, key.length());
    return isAbsent && !table.isComplete();
  }

  private void measureCollections(int slot) {
    for (Bytes key : unmeasured) {
      long order = KeyHash.order(KeyHash.of(key.array(), txn.keyspace().hashSeed()));
      visitStored(
          slot,
          order,
          order + 1,
          stored -> {
            if (stored.key().equals(key)) {
              keep(stored);
            }
            return true;
          });
    }
    unmeasured.clear();
  }

  private void visitStored(
      int slot, long fromOrder, long toOrder, Predicate<ColdKeys.SizedKey> visitor) {
    seen += CELLS_OF_A_SEEK;
    txn.keyspace().coldKeys().visitSizes(space, slot, fromOrder, toOrder, visitor);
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
    return withTable(
        slot,
        0,
        table -> {
          int cells = Math.clamp(table.cellCount() - fromCell, 0, CELLS_AT_ONCE);
          for (int i = 0; i < cells; i++) {
            take(table, table.record(fromCell + i));
          }
          return cells;
        });
  }

  /// Reads the table of a slot under its lock.
  private <T> T withTable(int slot, T ifAbsent, Function<SlotTable, T> reader) {
    Keyspace keyspace = txn.keyspace();
    if (keyspace.tables(slot).length == 0) {
      return ifAbsent;
    }
    boolean isHeld = txn.holds(slot);
    if (!isHeld) {
      keyspace.locks().lock(slot);
    }
    try {
      txn.observeAll();
      SlotTable table = keyspace.tableIfAny(slot, keyspace.databases().space(txn.database()));
      space = txn.space();
      return table == null ? ifAbsent : reader.apply(table);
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
    long size = taken;
    if (RecordDescriptor.isExpanded(record)) {
      int number = Native.getInt(RecordDescriptor.valueAddress(record));
      CollectionValue value = table.expanded().get(number);
      taken += value.residentBytes();
      size +=
          Math.max(
              value.residentBytes(),
              value instanceof StreamValue stream ? stream.totalBytes() : value.contentBytes());
    } else if (ColdString.is(record) || ColdRow.is(record)) {
      size = size(RecordDescriptor.keyLength(record), ColdString.length(record));
    }
    keys[type.ordinal()]++;
    bytes[type.ordinal()] += taken;
    if (RecordDescriptor.kind(record).isExpanded() && !RecordDescriptor.isExpanded(record)) {
      unmeasured.add(name(record, Integer.MAX_VALUE));
    } else if (isAmongLargest(size)) {
      keep(new LargeKey(name(record, NAME_BYTES), type, size));
    }
  }

  private static Bytes name(long record, int maxBytes) {
    byte[] name = new byte[Math.min(RecordDescriptor.keyLength(record), maxBytes)];
    Native.copyOut(RecordDescriptor.keyAddress(record), name, 0, name.length);
    return Bytes.of(name);
  }

  private static long size(ColdKeys.SizedKey stored) {
    return size(stored.key().length(), stored.valueBytes());
  }

  private static long size(int keyLength, long valueBytes) {
    return Native.blockBytes(RecordDescriptor.allocationBytes(keyLength, valueBytes, false))
        + Long.BYTES;
  }

  private boolean isAmongLargest(long size) {
    return largest.size() < LARGEST_KEPT || size > largest.element().bytes();
  }

  private void keep(ColdKeys.SizedKey stored) {
    Bytes name = stored.key().slice(0, Math.min(stored.key().length(), NAME_BYTES));
    keep(new LargeKey(name, Objects.requireNonNull(stored.kind().type()), size(stored)));
  }

  private void keep(LargeKey key) {
    largest.add(key);
    if (largest.size() > LARGEST_KEPT) {
      largest.remove();
    }
  }

  private boolean hasExpired(long record) {
    return RecordDescriptor.expires(record) && RecordDescriptor.expiresAtMs(record) <= txn.nowMs();
  }
}
