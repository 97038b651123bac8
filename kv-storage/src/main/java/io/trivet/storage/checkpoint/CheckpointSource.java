package io.trivet.storage.checkpoint;

import io.trivet.storage.Invariant;
import io.trivet.storage.key.DatabaseMap;
import io.trivet.storage.key.KeyHash;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.PendingTransfers;
import io.trivet.storage.keyspace.PinnedRows;
import io.trivet.storage.memory.Native;
import io.trivet.storage.page.RowSnapshot;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.table.ChunkedStrings;
import io.trivet.storage.table.ColdString;
import io.trivet.storage.table.KeyArena;
import io.trivet.storage.table.Loan;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.table.StringChunks;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.RowLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// What a checkpoint takes from the keyspace, slot by slot.
///
/// Use, for each slot: [#drain] from 0 until it says [#DONE], wait until the highest version shown
/// is committed (I9), write the rows to the store in one batch with the counts, then [#stored]. A
/// slot may be spread over several batches, each written before the next drain, but an entry may
/// not ([#isInEntry]). Between drain and stored nothing of the slot leaves memory.
///
/// The pages of a large collection are not copied but shared ([RowSnapshot]). One that is not
/// stored in pages is shown in parts, with the slot free between them: what its commands change
/// meanwhile is shown by a later part, or by the entry itself, which comes last and names the
/// version. Whatever becomes of the key meanwhile, it stays dirty, so its row comes in any case: a
/// tombstone, or another value, takes the rows of the parts back.
///
/// A large string is not copied but lent ([Loan]).
///
/// The keys of [PendingTransfers] are skipped, and shown by [#drainTransfers].
///
/// What was committed before a walk over all slots began is stored when it has ended: whoever
/// stamps an entry holds the slot's lock until it is marked as dirty.
///
/// Threads: the checkpoint's.
public final class CheckpointSource {

  /// All entries of the slot that were dirty when its walk began have been shown.
  public static final long DONE = -1;

  private static final int POSITION_SHIFT = 33;
  private static final long ORDER_MASK = (1L << POSITION_SHIFT) - 1;
  private static final int CELLS_AT_ONCE = 1 << 14;

  /// How often a collection that keeps changing is written before the rest comes at one time.
  private static final long MOST_ROUNDS = 8;

  private final Keyspace keyspace;
  private final DirtyCells ahead = new DirtyCells();
  private @Nullable OpenEntry open;
  private long changes;
  private long shownParts;
  private long mostParts; // of the open entry, by the largest size that it has had

  public CheckpointSource(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// Which database has which space now.
  public DatabaseMap databases() {
    keyspace.locks().lockOrBorrow(0);
    try {
      return keyspace.databases().map();
    } finally {
      keyspace.locks().unlock(0);
    }
  }

  /// Shows dirty entries of a slot, about `lockBytes` of them; they count as clean from now on.
  ///
  /// @param position 0, or what the call before returned
  /// @return where to go on, or [#DONE]
  public long drain(int slot, long position, long lockBytes, DirtySink sink) {
    if (keyspace.tables(slot).length == 0) {
      return DONE;
    }
    keyspace.locks().lockOrBorrow(slot);
    try {
      SlotTable[] tables = keyspace.tables(slot);
      long order = position & ORDER_MASK;
      for (int i = (int) (position >>> POSITION_SHIFT); i < tables.length; i++, order = 0) {
        if (tables[i].dirty() > 0) {
          long next = new Drain(tables[i], sink, lockBytes).run(order);
          if (next != DONE) {
            return ((long) i << POSITION_SHIFT) | next;
          }
          return i + 1 == tables.length ? DONE : (i + 1L) << POSITION_SHIFT;
        }
      }
      return DONE;
    } finally {
      keyspace.locks().unlock(slot);
    }
  }

  /// Shows the dirty ones among the keys of all pending [PendingTransfers], as they are at one
  /// moment. They belong into one batch, before which the store has all earlier ones.
  ///
  /// @param rows of the store now, which [PendingTransfers] takes over
  public void drainTransfers(PinnedRows rows, long lockBytes, DirtySink sink) {
    Map<Integer, List<PendingTransfers.Name>> bySlot = new TreeMap<>();
    keyspace.locks().lockOrBorrowAll();
    try {
      for (PendingTransfers.Name name : keyspace.transfers().beginBatch(rows)) {
        bySlot.computeIfAbsent(name.slot(), _ -> new ArrayList<>()).add(name);
      }
    } finally {
      IntStream.range(0, Slot.COUNT)
          .filter(slot -> !bySlot.containsKey(slot))
          .forEach(keyspace.locks()::unlock);
    }
    try {
      bySlot.forEach((slot, names) -> {
        for (SlotTable table : keyspace.tables(slot)) {
          new Drain(table, sink, lockBytes).transferred(names);
        }
      });
    } finally {
      bySlot.keySet().forEach(keyspace.locks()::unlock);
    }
  }

  /// How often the entries that were drained since the last call had been changed.
  public long takeChanges() {
    long taken = changes;
    changes = 0;
    return taken;
  }

  /// True if the last drain ended in the middle of an entry: what it showed must be written
  /// together with what the next one shows.
  public boolean isInEntry() {
    return open != null;
  }

  /// The rows shown by [#drain] can be read from the store: tombstones that it knows are freed, and
  /// clean entries may leave memory again.
  public void stored(int slot) {
    long position = 0;
    while (position != DONE) {
      keyspace.locks().lockOrBorrow(slot);
      try {
        position = stored(keyspace.tables(slot), position);
      } finally {
        keyspace.locks().unlock(slot);
      }
    }
  }

  /// The store keeps the rows of a slot that were [#stored], whatever happens.
  public void flushed(int slot) {
    keyspace.locks().lockOrBorrow(slot);
    try {
      for (SlotTable table : keyspace.tables(slot)) {
        table.unflushed(false);
      }
    } finally {
      keyspace.locks().unlock(slot);
    }
  }

  /// The store keeps all versions up to there that it has, whatever happens.
  public void flushedUpTo(long sequence) {
    keyspace.flushedSequence(sequence);
  }

  private long stored(SlotTable[] tables, long position) {
    int i = (int) (position >>> POSITION_SHIFT);
    if (i >= tables.length) {
      return DONE;
    }
    if (tables[i].isBeingCheckpointed()) {
      tables[i].beingCheckpointed(false);
      tables[i].unflushed(true);
    }
    long next = freeCleanTombstones(tables[i], position & ORDER_MASK);
    return next == DONE ? (i + 1L) << POSITION_SHIFT : ((long) i << POSITION_SHIFT) | next;
  }

  /// Ends a loan: the string has been written, or will not be.
  public void giveBack(Loan loan) {
    keyspace.locks().lockOrBorrow(loan.slot());
    try {
      loan.end();
    } finally {
      keyspace.locks().unlock(loan.slot());
    }
  }

  /// Frees the tombstones of some cells; returns the hash order to go on at, or [#DONE]. Dropping
  /// moves cells and may shrink the table: what this walk misses so is freed by the next one. So
  /// are those of a borrowed slot, which its transaction may have looked up.
  private long freeCleanTombstones(SlotTable table, long fromOrder) {
    if (table.tombstones() == 0 || keyspace.locks().isBorrowed(table.slot())) {
      return DONE;
    }
    int first = table.bucketOfOrder(fromOrder);
    int last = table.stepEnd(first, CELLS_AT_ONCE);
    long next = last < table.capacity() ? table.orderOfBucket(last) : DONE;
    for (int cell = last - 1; cell >= first; cell--) {
      if (cell < table.cellCount() && table.isTombstone(cell) && !table.isDirty(cell)) {
        keyspace.drop(table, cell);
      }
    }
    return next;
  }

  /// The entry that was shown in part: its key and the key's hash order.
  private record OpenEntry(long order, Bytes key) {
    boolean isRecord(long record) {
      return key.equals(keyOf(record));
    }
  }

  private static Bytes keyOf(long record) {
    byte[] key = new byte[RecordDescriptor.keyLength(record)];
    Native.copyOut(RecordDescriptor.keyAddress(record), key, 0, key.length);
    return Bytes.of(key);
  }

  /// One table being drained.
  private final class Drain {
    private final SlotTable table;
    private final DirtySink sink;
    private final long lockBytes;
    private final boolean skipsKeys;
    private boolean mayWritePages;

    Drain(SlotTable table, DirtySink sink, long lockBytes) {
      this.table = table;
      this.sink = sink;
      this.lockBytes = lockBytes;
      // A start may not know its peer version yet, and element rows cannot hold half a staged
      // value.
      this.mayWritePages = !keyspace.hasOlderPeers() || table.space().id() == Space.STAGING_ID;
      this.skipsKeys = keyspace.transfers().hasPendingIn(table.slot());
    }

    /// Shows those of these keys that are its own and dirty, each as a whole.
    void transferred(List<PendingTransfers.Name> names) {
      mayWritePages = true; // only a group of peer version 3 has transfers
      try (KeyArena keys = new KeyArena()) {
        for (PendingTransfers.Name name : names) {
          long address = keys.copy(name.key().array());
          int length = name.key().length();
          int cell = table.find(address, length, KeyHash.of(address, length, keyspace.hashSeed()));
          if (name.space() == table.space().id()
              && cell != SlotTable.ABSENT
              && table.isDirty(cell)) {
            table.beingCheckpointed(true);
            show(table.record(cell));
            table.markClean(cell);
          }
        }
      }
      if (table.isBeingCheckpointed()) {
        sink.storedKeys(table.space().id(), table.slot(), table.storedCount(), SlotTable.UNKNOWN);
      }
    }

    /// Whether the walk is to show a cell: it leaves the keys of transfers to [#drainTransfers].
    private boolean isDue(int cell) {
      return table.isDirty(cell) && !(skipsKeys && isPending(keyOf(table.record(cell))));
    }

    private boolean isPending(Bytes key) {
      return keyspace
          .transfers()
          .isPending(new PendingTransfers.Name(table.space().id(), table.slot(), key));
    }

    /// Returns the hash order to go on at, or [#DONE].
    long run(long fromOrder) {
      table.beingCheckpointed(true);
      changes += table.takeChanges();
      boolean isFromStart = fromOrder == 0 && open == null && !skipsKeys;
      int cell = table.bucketOfOrder(fromOrder);
      if (open != null && !endOpenEntry(open)) {
        return fromOrder;
      }
      // Counted from here, so that the walk comes past an entry which is changed all the time.
      long enough = sink.bytes() + lockBytes;
      int stop = Math.min(cell + CELLS_AT_ONCE, table.cellCount());
      while (cell < stop && sink.bytes() < enough) {
        int count = ahead.gather(table, cell, stop);
        cell = stop;
        for (int i = 0; i < count; i++) {
          drainInOrder(ahead.cell(i), fromOrder);
          if (open != null) {
            return open.order; // what is before it has been shown
          }
          if (sink.bytes() >= enough || i == DirtyCells.MOST - 1) {
            cell = ahead.cell(i) + 1;
            break;
          }
        }
      }
      long next = cell < table.capacity() ? drainRun(cell, fromOrder) : drainRest(cell, fromOrder);
      if (open != null) {
        return open.order;
      }
      boolean isWhole = isFromStart && next == DONE && !keyspace.deferred().hasSlot(table.slot());
      sink.storedKeys(
          table.space().id(),
          table.slot(),
          table.storedCount(),
          isWhole ? table.lastSequence() : SlotTable.UNKNOWN);
      return next;
    }

    /// Shows an entry if it is dirty, or stops at one that is open then. Large collections are
    /// opened by their hash order, and none that the walk has passed: two that change in turn would
    /// hold it for ever.
    private void drainInOrder(int cell, long fromOrder) {
      if (!isDue(cell)) {
        return;
      }
      CollectionValue collection = collection(table.record(cell));
      if (collection == null || !isShownInParts(table.record(cell), collection)) {
        drainWhole(cell);
        return;
      }
      boolean goesOn = order(cell) >= fromOrder;
      while (goesOn && table.isDirty(cell)) {
        goesOn = drain(firstDirty(cell, fromOrder));
      }
    }

    /// Of a dirty cell and those behind it in its run, the dirty one that is next in hash order.
    private int firstDirty(int cell, long fromOrder) {
      int first = cell;
      for (int next = cell + 1; table.record(next) != 0; next++) {
        if (isDue(next) && order(next) >= fromOrder && order(next) < order(first)) {
          first = next;
        }
      }
      return first;
    }

    private long order(int cell) {
      return KeyHash.order(table.hashOf(table.record(cell)));
    }

    /// Goes on with the entry that was shown in part; returns whether it has been shown to its end.
    ///
    /// If its key has been part of a transfer meanwhile, its parts are dropped. That loses no
    /// change: a stream has been replaced, and former rows become pages in [#transferred].
    private boolean endOpenEntry(OpenEntry entry) {
      if (isPending(entry.key)) {
        open = null;
        sink.endParts(false);
        return true;
      }
      int cell = table.bucketOfOrder(entry.order);
      while (!table.isDirty(cell) || !entry.isRecord(table.record(cell))) {
        cell++;
        Invariant.check(
            cell < table.cellCount(), "an entry shown in part is gone", table.slot(), cell);
      }
      return drain(cell);
    }

    /// Drains what lies from `cell` on but belongs to buckets before it: the next step may find the
    /// table in another size.
    private long drainRun(int cell, long fromOrder) {
      long limit = table.orderOfBucket(cell);
      for (int next = cell; open == null && table.record(next) != 0; next++) {
        if (order(next) < limit) {
          drainInOrder(next, fromOrder);
        }
      }
      return limit;
    }

    private long drainRest(int cell, long fromOrder) {
      for (int next = cell; open == null && next < table.cellCount(); next++) {
        drainInOrder(next, fromOrder);
      }
      return DONE;
    }

    private void drainWhole(int cell) {
      if (table.isDirty(cell)) {
        show(table.record(cell));
        table.markClean(cell);
      }
    }

    /// Shows a dirty entry; returns false if only a part of it.
    private boolean drain(int cell) {
      long record = table.record(cell);
      CollectionValue collection = collection(record);
      if (collection != null
          && isShownInParts(record, collection)
          && !showPart(record, collection)) {
        open = new OpenEntry(order(cell), keyOf(record));
        return false;
      }
      open = null;
      sink.endParts(true);
      drainWhole(cell);
      return true;
    }

    /// A staged stream is not, because its transfer would drop the parts.
    private boolean isShownInParts(long record, CollectionValue collection) {
      return table.space().id() != Space.STAGING_ID
          && !collection.hasPageRows()
          && isLarge(record, collection);
    }

    private boolean isLarge(long record, CollectionValue collection) {
      return collection.changedRowCount() > 1 && mostBytes(record, collection) > lockBytes;
    }

    /// The changed rows take no more; each has the key in its name.
    private static long mostBytes(long record, CollectionValue collection) {
      long keyBytes = RecordDescriptor.keyLength(record);
      return collection.residentBytes() + collection.changedRowCount() * keyBytes;
    }

    /// Shows changed rows of a large collection, as many as may be copied at one time; returns
    /// whether the entry comes next: all were shown, or it has kept changing for too long.
    private boolean showPart(long record, CollectionValue collection) {
      long heapBytes = collection.heapBytes();
      if (open == null) {
        shownParts = 0;
        mostParts = 0;
      }
      mostParts = Math.max(mostParts, MOST_ROUNDS * (mostBytes(record, collection) / lockBytes));
      if (shownParts++ == mostParts) {
        return true;
      }
      boolean isAll =
          sink.part(place(record, keepsRows(record, collection)), collection, lockBytes);
      keyspace.addHeapBytes(collection.heapBytes() - heapBytes);
      RecordDescriptor.flag(record, RecordDescriptor.HAS_ROWS, true);
      RecordDescriptor.flag(record, RecordDescriptor.ROWS_CURRENT, true);
      return isAll;
    }

    private void show(long record) {
      RecordKind kind = RecordDescriptor.kind(record);
      if (kind == RecordKind.TOMBSTONE) {
        showTombstone(record);
        return;
      }
      CollectionValue collection = collection(record);
      if (collection == null) {
        showBytes(record, kind); // of a collection that is only in the store what its row had
      } else {
        showCollection(record, kind, collection);
      }
      table.stored(record);
      RecordDescriptor.flag(record, RecordDescriptor.HAS_ROWS, kind.isExpanded());
      RecordDescriptor.flag(record, RecordDescriptor.ROWS_CURRENT, kind.isExpanded());
    }

    private void showBytes(long record, RecordKind kind) {
      if (ColdString.is(record)) {
        showColdString(record, kind);
        return;
      }
      if (kind.isString()
          && (RecordDescriptor.valueLength(record) > lockBytes || ChunkedStrings.has(record))) {
        lend(record, kind);
        return;
      }
      sink.put(
          place(record, kind.isExpanded()),
          RecordDescriptor.version(record),
          kind,
          RecordDescriptor.expiresAtMs(record),
          new DirtySink.Content(
              RecordDescriptor.valueAddress(record), RecordDescriptor.valueLength(record), null));
    }

    /// Below peer version 3 a row cannot name older chunks, so it keeps their version. Only a
    /// replay leaves such a record. The next one may then repeat changes of expiry and ranges,
    /// which are idempotent.
    private void showColdString(long record, RecordKind kind) {
      long version = RecordDescriptor.version(record);
      long chunksVersion = ColdString.chunksVersion(record);
      sink.putChunked(
          place(record, false),
          version,
          EntryRow.ofChunks(
              keyspace.hasOlderPeers() ? chunksVersion : version,
              kind,
              RecordDescriptor.expiresAtMs(record),
              ColdString.length(record),
              chunksVersion));
    }

    private void lend(long record, RecordKind kind) {
      StringChunks chunks = table.chunkedStrings().of(record);
      Loan loan = chunks.lend(table.slot(), record, lockBytes, !keyspace.hasOlderPeers());
      sink.putLent(
          place(record, false),
          RecordDescriptor.version(record),
          kind,
          RecordDescriptor.expiresAtMs(record),
          loan);
    }

    private void showCollection(long record, RecordKind kind, CollectionValue collection) {
      long heapBytes = collection.heapBytes();
      DirtySink.Place place = place(record, keepsRows(record, collection));
      PagedForm form = collection.paged();
      if (collection.location() != null) {
        relocate(record, place, collection);
      }
      RowSnapshot pages =
          form != null && collection.hasPageRows() && isLarge(record, collection)
              ? form.pages().snapshotRows(table.nextRound())
              : null;
      sink.put(
          place,
          RecordDescriptor.version(record),
          kind,
          RecordDescriptor.expiresAtMs(record),
          new DirtySink.Content(
              RecordDescriptor.valueAddress(record), kind.expandedBytes(), collection));
      if (pages != null) {
        sink.putPages(place, pages);
      }
      keyspace.pageShare().note(table, collection);
      keyspace.addHeapBytes(collection.heapBytes() - heapBytes);
    }

    /// Has the rows of a collection copied to its key, if they are under another.
    private void relocate(long record, DirtySink.Place place, CollectionValue collection) {
      RowLocation from = Objects.requireNonNull(collection.location());
      if (!from.isAt(place.space(), keyOf(record))) {
        RowLocation to = new RowLocation(place.space(), place.slot(), keyOf(record));
        sink.copyRows(place, from, to, collection.rowNames());
        keyspace.transfers().relocate(collection, to);
      }
    }

    /// Rows may be there although the key was never stored: parts of a collection that was deleted
    /// before its last part.
    private void showTombstone(long record) {
      long version = RecordDescriptor.version(record);
      boolean isStored = RecordDescriptor.isFlagged(record, RecordDescriptor.STORED);
      if (isStored || RecordDescriptor.isFlagged(record, RecordDescriptor.HAS_ROWS)) {
        sink.delete(place(record, false), version);
        table.stored(record);
        RecordDescriptor.flag(record, RecordDescriptor.HAS_ROWS, false);
      } else {
        sink.forget(version);
      }
    }

    /// The collection of a dirty record, ready to show the rows that the store may get.
    private @Nullable CollectionValue collection(long record) {
      if (!RecordDescriptor.isExpanded(record)) {
        return null;
      }
      CollectionValue collection =
          table.expanded().get(Native.getInt(RecordDescriptor.valueAddress(record)));
      PagedForm form = collection.paged();
      if (form != null) {
        long heapBytes = collection.heapBytes();
        // Element rows have no place for a watermark, which proves peer version 4.
        boolean hasWatermark =
            collection instanceof HashValue hash && hash.watermarkMs() != HashValue.NEVER;
        form.prepareRows(mayWritePages || hasWatermark, table.nextRound());
        keyspace.addHeapBytes(collection.heapBytes() - heapBytes);
      }
      return collection;
    }

    private static boolean keepsRows(long record, CollectionValue collection) {
      return RecordDescriptor.isFlagged(record, RecordDescriptor.ROWS_CURRENT)
          && collection.hasStoredRows();
    }

    private DirtySink.Place place(long record, boolean keepsRows) {
      boolean hasRows = RecordDescriptor.isFlagged(record, RecordDescriptor.HAS_ROWS);
      return new DirtySink.Place(
          table.space().id(),
          table.slot(),
          KeyHash.order(table.hashOf(record)),
          RecordDescriptor.keyAddress(record),
          RecordDescriptor.keyLength(record),
          RecordDescriptor.listedMs(record),
          RecordDescriptor.dueMs(record),
          hasRows && !keepsRows);
    }
  }
}
