package io.trivet.storage.page;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// What a parent knows of a stored page.
///
/// A page has two possible rows, and one bit of its id tells which is in use. So a checkpoint can
/// write the other one while the stored tree stays whole ([RowSnapshot]).
///
/// @param id names its row: 8 bytes, big-endian, without that bit, and a ninth if it is set.
///   Persistent: never change
/// @param count of the cells in and below it
/// @param bytes of a leaf's cells in memory, or of a branch's row
/// @param checksum CRC-32C of its row, so that a stale row is never taken for it (I35)
record PageRef(long id, int count, int bytes, int checksum) {
  /// The sign, because [OrderedLeafRows] uses all positive ids.
  private static final long SECOND_ROW = Long.MIN_VALUE;

  /// The name of the row with this id. A page's two rows are neighbors.
  static byte[] row(long id) {
    int bytes = Long.BYTES + ((id & SECOND_ROW) == 0 ? 0 : 1);
    return ByteBuffer.allocate(bytes).putLong(id & ~SECOND_ROW).array();
  }

  /// The id of the same page in its other row.
  static long otherRow(long id) {
    return id ^ SECOND_ROW;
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
