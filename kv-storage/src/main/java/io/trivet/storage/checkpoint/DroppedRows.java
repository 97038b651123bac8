package io.trivet.storage.checkpoint;

import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.Slot;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.SlotCount;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.table.Space;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the rows of dropped slots from the store, in bounded steps, once a durable manifest
/// excludes those slots.
///
/// Entries, collection rows and string chunks are ordered by space and slot, so they go by range.
/// Expiry rows are ordered by time, and are filtered one batch per step. The slots' counts go last:
/// while one is left, a restart begins again.
///
/// Threads: the checkpoint's.
final class DroppedRows {

  private static final Logger LOG = LoggerFactory.getLogger(DroppedRows.class);
  private static final int EXPIRIES_AT_ONCE = 4096;
  private static final int BYTES_AT_ONCE = 1 << 20;
  private static final byte[] EXPIRIES = {StoreKey.EXPIRY};
  private static final byte[] COUNTS = {StoreKey.COUNT};

  private enum Phase {
    RANGES,
    EXPIRIES,
    COUNTS,
    DONE
  }

  private final CheckpointStore store;
  private final StoreBatch rows = new StoreBatch();
  private final Set<Integer> spaces = new TreeSet<>();
  private SlotSpan kept = SlotSpan.ALL;
  private Phase phase = Phase.DONE;
  private byte[] nextExpiry = EXPIRIES;

  DroppedRows(CheckpointStore store) {
    this.store = store;
  }

  /// Deletes some rows outside the slots of the store's manifest; false if none are left.
  boolean step(SlotSpan manifestSlots) throws StoreException {
    if (!manifestSlots.equals(kept)) {
      kept = manifestSlots;
      phase = Phase.RANGES;
    }
    if (phase == Phase.DONE) {
      return false;
    }
    try {
      phase =
          phase == Phase.RANGES
              ? dropRanges()
              : phase == Phase.EXPIRIES ? filterExpiries() : dropCounts();
    } catch (CorruptStoreException e) {
      // As for other stale rows: they only take space, and checkpoints must go on.
      LOG.warn("rows of dropped slots stay on disk until the next start reason={}", e.getMessage());
      rows.clear();
      phase = Phase.DONE;
    }
    return true;
  }

  private Phase dropRanges() throws StoreException {
    findSpaces();
    for (int space : spaces) {
      for (byte kind : new byte[] {StoreKey.ENTRY, StoreKey.ROW, StoreKey.PIECE}) {
        for (SlotSpan slots : dropped()) {
          store.dropRange(
              StoreKey.ofSlot(kind, space, slots.from()), StoreKey.ofSlot(kind, space, slots.to()));
        }
      }
    }
    nextExpiry = EXPIRIES;
    return spaces.isEmpty() ? Phase.DONE : Phase.EXPIRIES;
  }

  private void findSpaces() throws StoreException {
    spaces.clear();
    try (StoreCursor cursor = store.cursor(COUNTS, StoreKey.behind(COUNTS))) {
      while (cursor.next()) {
        SlotCount count = SlotCount.read(store, cursor.key(), cursor.value());
        if (!kept.contains(count.slot()) && !Space.isShardWide(count.space())) {
          spaces.add(count.space());
        }
      }
    }
  }

  private Phase filterExpiries() throws StoreException {
    boolean isRow;
    try (StoreCursor cursor = store.cursor(nextExpiry, StoreKey.behind(EXPIRIES))) {
      isRow = cursor.next();
      for (int i = 0; isRow && i < EXPIRIES_AT_ONCE && rows.size() < BYTES_AT_ONCE; i++) {
        StoreKey.Expiry expiry = StoreKey.readExpiry(cursor.key());
        if (expiry != null && !kept.contains(expiry.slot())) {
          rows.delete(cursor.key());
        }
        isRow = cursor.next();
      }
      nextExpiry = isRow ? cursor.key() : EXPIRIES;
    }
    write();
    return isRow ? Phase.EXPIRIES : Phase.COUNTS;
  }

  private Phase dropCounts() throws StoreException {
    for (int space : spaces) {
      for (SlotSpan slots : dropped()) {
        rows.deleteRange(
            StoreKey.ofSlot(StoreKey.COUNT, space, slots.from()),
            StoreKey.ofSlot(StoreKey.COUNT, space, slots.to()));
      }
    }
    write();
    store.reclaim();
    return Phase.DONE;
  }

  private List<SlotSpan> dropped() {
    List<SlotSpan> spans = new ArrayList<>();
    if (kept.from() > 0) {
      spans.add(new SlotSpan(0, kept.from()));
    }
    if (kept.to() < Slot.COUNT) {
      spans.add(new SlotSpan(kept.to(), Slot.COUNT));
    }
    return spans;
  }

  private void write() throws StoreException {
    if (!rows.isEmpty()) {
      store.write(rows);
      rows.clear();
    }
  }
}
