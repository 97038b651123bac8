package io.trivet.storage.page;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// What a parent knows of a stored page.
///
/// @param id whose 8 bytes, big-endian, are the name of its row
/// @param count of the cells in and below it
/// @param bytes of a leaf's cells in memory, or of a branch's row
/// @param checksum CRC-32C of its row, so that a stale row is never taken for it (I35)
record PageRef(long id, int count, int bytes, int checksum) {
  /// The name of the row with this id.
  static byte[] row(long id) {
    return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
  }

  static int checksum(byte[] row) {
    CRC32C checksum = new CRC32C();
    checksum.update(row);
    return (int) checksum.getValue();
  }

  /// Returns the value of its row.
  ///
  /// @throws CorruptPageException if there is none, or it is another page's
  byte[] verified(byte @Nullable [] row) {
    if (row == null || checksum(row) != checksum) {
      throw new CorruptPageException(
          "page " + id + (row == null ? " has no row" : " has the wrong checksum"));
    }
    return row;
  }
}
