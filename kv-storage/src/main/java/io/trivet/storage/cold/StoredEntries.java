package io.trivet.storage.cold;

import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.page.RowSource;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.RemoteReads;
import io.trivet.storage.store.RemoteRowException;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.store.StoredRows;
import io.trivet.storage.store.TierException;
import io.trivet.storage.table.ColdRow;
import io.trivet.storage.table.ColdString;
import io.trivet.storage.table.LoadedString;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.CorruptValueException;
import io.trivet.storage.value.Encoding;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.RowsDecoder;
import io.trivet.storage.value.ValueType;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Entries as the store has them.
///
/// Total: whatever the rows are, a read gives an entry, or null if there is certainly none, or
/// throws a [StoreException] (I35). Threads: any.
final class StoredEntries {
  /// A larger collection is not read only to find that it is too large to keep.
  private static final int MAX_KEPT_ELEMENTS = 1 << 15;

  private final CheckpointStore store;

  /// The view for keys whose values nobody has asked for.
  private final CheckpointStore lookups;

  private final Residence residence;
  private final ReadRoom room;
  private final StoredBlocks blocks;

  StoredEntries(CheckpointStore store, Residence residence, ReadRoom room) {
    this(store, store.with(RemoteReads.REFUSE), residence, room);
  }

  StoredEntries(
      CheckpointStore store, CheckpointStore lookups, Residence residence, ReadRoom room) {
    this.lookups = lookups;
    this.store = store;
    this.residence = residence;
    this.room = room;
    this.blocks = new StoredBlocks(store, residence.blocks(), room);
  }

  /// Brings keys into memory, or the knowledge that there are none.
  void load(List<ColdKey> keys, long nowMs) throws StoreException {
    load(keys, nowMs, (_, _) -> false);
  }

  /// @param maySkip is asked about each key whose remote value cannot be read
  void load(List<ColdKey> keys, long nowMs, BiPredicate<ColdKey, TierException> maySkip)
      throws StoreException {
    long unseenBytes = 0;
    for (ColdKey key : keys) {
      if (unseenBytes >= ReadRoom.Part.BYTES_AT_ONCE) {
        unseenBytes = 0;
        room.goOn();
      }
      try {
        unseenBytes += key.blocks().isEmpty() ? loadEntry(key, nowMs) : loadBlocks(key);
      } catch (TierException e) {
        if (!maySkip.test(key, e)) {
          throw e;
        }
      }
    }
  }

  /// Reads what memory still lacks; returns about how many bytes that were. The longer a key has
  /// waited, the likelier some entry has left memory that it cannot be told from: it is named anew.
  ///
  /// Each by itself: RocksDB's MultiGet is no cheaper, and does not tell a row that is absent from
  /// one that it cannot read.
  long loadEntry(ColdKey missed, long nowMs) throws StoreException {
    ColdKey key = namedAnew(missed);
    if (!residence.lacks(key)) {
      return 0;
    }
    byte[] row = rowOf(key);
    byte[] value;
    try {
      value = (key.withValue() ? store : lookups).get(row);
    } catch (RemoteRowException remote) {
      if (key.withValue()) {
        throw remote;
      }
      residence.install(
          key,
          coldString(
              read(key, remote.start()), ColdRow.encode(remote.length() - EntryRow.HEADER_BYTES)),
          nowMs);
      return remote.start().length;
    }
    EntryRow entry = value == null ? null : EntryRow.read(value);
    if (entry != null && (entry.isInPieces() || entry.kind().isExpanded())) {
      // A key that has been in memory meanwhile may be in the middle of a spilled batch.
      if ((missed.isGuess() && entry.isInPieces()) || !residence.lacks(key)) {
        return 0;
      }
    }
    return install(key, row, value, nowMs);
  }

  /// Keeps a key's value on the local disk, unless its chunks or pages exceed `maxBytes`.
  void keepLocal(ColdKey key, long maxBytes) throws StoreException {
    byte[] row = rowOf(key);
    byte[] start = store.with(RemoteReads.STUB).get(row);
    if (start == null) {
      return;
    }
    store.keepLocal(row);
    EntryRow entry = read(key, start);
    if (entry.isInPieces() && entry.stringLength() <= maxBytes) {
      keepRows(
          new StoreKey()
              .pieces(key.space(), key.slot(), key.key().array(), entry.chunksVersion())
              .copy(),
          maxBytes);
    } else if (entry.kind().isExpanded() && entry.elements() <= MAX_KEPT_ELEMENTS) {
      keepRows(new StoreKey().rows(key.space(), key.slot(), key.key().array()).copy(), maxBytes);
    }
  }

  private void keepRows(byte[] prefix, long maxBytes) throws StoreException {
    List<byte[]> names = new ArrayList<>();
    long bytes = 0;
    try (StoreCursor cursor = store.cursor(prefix, StoreKey.behind(prefix))) {
      while (cursor.next()) {
        names.add(cursor.key());
        bytes += (long) names.getLast().length + cursor.valueLength();
        if (bytes > maxBytes) {
          return;
        }
      }
    }
    for (byte[] name : names) {
      store.keepLocal(name);
    }
  }

  /// See [CheckpointStore#hasPacks].
  boolean hasPacks() {
    return store.hasPacks();
  }

  private long loadBlocks(ColdKey key) throws StoreException {
    try {
      return blocks.load(key);
    } catch (CorruptValueException e) {
      throw damaged(key, String.valueOf(e.getMessage()), e);
    }
  }

  /// Rows that somebody else has read and changed meanwhile may look damaged while they are
  /// written, and so may those of a flushed database while they are dropped.
  private long install(ColdKey key, byte[] row, byte @Nullable [] value, long nowMs)
      throws StoreException {
    room.beginKey();
    try (ReadRoom.Part part = new ReadRoom.Part(room)) {
      ColdEntry entry = decode(key, row, value, part);
      try (LoadedString _ = entry == null ? null : entry.string()) {
        boolean mayBeRenamed =
            entry != null
                && value != null
                && part.bytes() > 0
                && entry.version() == read(key, value).version();
        ColdKey name = entry != null && mayBeRenamed ? afterLongRead(key, row, entry) : key;
        residence.install(name, entry, nowMs);
      }
      return part.bytes() + (value == null ? 0 : value.length);
    } catch (CorruptStoreException e) {
      if (residence.lacks(key) && Arrays.equals(value, store.get(row))) {
        throw e;
      }
      return 0;
    }
  }

  /// The name under which an entry in many rows comes into memory. Whatever left memory while they
  /// were read, they are not old as long as the store has the version that it had before.
  private ColdKey afterLongRead(ColdKey key, byte[] row, ColdEntry entry) throws StoreException {
    ColdKey anew = namedAnew(key);
    if (anew.equals(key)) {
      return key;
    }
    byte[] value = store.get(row);
    EntryRow now = value == null ? null : read(key, value);
    return now != null
            && now.version() == entry.version()
            && now.expiresAtMs() == entry.expiresAtMs()
        ? anew
        : key;
  }

  private ColdKey namedAnew(ColdKey key) {
    return residence
        .coldKey(key.space(), key.slot(), key.key(), key.withValue())
        .withRange(key.range())
        .withMaxRowBytes(key.maxRowBytes());
  }

  private byte[] rowOf(ColdKey key) {
    long order = residence.order(key.key());
    return new StoreKey().entry(key.space(), key.slot(), order, key.key().array()).copy();
  }

  private @Nullable ColdEntry decode(
      ColdKey key, byte[] row, byte @Nullable [] value, ReadRoom.Part part) throws StoreException {
    if (value == null) {
      return null;
    }
    EntryRow entry = read(key, value);
    if (entry.isInPieces() && !needsWholeString(key) && key.range() == null) {
      return coldString(entry, ColdString.encode(entry.stringLength(), entry.chunksVersion()));
    }
    if (entry.kind().isExpanded() && !key.withValue()) {
      return entry(entry);
    }
    if (isLeftInRow(key, entry)) {
      return coldString(entry, ColdRow.encode(entry.stringLength()));
    }
    if (entry.isInPages()) {
      return inPages(key, entry, part);
    }
    return entry.isInPieces() || entry.kind().isExpanded()
        ? inRows(key, row, part)
        : inOneRow(key, entry);
  }

  /// The record of a hash with field expiry needs the earliest of those times.
  private static boolean isLeftInRow(ColdKey key, EntryRow entry) {
    return !needsWholeString(key)
        && !entry.isInPieces()
        && !entry.kind().hasFieldTimes()
        && entry.stringLength() > key.maxRowBytes();
  }

  /// Libraries are only looked up for their content.
  private static boolean needsWholeString(ColdKey key) {
    return key.withValue() || key.space() == Space.LIBRARIES_ID;
  }

  private static ColdEntry coldString(EntryRow entry, Bytes encoded) {
    return new ColdEntry(
        entry.version(), entry.kind(), entry.expiresAtMs(), encoded, null, null, true);
  }

  /// The entry without a collection that lies in rows of its own.
  private static ColdEntry entry(EntryRow entry) {
    return new ColdEntry(entry.version(), entry.kind(), entry.expiresAtMs(), entry.content(), null);
  }

  /// Reads the top of a collection's pages. They are those of the entry unless the key has been in
  /// memory meanwhile, and then the result is not installed.
  private ColdEntry inPages(ColdKey key, EntryRow entry, ReadRoom.Part part) throws StoreException {
    StoredRows stored = new StoredRows(store, key.space(), key.slot(), key.key());
    RowSource<StoreException> rows =
        name -> {
          byte[] value = stored.read(name);
          part.add(value == null ? 0 : value.length);
          return value;
        };
    try {
      ValueType type = Objects.requireNonNull(entry.kind().type());
      return entry(key, entry, PagedForm.read(type, entry.kind().hasFieldTimes(), rows));
    } catch (CorruptValueException e) {
      throw damaged(key, String.valueOf(e.getMessage()), e);
    }
  }

  private ColdEntry entry(ColdKey key, EntryRow entry, CollectionValue collection)
      throws CorruptStoreException {
    if (collection.size() != entry.elements()) {
      throw damaged(
          key, collection.size() + " elements in rows instead of " + entry.elements(), null);
    }
    return new ColdEntry(
        entry.version(), entry.kind(), entry.expiresAtMs(), entry.content(), collection);
  }

  /// Reads the entry once more, with its rows, from one state of the store.
  private @Nullable ColdEntry inRows(ColdKey key, byte[] row, ReadRoom.Part part)
      throws StoreException {
    try (StoreCursor cursor = store.cursor(row, new byte[] {StoreKey.PIECE + 1})) {
      if (!cursor.next() || !Arrays.equals(cursor.key(), row)) {
        return null;
      }
      EntryRow entry = read(key, cursor.value());
      ColdKey.Range range = key.range();
      if (entry.isInPieces() && range != null) {
        part.addString(range.to() - range.from());
        return coldString(entry, range(key, entry, range, cursor));
      }
      if (entry.isInPieces()) {
        part.addString(entry.stringLength());
        return string(key, entry, cursor);
      }
      ValueType type = entry.kind().type();
      if (!entry.kind().isExpanded() || type == null) {
        return inOneRow(key, entry);
      }
      if (entry.isInPages()) {
        return inPages(key, entry, part);
      }
      RowsDecoder decoder = new RowsDecoder(type, entry.kind().hasFieldTimes());
      return entry(key, entry, rows(key, decoder, cursor, part));
    }
  }

  /// Reads the chunks that cover a range. All but the last have the length of the string's first.
  private Bytes range(ColdKey key, EntryRow entry, ColdKey.Range range, StoreCursor cursor)
      throws StoreException {
    int length = entry.stringLength();
    byte[] prefix =
        new StoreKey()
            .pieces(key.space(), key.slot(), key.key().array(), entry.chunksVersion())
            .copy();
    int chunkBytes = chunk(key, prefix, 0, cursor).length;
    int from = range.from() - range.from() % chunkBytes;
    ByteArrayOutputStream chunks = new ByteArrayOutputStream();
    for (int at = from; at < Math.min(range.to(), length); at += chunkBytes) {
      byte[] chunk = chunk(key, prefix, at, cursor);
      if (chunk.length != Math.min(chunkBytes, length - at)) {
        throw damaged(key, "a chunk of " + chunk.length + " bytes at offset " + at, null);
      }
      chunks.writeBytes(chunk);
    }
    return ColdString.encode(length, entry.chunksVersion(), from, chunks.toByteArray());
  }

  private byte[] chunk(ColdKey key, byte[] prefix, int offset, StoreCursor cursor)
      throws StoreException {
    byte[] row = new StoreKey().piece(prefix, offset).copy();
    byte[] chunk = cursor.seek(row) && Arrays.equals(cursor.key(), row) ? cursor.value() : null;
    if (chunk == null || chunk.length == 0) {
      throw damaged(key, "no chunk at offset " + offset, null);
    }
    return chunk;
  }

  /// Reads a string in pieces, one at a time.
  private ColdEntry string(ColdKey key, EntryRow entry, StoreCursor cursor) throws StoreException {
    long version = entry.chunksVersion();
    byte[] prefix =
        new StoreKey().pieces(key.space(), key.slot(), key.key().array(), version).copy();
    LoadedString string = newString(key, entry);
    boolean isDone = false;
    try {
      boolean isRow = cursor.seek(prefix);
      while (isRow && startsWith(cursor.key(), prefix)) {
        if (!string.putChunk(version, cursor.value())) {
          throw damaged(key, "chunks of more than " + entry.stringLength() + " bytes", null);
        }
        isRow = !string.isWhole() && cursor.next(); // a step reads the blob of the next key
      }
      if (!string.isWhole()) {
        throw damaged(key, "chunks of less than " + entry.stringLength() + " bytes", null);
      }
      isDone = true;
      return ColdEntry.of(entry.version(), entry.kind(), entry.expiresAtMs(), string);
    } finally {
      if (!isDone) {
        string.close();
      }
    }
  }

  private static LoadedString newString(ColdKey key, EntryRow entry) {
    return new LoadedString(
        key.key(), entry.version(), entry.kind(), entry.expiresAtMs(), entry.stringLength());
  }

  private static boolean startsWith(byte[] row, byte[] prefix) {
    return row.length >= prefix.length
        && Arrays.equals(row, 0, prefix.length, prefix, 0, prefix.length);
  }

  private CollectionValue rows(
      ColdKey key, RowsDecoder decoder, StoreCursor cursor, ReadRoom.Part part)
      throws StoreException {
    byte[] prefix = new StoreKey().rows(key.space(), key.slot(), key.key().array()).copy();
    try {
      boolean isRow = cursor.seek(prefix);
      while (isRow && startsWith(cursor.key(), prefix)) {
        if (decoder.isStream() && cursor.isRemote()) { // its blocks are read when they are needed
          isRow = cursor.next(prefix, RowsDecoder.afterStreamBlocks());
          continue;
        }
        byte[] row = cursor.key();
        byte[] value = cursor.value();
        part.add((long) row.length - prefix.length + value.length);
        decoder.add(Arrays.copyOfRange(row, prefix.length, row.length), value);
        isRow = cursor.next(prefix, decoder.skipsTo());
      }
      return decoder.build();
    } catch (CorruptValueException e) {
      throw damaged(key, String.valueOf(e.getMessage()), e);
    }
  }

  private ColdEntry inOneRow(ColdKey key, EntryRow entry) throws CorruptStoreException {
    ValueType type = entry.kind().type();
    if (type == ValueType.STRING) {
      LoadedString string = newString(key, entry);
      byte[] row = entry.row().array();
      string.put(row, EntryRow.HEADER_BYTES, row.length);
      return ColdEntry.of(entry.version(), entry.kind(), entry.expiresAtMs(), string);
    }
    Encoding encoding = entry.kind().encoding();
    if (type != null && encoding != null) {
      try {
        CollectionValue.ofPacked(type, encoding, entry.content().array()).verify();
      } catch (CorruptValueException e) {
        throw damaged(key, String.valueOf(e.getMessage()), e);
      }
    }
    return entry(entry);
  }

  private EntryRow read(ColdKey key, byte[] value) throws CorruptStoreException {
    EntryRow entry = EntryRow.read(value);
    if (entry == null) {
      throw damaged(key, "an entry row of " + value.length + " bytes that is invalid", null);
    }
    return entry;
  }

  /// Names the key by place and hash: clients' keys are not for logs.
  private CorruptStoreException damaged(ColdKey key, String what, @Nullable Throwable cause) {
    String where =
        "%s, space %d, slot %d, key of %d bytes with hash %08x"
            .formatted(
                store.describe(),
                key.space(),
                key.slot(),
                key.key().length(),
                residence.order(key.key()));
    return new CorruptStoreException(where, what, cause);
  }
}
