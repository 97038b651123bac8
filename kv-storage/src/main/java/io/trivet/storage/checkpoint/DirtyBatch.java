package io.trivet.storage.checkpoint;

import io.trivet.storage.key.RecordKind;
import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.memory.Native;
import io.trivet.storage.page.RowSink;
import io.trivet.storage.page.RowSnapshot;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.SlotCount;
import io.trivet.storage.store.SpilledBatch;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.table.Loan;
import io.trivet.storage.table.Space;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.RowLocation;
import io.trivet.storage.value.StreamValue;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Turns dirty entries into the rows of a batch, and notes the version that must be committed
/// before the batch may be written (I9).
///
/// All rows of an entry and the count of its slot are in one batch, of which the first rows may be
/// [SpilledBatch] already. Only [#shadowPages] are written ahead of it.
///
/// Threads: the checkpoint's; its methods as a sink run under a slot lock.
final class DirtyBatch implements DirtySink {
  /// A stream with more changed rows is copied without its slot's lock.
  private static final int FEW_ROWS = 4;

  private final StoreBatch rows = new StoreBatch();

  /// Kept apart until [#end]: RocksDB takes a row several times faster right behind the last one.
  private final StoreBatch counts = new StoreBatch();

  private final StoreBatch expiries = new StoreBatch();
  private final LargeStrings strings = new LargeStrings();
  private final RowCopies copies = new RowCopies();
  private final EntryParts parts;
  private final Set<Integer> slots = new LinkedHashSet<>();
  private final Queue<Pages> pages = new ArrayDeque<>();
  private final StoreBatch shadowPages = new StoreBatch();

  /// Writes of the rows of large streams. They share the blocks, which may take half of the heap.
  private final Queue<Runnable> streamRows = new ArrayDeque<>();

  /// The hash orders of the expanded collections in this batch.
  private final Set<Long> collections = new HashSet<>();

  private final StoreKey key = new StoreKey();
  private boolean isLastCollectionStored;
  private long pageBytes;
  private long version;
  private long entries;
  private long deletions;
  private boolean isExtended;
  private boolean needsFormat4;

  /// Changed pages, and the name of their collection's rows.
  ///
  /// @param isShadow whether the store has the tree that these pages change. Else the batch has it,
  ///   or deletes these rows, or a crash would leave them without an entry.
  private record Pages(RowSnapshot snapshot, StoreKey name, int prefixLength, boolean isShadow) {
    RowSink sinkTo(StoreBatch target) {
      return (row, value) -> putRow(target, name.row(prefixLength, row), value);
    }
  }

  /// @param spilled has the first rows of the batch
  DirtyBatch(SpilledBatch spilled) {
    this.parts = new EntryParts(spilled);
  }

  StoreBatch rows() {
    return rows;
  }

  /// Nothing more is taken: [#rows] has all from now on.
  void end() {
    rows.take(expiries);
    rows.take(counts);
  }

  /// The rows that must be copied before all others.
  RowCopies copies() {
    return copies;
  }

  /// The rows of an unfinished entry, which are not among the rows yet.
  EntryParts parts() {
    return parts;
  }

  /// The slots of all tables that were drained into it.
  Set<Integer> slots() {
    return slots;
  }

  /// The chunks of large strings, which are not among the rows yet.
  LargeStrings strings() {
    return strings;
  }

  @Override
  public long bytes() {
    return parts.bytes()
        + rows.size()
        + expiries.size()
        + counts.size()
        + strings.bytes()
        + pageBytes;
  }

  /// The highest version of what was taken.
  long version() {
    return version;
  }

  /// How many entries were taken.
  long entries() {
    return entries;
  }

  /// How many of those delete a stored key.
  long deletions() {
    return deletions;
  }

  /// Whether it changes a large collection.
  boolean hasCollectionRows() {
    return !collections.isEmpty();
  }

  /// The [CheckpointManifest#rowVersion] that its rows need.
  int rowVersion() {
    return needsFormat4
        ? CheckpointManifest.WITH_STAGING
        : isExtended ? CheckpointManifest.EXTENDED : 0;
  }

  void clear() {
    rows.clear();
    expiries.clear();
    counts.clear();
    collections.clear();
    copies.clear();
    parts.drop();
    slots.clear();
    version = 0;
    entries = 0;
    deletions = 0;
    isExtended = false;
    needsFormat4 = false;
  }

  @Override
  public void put(
      Place place, long entryVersion, RecordKind kind, long expiresAtMs, Content content) {
    note(entryVersion);
    if (place.hasRows()) {
      deleteRows(rows, place);
    }
    key.entry(place.space(), place.slot(), place.order(), place.keyAddress(), place.keyLength());
    CollectionValue collection = content.collection();
    isExtended |= kind.needsPeerVersion3() || (collection != null && collection.hasPageRows());
    isExtended |= place.space() == Space.RECORDS_ID;
    needsFormat4 |=
        place.space() == Space.STAGING_ID
            || (place.space() == Space.RECORDS_ID
                && place.slot() == TransactionRecords.PROGRESS_SLOT);
    needsFormat4 |= collection instanceof HashValue hash && hash.watermarkMs() != HashValue.NEVER;
    int at = rows.put(key.array(), key.length(), EntryRow.HEADER_BYTES + content.length());
    EntryRow.writeHeader(rows.array(), at, entryVersion, kind, expiresAtMs);
    Native.copyOut(content.address(), rows.array(), at + EntryRow.HEADER_BYTES, content.length());
    if (collection != null) {
      isLastCollectionStored =
          collections.add(place.order()) && collection.hasStoredRows() && !place.hasRows();
      EntryRow.writeElements(rows.array(), at, collection);
      if (collection instanceof StreamValue && collection.changedRowCount() > FEW_ROWS) {
        deferRows(place, collection);
      } else {
        putRows(rows, place, collection, Long.MAX_VALUE);
      }
    }
    list(place);
  }

  private void deferRows(Place place, CollectionValue stream) {
    StoreKey name =
        new StoreKey().rows(place.space(), place.slot(), place.keyAddress(), place.keyLength());
    int prefixLength = name.length();
    stream.takeChangedRows(
        Long.MAX_VALUE,
        (row, value) -> {
          streamRows.add(() -> putRow(rows, name.row(prefixLength, row), value));
          pageBytes += (long) prefixLength + row.length + (value == null ? 0 : value.length);
        });
  }

  @Override
  public void copyRows(Place place, RowLocation from, RowLocation to, Stream<byte[]> names) {
    copies.add(from, to, names);
    collections.add(place.order()); // no shadow pages: the batch replaces all rows of the key
  }

  @Override
  public void putLent(
      Place place, long entryVersion, RecordKind kind, long expiresAtMs, Loan value) {
    if (place.hasRows()) {
      deleteRows(rows, place);
    }
    isExtended |= place.space() == Space.RECORDS_ID;
    needsFormat4 |= place.space() == Space.STAGING_ID;
    long chunksVersion = value.chunksVersion();
    boolean isWhole = chunksVersion == entryVersion;
    key.pieces(place.space(), place.slot(), place.keyAddress(), place.keyLength(), chunksVersion);
    strings.add(key.copy(), value, isWhole);
    putChunked(
        place,
        entryVersion,
        EntryRow.ofChunks(entryVersion, kind, expiresAtMs, value.length(), chunksVersion));
  }

  @Override
  public void putChunked(Place place, long entryVersion, EntryRow entry) {
    note(entryVersion);
    isExtended |= entry.chunksVersion() != entry.version();
    key.entry(place.space(), place.slot(), place.order(), place.keyAddress(), place.keyLength());
    putRow(rows, key, entry.row().array());
    list(place);
  }

  @Override
  public void putPages(Place place, RowSnapshot snapshot) {
    StoreKey name =
        new StoreKey().rows(place.space(), place.slot(), place.keyAddress(), place.keyLength());
    pages.add(new Pages(snapshot, name, name.length(), isLastCollectionStored));
    pageBytes += snapshot.bytes();
  }

  /// About so many bytes of the pages that no stored row refers to yet; empty if none is left. They
  /// must be written before the next call, and before [#rows].
  StoreBatch shadowPages(long bytes) {
    shadowPages.clear();
    for (Pages each : pages) {
      RowSink sink = each.sinkTo(shadowPages);
      boolean hasMore = each.isShadow;
      while (hasMore && (shadowPages.isEmpty() || shadowPages.size() < bytes)) {
        hasMore = each.snapshot.nextPage(sink);
      }
    }
    return shadowPages;
  }

  /// Adds the rest of large collections to the rows until those have so many bytes; returns whether
  /// none is left.
  boolean addPages(long bytes) {
    while (!pages.isEmpty() && rows.size() < bytes) {
      Pages next = pages.element();
      if (!next.snapshot.next(next.sinkTo(rows))) {
        pages.remove();
      }
    }
    while (!streamRows.isEmpty() && rows.size() < bytes) {
      streamRows.remove().run();
    }
    return pages.isEmpty() && streamRows.isEmpty();
  }

  /// Ends [#addPages], and frees what a failure has left.
  void endPages() {
    pages.forEach(each -> each.snapshot.close());
    pages.clear();
    streamRows.clear();
    pageBytes = 0;
  }

  @Override
  public boolean part(Place place, CollectionValue collection, long bytes) {
    if (place.hasRows()) {
      deleteRows(parts.rows(), place);
    }
    return putRows(parts.rows(), place, collection, bytes);
  }

  @Override
  public void endParts(boolean isEntryNext) {
    if (isEntryNext) {
      parts.moveTo(rows);
    } else {
      parts.drop();
    }
  }

  @Override
  public void delete(Place place, long entryVersion) {
    note(entryVersion);
    deletions++;
    if (place.hasRows()) {
      deleteRows(rows, place);
    }
    key.entry(place.space(), place.slot(), place.order(), place.keyAddress(), place.keyLength());
    rows.delete(key.array(), key.length());
    list(place);
  }

  @Override
  public void forget(long entryVersion) {
    note(entryVersion);
  }

  @Override
  public void storedKeys(int space, int slot, StoredKeys keys, long sequence) {
    version = Math.max(version, sequence);
    slots.add(slot);
    key.count(space, slot);
    if (keys.all() == 0) {
      counts.delete(key.array(), key.length());
    } else {
      int at = counts.put(key.array(), key.length(), SlotCount.BYTES);
      SlotCount.write(counts.array(), at, keys, sequence);
    }
  }

  private void note(long entryVersion) {
    version = Math.max(version, entryVersion);
    entries++;
  }

  /// Moves the key on the list of expiries, in the same batch as its entry: so the list has each
  /// expiring entry at its time, whatever becomes of the process.
  private void list(Place place) {
    if (place.listedMs() == place.dueMs()) {
      return;
    }
    if (place.listedMs() != 0) {
      expiry(place, place.listedMs());
      expiries.delete(key.array(), key.length());
    }
    if (place.dueMs() != 0) {
      expiry(place, place.dueMs());
      expiries.put(key.array(), key.length(), 0);
    }
  }

  private void expiry(Place place, long atMs) {
    key.expiry(atMs, place.space(), place.slot(), place.keyAddress(), place.keyLength());
  }

  private void deleteRows(StoreBatch target, Place place) {
    byte[] prefix =
        key.rows(place.space(), place.slot(), place.keyAddress(), place.keyLength()).copy();
    target.deleteRange(prefix, StoreKey.behind(prefix));
  }

  private boolean putRows(StoreBatch target, Place place, CollectionValue collection, long bytes) {
    key.rows(place.space(), place.slot(), place.keyAddress(), place.keyLength());
    int prefixLength = key.length();
    long withoutKeys = Math.max(1, bytes / (1 + prefixLength / RowSink.ROW_BYTES));
    return collection.takeChangedRows(
        withoutKeys, (name, value) -> putRow(target, key.row(prefixLength, name), value));
  }

  private static void putRow(StoreBatch rows, StoreKey name, byte @Nullable [] value) {
    if (value == null) {
      rows.delete(name.array(), name.length());
    } else {
      int at = rows.put(name.array(), name.length(), value.length);
      System.arraycopy(value, 0, rows.array(), at, value.length);
    }
  }
}
