package io.trivet.storage.cold;

import io.trivet.storage.page.CorruptPageException;
import io.trivet.storage.page.PageSet;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.store.StoredRows;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamRows;
import io.trivet.storage.value.ValueType;

/// Measures the stored values of one slot without loading them. A value that a checkpoint is
/// replacing meanwhile may get a wrong size.
///
/// Threads: any that may read the disk.
record StoredSizes(CheckpointStore store, int space, int slot) {
  private static final int SAMPLE_ROWS = 64;

  /// The approximate bytes of a value.
  ///
  /// @param start of its entry row, at which `cursor` stands
  long of(Bytes key, EntryRow start, StoreCursor cursor) throws StoreException {
    if (start.isInPieces()) {
      return start.stringLength();
    }
    if (!start.kind().isExpanded()) {
      return (long) cursor.valueLength() - EntryRow.HEADER_BYTES;
    }
    if (start.isInPages()) {
      return ofPages(key);
    }
    StoreKey rows = new StoreKey().rows(space, slot, key.array());
    return start.kind().type() == ValueType.STREAM
        ? ofBlocks(rows.row(rows.length(), StreamRows.summaryPrefix()).copy())
        : meanRowBytes(rows.copy()) * start.elements();
  }

  private long ofPages(Bytes key) throws StoreException {
    try {
      return PageSet.storedContentBytes(new StoredRows(store, space, slot, key));
    } catch (CorruptPageException _) {
      return 0; // the key may have changed its type; reads and the scrub report real corruption
    }
  }

  private long ofBlocks(byte[] prefix) throws StoreException {
    long bytes = 0;
    try (StoreCursor summaries = store.cursor(prefix, StoreKey.behind(prefix))) {
      while (summaries.next()) {
        bytes += StreamRows.blockBytes(summaries.value());
      }
    }
    return bytes;
  }

  /// Below peer version 3, a collection has a row for each element and no total.
  private long meanRowBytes(byte[] prefix) throws StoreException {
    long bytes = 0;
    int count = 0;
    try (StoreCursor rows = store.cursor(prefix, StoreKey.behind(prefix))) {
      for (; count < SAMPLE_ROWS && rows.next(); count++) {
        bytes += (long) rows.key().length - prefix.length + rows.valueLength();
      }
    }
    return bytes / Math.max(1, count);
  }
}
