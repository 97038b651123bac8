package io.trivet.storage.pack;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The end of a row whose value is in a pack.
///
/// ```
///  local bytes | pack 14 | offset u32 | length u32 | CRC-32C u32 | marker 16
/// ```
///
/// The local bytes are the start of an entry, nothing for other rows, or the whole value while it
/// is cached. Clients choose the bytes of rows, so the marker is random and secret.
///
/// Persistent, big-endian: never change.
public record Stub(PackId pack, int offset, int length, int checksum) {
  static final int MARKER_BYTES = 16;
  static final int BYTES = PackId.BYTES + 3 * Integer.BYTES + MARKER_BYTES;

  /// The stub of a row of a pack.
  public static Stub of(PackId pack, byte[] content, Pack.Row row) {
    return new Stub(
        pack, row.offset(), row.length(), checksum(content, row.offset(), row.length()));
  }

  /// Null for an ordinary row.
  static @Nullable Stub in(byte[] row, byte[] marker) {
    if (row.length < BYTES
        || !Arrays.equals(row, row.length - MARKER_BYTES, row.length, marker, 0, marker.length)) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(row, row.length - BYTES, BYTES);
    return new Stub(PackId.read(in), in.getInt(), in.getInt(), in.getInt());
  }

  byte[] row(byte[] value, int localBytes, byte[] marker) {
    return pack.write(ByteBuffer.allocate(localBytes + BYTES).put(value, 0, localBytes))
        .putInt(offset)
        .putInt(length)
        .putInt(checksum)
        .put(marker)
        .array();
  }

  /// Whether the row that ends with this stub has the whole value.
  public boolean isCachedIn(byte[] row) {
    return row.length - BYTES == length;
  }

  static int checksum(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }
}
