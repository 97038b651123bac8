package io.trivet.storage.txn;

import io.trivet.storage.key.RecordKind;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.page.PageSet;
import io.trivet.storage.page.PageTree;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkAppender;
import io.trivet.storage.value.ChunkCell;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.StreamCursor;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueChunk;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Reads a value in [ValueChunk]s (ADR 0115). Positions stay valid between transactions while the
/// key is reserved. A read is no access, and expires nothing.
///
/// Threads: the transaction's.
public final class ChunkReader {
  private final KeyspaceTxn txn;
  private final Entry entry;
  private final ValueType type;
  private final StreamCursor cursor;

  /// A reader of an existing key in the transaction's database. A string is loaded only when it is
  /// read.
  ///
  /// @throws ColdMissException if the key must be loaded first
  public ChunkReader(KeyspaceTxn txn, Bytes key) {
    this(txn, key, new StreamCursor());
  }

  /// The same with the cursor of earlier transactions, which a stream needs to be read in linear
  /// time.
  public ChunkReader(KeyspaceTxn txn, Bytes key, StreamCursor cursor) {
    this.cursor = cursor;
    this.txn = txn;
    this.entry = StagedValues.withoutExpiry(txn, () -> KeyExport.withSize(txn, key));
    this.type = Objects.requireNonNull(entry.kind().type(), "the key exists");
  }

  /// Whether its chunks make an exact copy, with the same encoding. Of the other collections, only
  /// sets and sorted sets can be read.
  public boolean isCopyable() {
    return entry.kind() == RecordKind.STRING_RAW
        || type == ValueType.STREAM
        || entry.pagedForm() != null;
  }

  /// The type of the value.
  public ValueType type() {
    return type;
  }

  /// Roughly the size of the value.
  public long bytes() {
    return type == ValueType.STREAM ? stream().totalBytes() : entry.contentBytes();
  }

  /// Whether it is a string or a stream that is not wholly in memory.
  public boolean isCold() {
    return type == ValueType.STREAM
        ? stream().entries().cooling().hasColdBlocks()
        : entry.isValueCold();
  }

  private StreamValue stream() {
    return (StreamValue) entry.value(ValueType.STREAM);
  }

  /// The number of elements, or of a string's blocks. These are the first cells.
  public long elementCount() {
    return type == ValueType.STRING
        ? Math.ceilDiv(entry.stringLength(), ChunkCell.BLOCK_BYTES)
        : entry.value(type).size();
  }

  /// The number of all cells.
  public long cellCount() {
    return switch (type) {
      case STRING -> elementCount();
      case STREAM -> stream().rowCount();
      case HASH, LIST, SET, ZSET -> ChunkAppender.cellCount(form());
    };
  }

  /// The first of the cells `[from, to)`: at least one, and up to about `maxBytes`.
  ///
  /// @throws ColdMissException if pages must be loaded first
  public ValueChunk read(long from, long to, int maxBytes) {
    if (type == ValueType.STRING) {
      return readBlocks(from, Math.min(to, from + Math.ceilDiv(maxBytes, ChunkCell.BLOCK_BYTES)));
    }
    return type == ValueType.STREAM
        ? cursor.read(stream(), from, to, maxBytes, new StreamView(txn, entry)::require)
        : read(type, form().pages(), from, to, maxBytes);
  }

  /// The same for the pages of a collection, which need not belong to a key.
  public static ValueChunk read(ValueType type, PageSet pages, long from, long to, int maxBytes) {
    int tree = from < pages.tree(0).size() ? 0 : 1;
    long offset = tree == 0 ? 0 : pages.tree(0).size();
    int end = (int) Math.min(to - offset, pages.tree(tree).size());
    List<ChunkCell> cells = walk(pages.tree(tree), (int) (from - offset), end, maxBytes);
    if (tree == 1 && from == offset && type == ValueType.HASH) {
      cells.set(0, ChunkAppender.withWatermark(cells.getFirst(), pages));
    }
    return new ValueChunk(type, tree, pages.seed(), from, cells);
  }

  private ValueChunk readBlocks(long from, long to) {
    txn.lookup().requireValue(entry);
    List<ChunkCell> blocks = new ArrayList<>();
    for (long block = from; block < to; block++) {
      int start =
          Objects.checkIndex(Math.toIntExact(block * ChunkCell.BLOCK_BYTES), entry.valueLength());
      int length = Math.min(ChunkCell.BLOCK_BYTES, entry.valueLength() - start);
      blocks.add(new ChunkCell(block, Bytes.EMPTY, entry.valueBytes(start, start + length), 0));
    }
    return new ValueChunk(type, 0, 0, from, blocks);
  }

  /// A cold page ends a chunk that is half full, because the retry would copy that half again.
  private static List<ChunkCell> walk(PageTree tree, int from, int to, int maxBytes) {
    Objects.checkIndex(from, to);
    List<ChunkCell> cells = new ArrayList<>();
    long[] bytes = {0};
    try {
      tree.walk(
          from,
          to,
          false,
          to - from,
          cell -> {
            cells.add(
                new ChunkCell(
                    cell.key(), Bytes.of(cell.name()), Bytes.of(cell.payload()), cell.number()));
            bytes[0] += cells.getLast().storedBytes();
            return bytes[0] < maxBytes;
          });
    } catch (ColdMissException miss) {
      if (bytes[0] <= maxBytes / 2) {
        throw miss;
      }
    }
    return cells;
  }

  /// A packed set or sorted set is expanded for each read.
  private PagedForm form() {
    CollectionValue value = entry.value(type);
    PagedForm form = value.paged();
    if (form != null) {
      return form;
    }
    EncodingLimits limits = txn.keyspace().limits();
    CollectionValue copy = PagedForm.createValue(type, limits.pages());
    if (value instanceof SetValue set) {
      set.forEach(
          (array, from, to) -> ((SetValue) copy).add(Bytes.copyOf(array, from, to), limits));
    } else {
      ((ZSetValue) value)
          .forEach(
              0,
              value.size(),
              (array, from, to, score) ->
                  ((ZSetValue) copy).put(Bytes.copyOf(array, from, to), score, limits));
    }
    return Objects.requireNonNull(copy.paged());
  }

  /// Those members of another value that this set or sorted set has too, with its own scores.
  ///
  /// @throws ColdMissException with the pages of all members
  public ValueChunk probe(List<ChunkCell> members) {
    CollectionValue value = entry.value(type);
    List<ChunkCell> found = new ArrayList<>();
    ColdPages.gather(
        members.size(),
        i -> {
          ChunkCell member = members.get(i);
          double score =
              value instanceof ZSetValue zset
                  ? zset.scoreOr(member.name(), Double.NaN)
                  : ((SetValue) value).contains(member.name()) ? 0 : Double.NaN;
          if (!Double.isNaN(score)) {
            found.add(member.withScore(score));
          }
        });
    return new ValueChunk(type, 0, 0, 0, found);
  }
}
