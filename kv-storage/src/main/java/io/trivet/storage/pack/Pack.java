package io.trivet.storage.pack;

import io.trivet.storage.object.Chunk;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The content of a pack: rows in key order, uncompressed.
///
/// ```
///  "TVP1" | (key length u32 | value length u32 | key | value)*
/// ```
///
/// Persistent, big-endian: never change.
public final class Pack {
  /// A pack is closed at this size, and has no larger row. It therefore fits into a [Chunk].
  public static final int USUAL_BYTES = Chunk.BYTES / 2 - 64;

  private static final int MAGIC = 0x54565031;
  private static final int ROW_HEADER_BYTES = 2 * Integer.BYTES;

  /// A row, and where its value is in the pack.
  public record Row(Bytes key, int offset, int length) {}

  private final List<byte[]> keysAndValues = new ArrayList<>();
  private int bytes = Integer.BYTES;

  /// What a row takes in a pack.
  public static int rowBytes(int keyLength, int valueLength) {
    return ROW_HEADER_BYTES + keyLength + valueLength;
  }

  public void add(byte[] key, byte[] value) {
    keysAndValues.add(key);
    keysAndValues.add(value);
    bytes += rowBytes(key.length, value.length);
  }

  public boolean isEmpty() {
    return keysAndValues.isEmpty();
  }

  public boolean isFull() {
    return bytes >= USUAL_BYTES;
  }

  /// Returns the content, and starts an empty pack.
  public byte[] finish() {
    ByteBuffer out = ByteBuffer.allocate(bytes).putInt(MAGIC);
    for (int i = 0; i < keysAndValues.size(); i += 2) {
      byte[] key = keysAndValues.get(i);
      byte[] value = keysAndValues.get(i + 1);
      out.putInt(key.length).putInt(value.length).put(key).put(value);
    }
    keysAndValues.clear();
    bytes = Integer.BYTES;
    return out.array();
  }

  /// The rows of content that matches its name; none if it has another format.
  public static List<Row> rows(byte[] content) {
    List<Row> rows = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(content);
    boolean isKnown = in.getInt() == MAGIC;
    while (isKnown && in.hasRemaining()) {
      byte[] key = new byte[in.getInt()];
      int length = in.getInt();
      rows.add(new Row(Bytes.of(key), in.get(key).position(), length));
      in.position(in.position() + length);
    }
    return rows;
  }
}
