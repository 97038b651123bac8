package io.trivet.storage.value;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/// The bytes of a hash whose fields may expire.
///
/// ```
/// packed          earliest time u64 | length of the fields u32 | fields | times
/// value of a row  time u64, 0 for none | value of the field
/// ```
///
/// The fields are a packed hash ([PackedFields]), the times a packed sorted set ([PackedScores]).
/// The earliest time stands first so that it is known without a look at the rest. Little-endian.
/// Persistent: never change.
final class TimedFields {

  private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

  private TimedFields() {}

  /// The value of a field's row: its time, and `value[from, to)`.
  static byte[] row(long expiresAtMs, byte[] value, int from, int to) {
    return buffer(Long.BYTES + to - from).putLong(expiresAtMs).put(value, from, to - from).array();
  }

  /// The time that a row's value or a packed hash begins with.
  ///
  /// @throws CorruptValueException if there is none
  static long time(byte[] bytes) {
    long timeMs = bytes.length < Long.BYTES ? -1 : PackedElement.littleEndian(bytes, 0, Long.BYTES);
    if (timeMs < 0 || timeMs > HashValue.LATEST_MS) {
      throw new CorruptValueException("time " + timeMs + " in " + bytes.length + " bytes");
    }
    return timeMs;
  }

  /// The field's value in a row that has a [#time].
  static byte[] value(byte[] row) {
    return Arrays.copyOfRange(row, Long.BYTES, row.length);
  }

  /// The packed form.
  static byte[] pack(byte[] fields, FieldTimes times) {
    byte[] packedTimes = times.packed();
    return buffer(HEADER_BYTES + fields.length + packedTimes.length)
        .putLong(times.firstMs())
        .putInt(fields.length)
        .put(fields)
        .put(packedTimes)
        .array();
  }

  /// The fields of the packed form.
  ///
  /// @throws CorruptValueException if their length or count is damaged
  static PackedFields fields(byte[] packed) {
    return new PackedFields(
        PackedBuffer.of(Arrays.copyOfRange(packed, HEADER_BYTES, timesAt(packed))));
  }

  /// The times of the packed form.
  ///
  /// @throws CorruptValueException if they do not begin with the earliest time
  static FieldTimes times(byte[] packed) {
    FieldTimes times =
        FieldTimes.ofPacked(Arrays.copyOfRange(packed, timesAt(packed), packed.length));
    if (times.isEmpty() || times.firstMs() != time(packed)) {
      throw new CorruptValueException("earliest time " + times.firstMs() + ", not " + time(packed));
    }
    return times;
  }

  private static int timesAt(byte[] packed) {
    int rest = packed.length - HEADER_BYTES;
    long length = rest < 0 ? -1 : PackedElement.littleEndian(packed, Long.BYTES, Integer.BYTES);
    if (length < 0 || length > rest) {
      throw new CorruptValueException("fields of " + length + " in " + packed.length + " bytes");
    }
    return HEADER_BYTES + (int) length;
  }

  private static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
