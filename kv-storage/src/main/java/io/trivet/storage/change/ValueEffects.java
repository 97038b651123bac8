package io.trivet.storage.change;

import static io.trivet.storage.value.Bytes.EMPTY;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.Replaced;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.snapshot.SnapshotKey;
import io.trivet.storage.snapshot.StoredValue;
import io.trivet.storage.snapshot.Visitor;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkCell;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.Encoding;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ListValue;
import io.trivet.storage.value.RowsDecoder;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamRows;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueChunk;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Builds one value by small effects, from any of the forms in which it is stored. Expired fields
/// are included, because later effects count them. The effects have space 0 and an empty key.
///
/// Use: [#replacing], add the content in order, and [#end].
public final class ValueEffects {
  /// Deletes the key.
  public static final EffectRecord DELETE = new EffectRecord.Delete(0, EMPTY);

  /// A longer string takes several effects.
  private static final int MAX_STRING_BYTES = 512 << 10;

  private final Visitor<EffectRecord> sink;
  private @Nullable StreamChange streamHead;
  private long streamEntries;

  /// Adds to whatever the key holds.
  public ValueEffects(Visitor<EffectRecord> sink) {
    this.sink = sink;
  }

  /// Deletes the key first.
  public static ValueEffects replacing(Visitor<EffectRecord> sink) throws IOException {
    sink.visit(DELETE);
    return new ValueEffects(sink);
  }

  /// Emits the effects that create a key of a snapshot.
  public static void of(SnapshotKey key, Visitor<EffectRecord> sink) throws IOException {
    if (key.value() instanceof StoredValue.Text text && text.length() <= MAX_STRING_BYTES) {
      ByteBuffer whole = ByteBuffer.allocate(text.length());
      text.pieces().forEach(whole::put);
      sink.visit(string(Bytes.of(whole.array()), key.expiresAtMs()));
      return;
    }
    ValueEffects value = replacing(sink);
    switch (key.value()) {
      case StoredValue.Text text -> {
        long[] offset = {0};
        text.pieces()
            .forEach(piece -> {
              value.addRange(offset[0], Bytes.of(piece));
              offset[0] += piece.length;
            });
      }
      case StoredValue.Elements elements -> elements.parts().forEach(value::add);
      case StoredValue.Stream stream -> {
        stream.blocks().forEach(value::addEntries);
        value.add(stream.index());
      }
    }
    value.end(key.expiresAtMs());
  }

  /// The effect that stores a string.
  public static EffectRecord string(Bytes value, long expiresAtMs) {
    return new EffectRecord.PutString(
        0, EMPTY, Replaced.ANYTHING, RecordKind.of(value).encodingOrFail(), expiresAtMs, value);
  }

  /// Emits an effect; a whole collection or a long string as several smaller ones.
  public static void divide(EffectRecord effect, Visitor<EffectRecord> sink) throws IOException {
    switch (effect) {
      case EffectRecord.PutString put when put.value().length() > MAX_STRING_BYTES -> {
        ValueEffects value = replacing(sink);
        value.addRange(0, put.value());
        value.end(put.expiresAtMs());
      }
      case EffectRecord.PutRange range when !range.value().isEmpty() ->
          new ValueEffects(sink).addRange(range.offset(), range.value());
      case EffectRecord.PutCollection put -> {
        ValueEffects value = replacing(sink);
        for (EffectRecord.Row row : put.rows()) {
          value.addRow(put, row.row(), row.value());
        }
        value.end(put.expiresAtMs());
      }
      default -> sink.visit(effect);
    }
  }

  /// Adds bytes of a string.
  public void addRange(long offset, Bytes bytes) throws IOException {
    for (int from = 0; from < bytes.length(); from += MAX_STRING_BYTES) {
      Bytes slice = bytes.slice(from, Math.min(bytes.length(), from + MAX_STRING_BYTES));
      sink.visit(new EffectRecord.PutRange(0, EMPTY, offset + from, slice));
    }
  }

  /// `CollectionEffect` defines these rows.
  private void addRow(EffectRecord.PutCollection put, Bytes name, Bytes content)
      throws IOException {
    if (put.encoding().isPacked()) {
      add(CollectionValue.ofPacked(put.type(), put.encoding(), content.array()));
    } else if (put.encoding() == Encoding.HASHTABLE_EX) {
      RowsDecoder field = new RowsDecoder(ValueType.HASH, true);
      field.add(name.array(), content.array());
      add(field.build());
    } else if (put.type() == ValueType.ZSET) {
      double score = ByteBuffer.wrap(content.array()).order(ByteOrder.LITTLE_ENDIAN).getDouble();
      sink.visit(new EffectRecord.ZSetPut(0, EMPTY, score, name));
    } else {
      addCell(
          put.type(),
          put.type() == ValueType.LIST
              ? ChunkCell.ofListElement(content)
              : new ChunkCell(0, name, content, 0));
    }
  }

  /// Adds the elements of a chunk. A second tree only repeats those of the first.
  public void add(ValueChunk chunk) throws IOException {
    for (ChunkCell cell : chunk.tree() == 0 ? chunk.cells() : List.<ChunkCell>of()) {
      addCell(chunk.type(), cell);
    }
  }

  /// Adds the elements of a small collection, or all of a stream except its entries.
  public void add(CollectionValue value) throws IOException {
    List<ChunkCell> cells = new ArrayList<>();
    switch (value) {
      case ListValue list ->
          list.forEach(
              0,
              list.size(),
              (array, from, to) ->
                  cells.add(ChunkCell.ofListElement(Bytes.copyOf(array, from, to))));
      case SetValue set ->
          set.forEach(
              (array, from, to) -> cells.add(ChunkCell.ofMember(Bytes.copyOf(array, from, to), 0)));
      case ZSetValue zset ->
          zset.forEach(
              0,
              zset.size(),
              (array, from, to, score) ->
                  cells.add(ChunkCell.ofMember(Bytes.copyOf(array, from, to), score)));
      case HashValue hash ->
          hash.forEach((name, nameFrom, nameTo, array, from, to) -> {
            Bytes field = Bytes.copyOf(name, nameFrom, nameTo);
            cells.add(
                new ChunkCell(0, field, Bytes.copyOf(array, from, to), hash.expiresAtMs(field)));
          });
      case StreamValue stream ->
          stream.metadataRows((row, content) ->
              cells.add(
                  new ChunkCell(0, Bytes.of(row), Bytes.of(Objects.requireNonNull(content)), 0)));
    }
    add(new ValueChunk(value.type(), 0, 0, 0, cells));
  }

  private void addCell(ValueType type, ChunkCell cell) throws IOException {
    switch (type) {
      case STRING -> addRange(cell.key() * ChunkCell.BLOCK_BYTES, cell.payload());
      case SET -> sink.visit(new EffectRecord.SetAdd(0, EMPTY, cell.name()));
      case ZSET -> sink.visit(new EffectRecord.ZSetPut(0, EMPTY, cell.score(), cell.name()));
      case LIST -> sink.visit(new EffectRecord.ListPush(0, EMPTY, false, cell.listElement()));
      case HASH -> {
        sink.visit(new EffectRecord.HashPut(0, EMPTY, cell.name(), cell.payload()));
        if (cell.number() != HashValue.NEVER) {
          sink.visit(new EffectRecord.HashSetExpiry(0, EMPTY, cell.number(), cell.name()));
        }
      }
      case STREAM -> addStreamRow(cell.name().array(), cell.payload().array());
    }
  }

  /// The head is stored first, but must follow the entries, each of which changes it.
  private void addStreamRow(byte[] row, byte[] content) throws IOException {
    List<StreamEntry> entries = RowsDecoder.streamEntries(row, content);
    if (!entries.isEmpty()) {
      addEntries(entries);
      return;
    }
    emitStreamHead();
    StreamChange change = StreamRows.change(row, content);
    if (change instanceof StreamChange.PutHead) {
      streamHead = change;
    } else {
      emit(change);
    }
  }

  private void addEntries(List<StreamEntry> entries) throws IOException {
    for (StreamEntry entry : entries) {
      emit(new StreamChange.Append(entry, false, ++streamEntries));
    }
  }

  private void emitStreamHead() throws IOException {
    if (streamHead != null) {
      emit(streamHead);
      streamHead = null;
    }
  }

  private void emit(StreamChange change) throws IOException {
    sink.visit(new EffectRecord.OfStream(0, EMPTY, change));
  }

  /// Completes the value, and sets its expiry unless that is 0.
  public void end(long expiresAtMs) throws IOException {
    emitStreamHead();
    if (expiresAtMs != KeyspaceTxn.NEVER) {
      sink.visit(new EffectRecord.SetExpiry(0, EMPTY, expiresAtMs));
    }
  }
}
