package io.trivet.storage.page;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The row with an empty name, from which all pages of a [PageSet] are found.
///
/// ```
///  format u8, 1 | leaf bytes u16 | fanout u16 | seed u64 | next id u64 | note u64
///  for each tree: key bytes u8 | height u8 | bytes u64 | root: id u64 | count u32 | bytes u32
///                 | checksum u32
///  CRC-32C of all that, u32
/// ```
///
/// Big-endian. Persistent: never change. An unknown format counts as corrupt.
record HeaderRow(PageLimits limits, long seed, long nextId, long note, List<Root> roots) {
  /// The top of one tree.
  record Root(int keyBytes, int height, long bytes, PageRef ref) {}

  private static final byte FORMAT = 1;
  private static final int FIXED_BYTES = 29;
  private static final int ROOT_BYTES = 30;

  byte[] encode() {
    ByteBuffer row = ByteBuffer.allocate(FIXED_BYTES + ROOT_BYTES * roots.size());
    row.put(FORMAT).putShort((short) limits.leafBytes()).putShort((short) limits.fanout());
    row.putLong(seed).putLong(nextId).putLong(note);
    for (Root root : roots) {
      row.put((byte) root.keyBytes).put((byte) root.height).putLong(root.bytes);
      row.putLong(root.ref.id()).putInt(root.ref.count());
      row.putInt(root.ref.bytes()).putInt(root.ref.checksum());
    }
    return ByteBuffer.allocate(row.capacity() + Integer.BYTES)
        .put(row.array())
        .putInt(PageRef.checksum(row.array()))
        .array();
  }

  /// @throws CorruptPageException if there is no such row, or it is none
  static HeaderRow decode(byte @Nullable [] value) {
    if (value == null || value.length < FIXED_BYTES + ROOT_BYTES + Integer.BYTES) {
      throw new CorruptPageException("the header row of a collection is missing or cut short");
    }
    byte[] content = new byte[value.length - Integer.BYTES];
    int checksum = ByteBuffer.wrap(value).get(content).getInt();
    if (checksum != PageRef.checksum(content) || content[0] != FORMAT) {
      throw new CorruptPageException("a header row with the wrong checksum or format");
    }
    try {
      return decode(ByteBuffer.wrap(content, 1, content.length - 1));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new CorruptPageException("an invalid header row: " + e);
    }
  }

  private static HeaderRow decode(ByteBuffer row) {
    PageLimits limits = new PageLimits(row.getChar(), row.getChar());
    long seed = row.getLong();
    long nextId = row.getLong();
    long note = row.getLong();
    List<Root> roots = new ArrayList<>();
    while (row.hasRemaining()) {
      int keyBytes = row.get();
      int height = row.get();
      long bytes = row.getLong();
      if (height < 0 || (keyBytes != 0 && keyBytes != Integer.BYTES && keyBytes != Long.BYTES)) {
        throw new IllegalArgumentException("height " + height + ", keys of " + keyBytes + " bytes");
      }
      PageRef ref = new PageRef(row.getLong(), row.getInt(), row.getInt(), row.getInt());
      roots.add(new Root(keyBytes, height, bytes, ref));
    }
    return new HeaderRow(limits, seed, nextId, note, roots);
  }
}
