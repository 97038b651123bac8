package io.trivet.server.command.hyperloglog;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// The first bytes of a sketch.
///
/// ```
/// | "HYLL" | 0: dense, 1: sparse | 3 unused | last estimate: 8, little endian; top bit: stale |
/// ```
///
/// @param unused kept as it is found
/// @param estimate negative if a register has changed since
record Header(boolean isDense, int unused, long estimate) {
  static final int BYTES = 16;
  static final Header OF_EMPTY = new Header(false, 0, 0);

  private static final int MAGIC = 0x4C4C5948;

  /// The header of a string of so many bytes that begins with these.
  ///
  /// @throws CommandError if the string is no sketch
  static Header of(Bytes beginning, int stringBytes) {
    ByteBuffer fields = ByteBuffer.wrap(beginning.array()).order(ByteOrder.LITTLE_ENDIAN);
    if (stringBytes >= BYTES && fields.getInt() == MAGIC) {
      int form = fields.getInt();
      int encoding = form & 0xFF;
      if (encoding == 1 || (encoding == 0 && stringBytes == BYTES + DenseRegisters.BYTES)) {
        return new Header(encoding == 0, form >>> Byte.SIZE, fields.getLong());
      }
    }
    throw new CommandError(ErrorText.HLL_WRONG_TYPE);
  }

  boolean isStale() {
    return estimate < 0;
  }

  Header stale() {
    return withEstimate(estimate | Long.MIN_VALUE);
  }

  Header withEstimate(long newEstimate) {
    return new Header(isDense, unused, newEstimate);
  }

  Header dense() {
    return new Header(true, unused, estimate);
  }

  /// The header with a body behind it.
  Bytes before(byte[] body) {
    return Bytes.of(
        ByteBuffer.allocate(BYTES + body.length)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(MAGIC)
            .putInt((unused << Byte.SIZE) | (isDense ? 0 : 1))
            .putLong(estimate)
            .put(body)
            .array());
  }
}
