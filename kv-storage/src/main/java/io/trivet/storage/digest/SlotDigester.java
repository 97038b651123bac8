package io.trivet.storage.digest;

import io.trivet.storage.digest.DigestSource.Paged;
import io.trivet.storage.digest.DigestSource.Rest;
import io.trivet.storage.effect.DigestRange;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.PinnedRows;
import io.trivet.storage.page.RowSource;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.CursorRows;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionSnapshot;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.CorruptValueException;
import io.trivet.storage.value.RowsDecoder;
import io.trivet.storage.value.StateDigest;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Takes digests of ranges of keys, those that are in the store only included.
///
/// A range is read in two steps. [#begin], under the slot's lock, adds what memory has and opens a
/// cursor, which keeps the store as it is at that moment; [Begun#finish] reads the rest from there
/// without a lock. Together they show the range as it was at the moment of the first step.
///
/// Memory in use is that of the keys of a range, and of a part of one collection.
///
/// Threads: one.
final class SlotDigester implements AutoCloseable {

  private final DigestSource source;
  private final CheckpointStore store;

  SlotDigester(Keyspace keyspace, CheckpointStore store) {
    this.source = new DigestSource(keyspace);
    this.store = store;
  }

  /// The next range of a slot, whose lock is held.
  DigestRange range(int slot, long fromOrder) {
    return source.range(slot, fromOrder);
  }

  /// Begins the digest of a range, under the lock of its slot.
  ///
  /// @throws StoreException if a value in memory is damaged, or the store cannot be read
  Begun begin(DigestRange range) throws StoreException {
    StateDigest digest = new StateDigest();
    List<Rest> rests = List.of();
    try {
      rests = source.add(range, digest);
      StoreCursor cursor =
          rests.isEmpty()
              ? null
              : store.cursor(new byte[] {StoreKey.ENTRY}, new byte[] {StoreKey.PIECE + 1});
      return new Begun(range, digest, rests, cursor);
    } catch (StoreException e) {
      rests.forEach(Rest::close);
      throw e;
    } catch (CorruptValueException e) {
      throw damaged(range, e);
    }
  }

  @Override
  public void close() {
    source.close();
  }

  private CorruptStoreException damaged(DigestRange range, @Nullable Throwable cause) {
    String what = cause == null ? "an invalid entry row" : String.valueOf(cause.getMessage());
    return new CorruptStoreException(
        "%s, slot %d".formatted(store.describe(), range.slot()), what, cause);
  }

  /// A value of the range whose rows are still to be read.
  ///
  /// @param paged the value, if it is in memory at least in part
  private record InRows(
      int database, Bytes key, Bytes rowPrefix, EntryRow entry, @Nullable Paged paged) {
    InRows(Rest rest, int slot, Bytes key, EntryRow entry, @Nullable Paged paged) {
      this(
          rest.database(),
          key,
          paged == null ? rowPrefix(rest.space(), slot, key, entry) : paged.address().prefix(),
          entry,
          paged);
    }

    private static Bytes rowPrefix(int space, int slot, Bytes key, EntryRow entry) {
      StoreKey prefix = new StoreKey();
      return Bytes.of(
          entry.isInPieces()
              ? prefix.pieces(space, slot, key.array(), entry.chunksVersion()).copy()
              : prefix.rows(space, slot, key.array()).copy());
    }
  }

  /// The paged collection that is being read.
  private record Walk(CollectionSnapshot parts, StateDigest.CollectionHash hash) {}

  /// A digest that waits for the store's part.
  final class Begun implements AutoCloseable {
    private final DigestRange range;
    private final StateDigest digest;
    private final List<Rest> rests;
    private final @Nullable StoreCursor cursor;
    private final List<InRows> inRows = new ArrayList<>();
    private boolean hasEntries;
    private int valuesDone;
    private @Nullable Walk walk;

    Begun(DigestRange range, StateDigest digest, List<Rest> rests, @Nullable StoreCursor cursor) {
      this.range = range;
      this.digest = digest;
      this.rests = rests;
      this.cursor = cursor;
    }

    /// Reads what is left; the slot's lock need not be held.
    ///
    /// @throws StoreException if something cannot be read, or is damaged
    StateDigest finish() throws StoreException {
      return Objects.requireNonNull(finish(() -> true));
    }

    /// The same, but asks `goesOn` between the parts of a large collection, and returns null if
    /// that says no. Another call, on any thread, continues there.
    @Nullable StateDigest finish(BooleanSupplier goesOn) throws StoreException {
      StoreCursor rows = cursor;
      if (rows == null) {
        return digest;
      }
      try {
        if (!hasEntries) {
          addEntries(rows);
        }
        for (; valuesDone < inRows.size(); valuesDone++) {
          InRows each = inRows.get(valuesDone);
          if (each.entry.isInPieces()) {
            addString(each, rows);
          } else if (each.paged == null && !each.entry.isInPages()) {
            addExpanded(each, rows);
          } else if (!addPaged(each, rows, goesOn)) {
            return null;
          }
        }
        return digest;
      } catch (CorruptValueException e) {
        throw damaged(range, e);
      }
    }

    @Override
    public void close() {
      rests.forEach(Rest::close);
      if (walk != null) {
        walk.parts.close();
      }
      if (cursor != null) {
        cursor.close();
      }
    }

    private void addEntries(StoreCursor rows) throws StoreException {
      for (Rest rest : rests) {
        Set<Bytes> known = rest.known();
        if (known != null) {
          addEntries(rest, known, rows);
        }
        for (Bytes row : rest.coldRows()) {
          if (!rows.seek(row.array()) || !Arrays.equals(rows.key(), row.array())) {
            throw damaged(range, null);
          }
          addEntry(rest, Set.of(), row.array(), rows.value());
        }
        for (DigestSource.ColdValue each : rest.values()) {
          inRows.add(new InRows(rest, range.slot(), each.key(), each.entry(), each.paged()));
        }
      }
      inRows.sort(
          (one, other) -> Arrays.compareUnsigned(one.rowPrefix.array(), other.rowPrefix.array()));
      hasEntries = true;
    }

    private void addEntries(Rest rest, Set<Bytes> known, StoreCursor rows) throws StoreException {
      boolean isOwnOrder = source.isOrderedBy(range.hashSeed());
      byte[] from = entriesFrom(rest, isOwnOrder ? range.fromOrder() : 0);
      byte[] to = entriesFrom(rest, isOwnOrder ? range.toOrder() : DigestRange.ORDER_END);
      boolean isRow = rows.seek(from);
      while (isRow) {
        byte[] row = rows.key();
        if (Arrays.compareUnsigned(row, to) >= 0) {
          return;
        }
        addEntry(rest, known, row, rows.value());
        isRow = rows.next();
      }
    }

    private byte[] entriesFrom(Rest rest, long order) {
      return StoreKey.entriesFrom(rest.space(), range.slot(), order);
    }

    private void addEntry(Rest rest, Set<Bytes> known, byte[] row, byte[] value)
        throws StoreException {
      EntryRow entry = EntryRow.read(value);
      if (row.length < StoreKey.ENTRY_KEY_AT || entry == null) {
        throw damaged(range, null);
      }
      Bytes key = Bytes.copyOf(row, StoreKey.ENTRY_KEY_AT, row.length);
      if (!source.contains(range, key.array()) || known.contains(key)) {
        return;
      }
      if (entry.isInPieces() || entry.kind().isExpanded()) {
        inRows.add(new InRows(rest, range.slot(), key, entry, null));
      } else {
        DigestSource.add(
            rest.database(),
            key.array(),
            entry.expiresAtMs(),
            entry.kind(),
            entry.content().array(),
            digest);
      }
    }

    private void addString(InRows each, StoreCursor rows) throws StoreException {
      byte[] prefix = each.rowPrefix.array();
      byte[] behind = StoreKey.behind(prefix);
      int length = each.entry.stringLength();
      StateDigest.StringHash hash = new StateDigest.StringHash(length);
      long found = 0;
      boolean isRow = rows.seek(prefix);
      while (isRow && Arrays.compareUnsigned(rows.key(), behind) < 0) {
        byte[] piece = rows.value();
        hash.add(piece);
        found += piece.length;
        isRow = rows.next();
      }
      if (found != length) {
        throw damaged(
            range, new CorruptValueException(found + " bytes in chunks instead of " + length));
      }
      digest.addString(each.database, each.key.array(), each.entry.expiresAtMs(), hash);
    }

    private void addExpanded(InRows each, StoreCursor rows) throws StoreException {
      ValueType type = each.entry.kind().type();
      if (type == null) {
        throw damaged(range, null);
      }
      byte[] prefix = each.rowPrefix.array();
      byte[] behind = StoreKey.behind(prefix);
      RowsDecoder decoder = new RowsDecoder(type, each.entry.kind().hasFieldTimes());
      boolean isRow = rows.seek(prefix);
      while (isRow && Arrays.compareUnsigned(rows.key(), behind) < 0) {
        byte[] row = rows.key();
        decoder.add(Arrays.copyOfRange(row, prefix.length, row.length), rows.value());
        isRow = rows.next(prefix, decoder.skipsTo());
      }
      CollectionValue value = decoder.build();
      requireElements(each, value.size());
      digest.addCollection(each.database, each.key.array(), each.entry.expiresAtMs(), value);
    }

    private boolean addPaged(InRows each, StoreCursor cursor, BooleanSupplier goesOn)
        throws StoreException {
      RecordKind kind = each.entry.kind();
      ValueType type = Objects.requireNonNull(kind.type());
      RowSource<StoreException> rows = rows(each, cursor);
      if (walk == null) {
        CollectionSnapshot parts =
            each.paged != null
                ? each.paged.snapshot()
                : CollectionSnapshot.ofStored(type, kind.hasFieldTimes(), rows);
        walk = new Walk(parts, new StateDigest.CollectionHash());
      }
      CollectionSnapshot parts = walk.parts;
      StateDigest.CollectionHash hash = walk.hash;
      for (CollectionValue part = parts.nextPart(rows); part != null; part = parts.nextPart(rows)) {
        hash.add(part);
        if (!goesOn.getAsBoolean()) {
          return false;
        }
      }
      parts.close();
      walk = null;
      if (each.paged == null) {
        requireElements(each, hash.size());
      }
      digest.addCollection(each.database, each.key.array(), each.entry.expiresAtMs(), type, hash);
      return true;
    }

    private RowSource<StoreException> rows(InRows each, StoreCursor cursor) {
      Paged paged = each.paged;
      PinnedRows pinned = paged == null ? null : paged.address().pinned();
      return paged == null || pinned == null
          ? new CursorRows(cursor, each.rowPrefix.array())
          : name -> pinned.read(store, paged.address().row(name));
    }

    private void requireElements(InRows each, int found) throws StoreException {
      if (found != each.entry.elements()) {
        throw damaged(
            range,
            new CorruptValueException(
                found + " elements in rows instead of " + each.entry.elements()));
      }
    }
  }
}
