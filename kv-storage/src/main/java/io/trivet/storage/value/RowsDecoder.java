package io.trivet.storage.value;

import io.trivet.storage.page.Cell;
import io.trivet.storage.page.PageLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Builds a stream from its rows, or another expanded collection from the rows that it has below
/// peer version 3 ([PagedForm]).
///
/// ```
/// type     row                              value             Persistent: never change.
/// hash     field                            value
/// hash     field                            with times: as TimedFields says
/// set      member                           empty
/// zset     member                           score: 8 bytes, IEEE 754, little-endian
/// list     order key: 8 bytes, big-endian   chunk: as a packed list
/// stream   see StreamRows
/// ```
///
/// The rows of a list or stream must come in ascending order, those of the others in any. Of a long
/// stream only the first blocks are wanted ([#skipsTo]); the others are cold. The value built has
/// no changed row, except that a list has no stored ones: its pages are not its chunks.
public final class RowsDecoder {
  /// So much of a stream's blocks comes with its index: a short one is read at one time.
  private static final int FIRST_BLOCKS_BYTES = 64 << 10;

  private final ValueType type;
  private final boolean hasTimes;
  private final @Nullable CollectionBuilder elements;
  private final StreamValue stream = StreamValue.create();
  private long lastChunkKey = -1;
  private long blockBytes;
  private int summaries;

  /// A decoder for a collection of this type.
  public RowsDecoder(ValueType type) {
    this(type, false);
  }

  /// A decoder for a collection of this type; `hasTimes`: a hash whose rows have times.
  public RowsDecoder(ValueType type, boolean hasTimes) {
    this.type = type;
    this.hasTimes = hasTimes;
    boolean isPaged = type != ValueType.STREAM && type != ValueType.STRING;
    this.elements = isPaged ? new CollectionBuilder(type, hasTimes, PageLimits.DEFAULT) : null;
  }

  /// The pages that it fills; null for a stream.
  public @Nullable PagedForm paged() {
    return elements == null ? null : elements.form();
  }

  /// Takes the next row. The value of a list's or stream's row is taken over, all else is copied.
  ///
  /// @throws CorruptValueException if that is no such row, or comes twice
  public void add(byte[] row, byte[] value) {
    switch (type) {
      case HASH -> addField(row, value);
      case SET -> elements().add(row, ofLength(value, 0), 0);
      case ZSET -> addScore(row, value);
      case LIST -> addChunk(row, value);
      case STREAM -> addToStream(row, value);
      case STRING -> throw new CorruptValueException("row of a string");
    }
  }

  private CollectionBuilder elements() {
    return Objects.requireNonNull(elements);
  }

  private void addField(byte[] row, byte[] value) {
    long expiresAtMs = hasTimes ? TimedFields.time(value) : HashValue.NEVER;
    elements().add(row, hasTimes ? TimedFields.value(value) : value, expiresAtMs);
  }

  private byte[] ofLength(byte[] value, int expectedBytes) {
    if (value.length != expectedBytes) {
      throw new CorruptValueException(type + " row with value of " + value.length + " bytes");
    }
    return value;
  }

  private void addScore(byte[] row, byte[] value) {
    long bits = PackedElement.littleEndian(ofLength(value, Double.BYTES), 0, Double.BYTES);
    double score = Double.longBitsToDouble(bits);
    if (Double.isNaN(score)) {
      throw new CorruptValueException("score is NaN");
    }
    elements().add(row, Cell.NO_BYTES, PagedScores.number(score));
  }

  private void addChunk(byte[] row, byte[] value) {
    if (row.length != Long.BYTES) {
      throw new CorruptValueException("list row of " + row.length + " bytes");
    }
    long key = Long.reverseBytes(PackedElement.littleEndian(row, 0, Long.BYTES));
    if (key <= lastChunkKey) {
      throw new CorruptValueException("list row " + key + " out of order");
    }
    lastChunkKey = key;
    ListChunk chunk = new ListChunk(PackedBuffer.of(value));
    chunk.verify();
    if (chunk.count() == 0) {
      throw new CorruptValueException("list row without elements");
    }
    PagedElements list = new PagedElements(elements().form());
    chunk.forEach(
        0,
        chunk.count(),
        false,
        (array, from, to) -> list.insert(list.size(), Bytes.copyOf(array, from, to).array()));
  }

  private void addToStream(byte[] row, byte[] value) {
    if (StreamRows.isSummary(row)) {
      StreamRows.addSummary(stream, row, value);
      summaries++;
    } else {
      stream.addRow(row, value);
      stream.markRowsStored();
    }
    blockBytes = StreamRows.isBlock(row) ? blockBytes + value.length : 0;
  }

  /// The entries in a row of a stream, whose value is taken over; none if it is no block.
  ///
  /// @throws CorruptValueException if the block is damaged
  public static List<StreamEntry> streamEntries(byte[] row, byte[] value) {
    List<StreamEntry> entries = new ArrayList<>();
    if (StreamRows.isBlock(row)) {
      StreamBlock.ofRow(StreamRows.base(row), value)
          .forEach(StreamId.MIN, StreamId.MAX, entries::add);
    }
    return entries;
  }

  /// Where the rows of a stream continue after its blocks.
  public static Bytes afterStreamBlocks() {
    return StreamRows.BEHIND_BLOCKS;
  }

  /// The name of the stream block that a row summarizes; null for any other row.
  public static byte @Nullable [] summarizedBlock(byte[] row) {
    return StreamRows.isSummary(row) ? StreamRows.block(StreamRows.base(row)).array() : null;
  }

  public boolean isStream() {
    return type == ValueType.STREAM;
  }

  /// The name from which on rows are wanted again, if those behind the last one taken are not.
  public @Nullable Bytes skipsTo() {
    return blockBytes < FIRST_BLOCKS_BYTES ? null : StreamRows.BEHIND_BLOCKS;
  }

  /// The collection of the rows taken. The decoder is used up.
  ///
  /// @throws IllegalStateException if the type is no collection
  /// @throws CorruptValueException if a block of a stream has no summary
  public CollectionValue build() {
    if (summaries != stream.entries().blockCount()) {
      throw new CorruptValueException(
          summaries + " summaries of " + stream.entries().blockCount() + " stream blocks");
    }
    if (type == ValueType.STRING) {
      throw new IllegalStateException("a string has no rows");
    }
    if (elements == null) {
      return stream;
    }
    if (type != ValueType.LIST) {
      elements.form().markElementRowsStored();
    }
    return elements.form().value();
  }
}
