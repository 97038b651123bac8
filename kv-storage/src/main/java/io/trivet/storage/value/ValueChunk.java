package io.trivet.storage.value;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Consecutive cells of a value (ADR 0115).
///
/// A collection is the sequence of the cells of its first tree and then of its second. A copy that
/// is built in this order only ever changes its last leaf, so it takes linear time however little
/// of it is in memory. A string is the sequence of its blocks, and a stream that of its rows, each
/// as a name and a payload.
///
/// ```
///  type u8 | tree u8 | seed u64 | position u64 | ChunkCell*
/// ```
///
/// In the first cell of a hash's second tree, the number is the hash's watermark (ADR 0128).
///
/// Persistent, big-endian: never change. Any other type or tree is refused.
///
/// @param seed of the hashes that order the first tree
/// @param position of the first cell in the sequence
public record ValueChunk(
    ValueType type, int tree, long seed, long position, List<ChunkCell> cells) {
  private static final int HEADER_BYTES = 2 + 2 * Long.BYTES;

  /// The position of the next chunk.
  public long end() {
    return position + cells.size();
  }

  /// The score of one of its members; 1 in a set.
  public double scoreOf(ChunkCell cell) {
    if (type == ValueType.SET) {
      return 1;
    }
    return tree == 0 ? cell.score() : PagedScores.orderedScore(cell.key(), cell.number());
  }

  /// The blocks of a string, joined.
  public Bytes string() {
    ByteBuffer joined =
        ByteBuffer.allocate(cells.stream().mapToInt(cell -> cell.payload().length()).sum());
    cells.forEach(cell -> joined.put(cell.payload().array()));
    return Bytes.of(joined.array());
  }

  /// A list, set or sorted set of only these elements.
  public CollectionValue collection(EncodingLimits limits) {
    if (type == ValueType.LIST) {
      ListValue list = ListValue.create();
      cells.forEach(cell -> list.pushLast(cell.listElement(), limits));
      return list;
    }
    if (type == ValueType.SET) {
      SetValue set = SetValue.create();
      cells.forEach(cell -> set.add(cell.name(), limits));
      return set;
    }
    ZSetValue zset = ZSetValue.create();
    cells.forEach(cell -> zset.put(cell.name(), scoreOf(cell), limits));
    return zset;
  }

  /// The bytes for a frame or a message.
  public Bytes encode() {
    long bytes = HEADER_BYTES + cells.stream().mapToLong(ChunkCell::encodedBytes).sum();
    ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(bytes));
    out.put(type.code()).put((byte) tree).putLong(seed).putLong(position);
    cells.forEach(cell -> cell.write(out));
    return Bytes.of(out.array());
  }

  /// Reads what [#encode] has written.
  ///
  /// @throws CorruptValueException if the bytes are not a chunk
  public static ValueChunk decode(Bytes encoded) {
    if (encoded.length() < HEADER_BYTES) {
      throw new CorruptValueException("incomplete chunk of " + encoded.length() + " bytes");
    }
    ByteBuffer in = ByteBuffer.wrap(encoded.array());
    ValueType type = ValueType.ofCode(in.get());
    int tree = in.get();
    int trees =
        switch (type) {
          case HASH, ZSET -> 2;
          case STRING, LIST, SET, STREAM -> 1;
        };
    if (tree < 0 || tree >= trees) {
      throw new CorruptValueException("unknown tree " + tree + " of a " + type.wireName());
    }
    ValueChunk chunk = new ValueChunk(type, tree, in.getLong(), in.getLong(), new ArrayList<>());
    while (in.hasRemaining()) {
      chunk.cells.add(ChunkCell.read(in));
    }
    return chunk;
  }
}
