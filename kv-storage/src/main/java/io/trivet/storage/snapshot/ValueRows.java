package io.trivet.storage.snapshot;

import io.trivet.storage.key.RecordKind;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.store.StoredRows;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionSnapshot;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.CorruptValueException;
import io.trivet.storage.value.Encoding;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.RowsDecoder;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the value of one entry from the rows of a store that nobody changes.
///
/// Whatever reads throws [CorruptValueException] if the rows are not what the entry says.
///
/// Threads: one.
final class ValueRows {

  /// Rows of about so many bytes make a part of a collection.
  private static final int PART_BYTES = 256 << 10;

  private final CheckpointStore store;
  private final int space;
  private final int slot;
  private final Bytes key;
  private final EntryRow entry;
  private final ValueType type;

  ValueRows(CheckpointStore store, int space, int slot, Bytes key, EntryRow entry) {
    this.slot = slot;
    this.store = store;
    this.space = space;
    this.key = key;
    this.entry = entry;
    this.type = Objects.requireNonNull(entry.kind().type());
  }

  /// The value; null if it is a hash all of whose fields are due at `nowMs`.
  @Nullable StoredValue read(long nowMs) throws IOException {
    if (type == ValueType.STRING) {
      return new StoredValue.Text(entry.stringLength(), this::pieces);
    }
    if (type == ValueType.STREAM) {
      StreamValue index = streamIndex();
      return new StoredValue.Stream(index, visitor -> blocks(index, visitor));
    }
    if (entry.kind().isExpanded()) {
      return elements(entry.elements(), entry.isInPages() ? this::pagedParts : this::parts, nowMs);
    }
    Encoding encoding = Objects.requireNonNull(entry.kind().encoding());
    CollectionValue packed = CollectionValue.ofPacked(type, encoding, entry.content().array());
    packed.verify();
    return elements(packed.size(), visitor -> visitor.visit(packed), nowMs);
  }

  /// A hash with times is read once before, since its size is told before its fields.
  private @Nullable StoredValue elements(
      int size, StoredValue.Parts<CollectionValue> parts, long nowMs) throws IOException {
    if (!entry.kind().hasFieldTimes()) {
      return new StoredValue.Elements(type, size, HashValue.NEVER, parts);
    }
    int[] left = {0};
    long[] firstMs = {HashValue.NEVER};
    StoredValue.Parts<CollectionValue> living =
        visitor -> parts.forEach(part -> visitor.visit(withoutDue((HashValue) part, nowMs)));
    living.forEach(part -> {
      left[0] += part.size();
      firstMs[0] = RecordKind.earlier(firstMs[0], ((HashValue) part).firstExpiryMs());
    });
    return left[0] == 0 ? null : new StoredValue.Elements(type, left[0], firstMs[0], living);
  }

  private static HashValue withoutDue(HashValue part, long nowMs) {
    part.firstToExpire(part.dueCount(nowMs)).forEach(part::remove);
    return part;
  }

  private void pieces(Visitor<byte[]> visitor) throws IOException {
    if (!entry.isInPieces()) {
      visitor.visit(entry.content().array());
      return;
    }
    long bytes = 0;
    byte[] prefix = new StoreKey().pieces(space, slot, key.array(), entry.chunksVersion()).copy();
    try (StoreCursor rows = cursor(prefix)) {
      while (rows.next()) {
        byte[] piece = rows.value();
        bytes += piece.length;
        visitor.visit(piece);
      }
    }
    require(bytes, entry.stringLength(), "bytes");
  }

  private void pagedParts(Visitor<CollectionValue> visitor) throws IOException {
    long elements = 0;
    StoredRows rows = new StoredRows(store, space, slot, key);
    try (CollectionSnapshot parts =
        CollectionSnapshot.ofStored(type, entry.kind().hasFieldTimes(), rows)) {
      for (CollectionValue part = parts.nextPart(rows); part != null; part = parts.nextPart(rows)) {
        elements += part.size();
        visitor.visit(part);
      }
    }
    require(elements, entry.elements(), "elements");
  }

  private void parts(Visitor<CollectionValue> visitor) throws IOException {
    long elements = 0;
    byte[] prefix = rowPrefix();
    try (StoreCursor rows = cursor(prefix)) {
      for (boolean isRow = rows.next(); isRow; ) {
        RowsDecoder decoder = new RowsDecoder(type, entry.kind().hasFieldTimes());
        for (long bytes = 0; isRow && bytes < PART_BYTES; isRow = rows.next()) {
          byte[] name = name(rows, prefix);
          byte[] value = rows.value();
          bytes += name.length + value.length;
          decoder.add(name, value);
        }
        CollectionValue part = decoder.build();
        elements += part.size();
        visitor.visit(part);
      }
    }
    require(elements, entry.elements(), "elements");
  }

  private StreamValue streamIndex() throws IOException {
    RowsDecoder decoder = new RowsDecoder(type);
    byte[] prefix = rowPrefix();
    try (StoreCursor rows = cursor(prefix)) {
      for (boolean isRow = rows.next(); isRow; isRow = rows.next(prefix, decoder.skipsTo())) {
        decoder.add(name(rows, prefix), rows.value());
      }
    }
    StreamValue index = (StreamValue) decoder.build();
    require(index.size(), entry.elements(), "elements");
    return index;
  }

  private void blocks(StreamValue index, Visitor<List<StreamEntry>> visitor) throws IOException {
    long entries = 0;
    byte[] prefix = rowPrefix();
    try (StoreCursor rows = cursor(prefix)) {
      while (entries < index.entries().length() && rows.next()) {
        List<StreamEntry> block = RowsDecoder.streamEntries(name(rows, prefix), rows.value());
        if (!block.isEmpty()) {
          entries += block.size();
          visitor.visit(block);
        }
      }
    }
    require(entries, index.entries().length(), "entries");
  }

  private byte[] rowPrefix() {
    return new StoreKey().rows(space, slot, key.array()).copy();
  }

  private StoreCursor cursor(byte[] prefix) throws IOException {
    return store.cursor(prefix, StoreKey.behind(prefix));
  }

  private static byte[] name(StoreCursor rows, byte[] prefix) {
    byte[] row = rows.key();
    return Arrays.copyOfRange(row, prefix.length, row.length);
  }

  private void require(long found, long expected, String what) {
    if (found != expected) {
      throw new CorruptValueException(
          "a key of slot %d with %d %s instead of %d".formatted(slot, found, what, expected));
    }
  }
}
