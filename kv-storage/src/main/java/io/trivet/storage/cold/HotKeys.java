package io.trivet.storage.cold;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.SlotDroppedException;
import io.trivet.storage.memory.Native;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.table.ColdString;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// One page of the keys that a primary has used recently, for a standby to preload (ADR 0142). It
/// is only a hint: a table that changes between two pages may have keys skipped or repeated.
///
/// A cursor has a slot in its upper 32 bits, and a cell of that slot's tables in the lower ones.
///
/// @param next the cursor of the next page; [#END] after the last
public record HotKeys(long next, List<Name> names) {
  /// The cursor after the last slot.
  public static final long END = cursor(Slot.COUNT, 0);

  /// In one page.
  public static final int MAX_NAMES = 256;

  /// Longer keys are left out.
  public static final int MAX_KEY_BYTES = 1 << 10;

  static final long MAX_IDLE_MS = 5 * 60_000;

  /// Bounds the time for which one page holds a slot.
  private static final int MAX_CELLS = 4_096;

  /// A key of a numbered database.
  public record Name(int database, Bytes key) {}

  /// Lists a page, without counting its keys as used. Threads: any that holds no slot.
  public static HotKeys list(Keyspace keyspace, long from, long nowMs) {
    Scan scan = new Scan(keyspace, nowMs);
    long cursor = from;
    while (cursor < END && !scan.isFull()) {
      cursor = scan.slot(cursor);
    }
    return new HotKeys(Math.min(cursor, END), scan.names);
  }

  /// Counts these keys as used, except those that are on disk or whose slot is locked.
  public void touch(Keyspace keyspace, long nowMs) {
    if (names.isEmpty()) {
      return;
    }
    try (OwnedTxn txn = OwnedTxn.unlogged(keyspace)) {
      for (Name name : names) {
        txn.begin(name.database, nowMs);
        txn.inspect();
        txn.touchAccessClock(true);
        try {
          if (name.database < keyspace.databaseCount() && txn.tryLock(keyspace.slotOf(name.key))) {
            txn.touch(name.key);
          }
        } catch (ColdMissException | SlotDroppedException | ReservedException _) {
          // It is only a hint.
        } finally {
          txn.commit();
          txn.unlock();
        }
      }
    }
  }

  /// The first cursor from `from` on whose slot has keys that are only on disk; [#END] if there is
  /// none. It takes no lock.
  static long skipResident(Keyspace keyspace, long from) {
    for (int slot = slotOf(from); slot < Slot.COUNT; slot++) {
      for (SlotTable table : keyspace.tables(slot)) {
        if (!table.isComplete() && table.space().database() >= 0) {
          return Math.max(from, cursor(slot, 0));
        }
      }
    }
    return END;
  }

  private static long cursor(int slot, long cell) {
    return ((long) slot << Integer.SIZE) + cell;
  }

  private static int slotOf(long cursor) {
    return (int) (cursor >>> Integer.SIZE);
  }

  /// Collects one page.
  private static final class Scan {
    private final Keyspace keyspace;
    private final long nowMs;
    private final List<Name> names = new ArrayList<>();
    private int cells;

    Scan(Keyspace keyspace, long nowMs) {
      this.keyspace = keyspace;
      this.nowMs = nowMs;
    }

    boolean isFull() {
      return names.size() == MAX_NAMES || cells == MAX_CELLS;
    }

    /// Scans to the end of the cursor's slot or of the page, and returns the cursor there.
    long slot(long from) {
      int slot = slotOf(from);
      if (keyspace.tables(slot).length == 0 || !keyspace.locks().lockUnlessLasting(slot)) {
        return cursor(slot + 1, 0);
      }
      try {
        long tableStart = cursor(slot, 0);
        for (SlotTable table : keyspace.tables(slot)) {
          for (long cell = Math.max(0, from - tableStart); cell < table.cellCount(); cell++) {
            if (isFull()) {
              return tableStart + cell;
            }
            visit(table, (int) cell);
          }
          tableStart += table.cellCount();
        }
        return cursor(slot + 1, 0);
      } finally {
        keyspace.locks().unlock(slot);
      }
    }

    /// With tiering, a standby would pay for a value that no client has read.
    private boolean isOnlyLookedUp(long record) {
      return keyspace.deferred().isEnabled()
          && RecordDescriptor.isFlagged(record, RecordDescriptor.VALUE_COLD)
          && !ColdString.hasRanges(record);
    }

    private void visit(SlotTable table, int cell) {
      cells++;
      int database = table.space().database();
      long record = database < 0 || table.isTombstone(cell) ? 0 : table.record(cell);
      if (record != 0
          && !isOnlyLookedUp(record)
          && RecordDescriptor.keyLength(record) <= MAX_KEY_BYTES
          && keyspace.accessClock().idleMs(RecordDescriptor.access(record), nowMs) <= MAX_IDLE_MS) {
        byte[] key = new byte[RecordDescriptor.keyLength(record)];
        Native.copyOut(RecordDescriptor.keyAddress(record), key, 0, key.length);
        names.add(new Name(database, Bytes.of(key)));
      }
    }
  }
}
