package io.trivet.storage.key;

import io.trivet.storage.memory.Native;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Encoding;
import org.jspecify.annotations.Nullable;

/// The encoding that Redis gives a string: `int` for a canonical signed 64-bit decimal, `embstr` up
/// to 44 bytes, else `raw` (Redis, object.c). The bytes are stored alike in all three.
public final class StringEncoding {

  private static final int EMBSTR_MAX_BYTES = 44;
  private static final int INT_MAX_BYTES = 20;

  private StringEncoding() {}

  /// The record kind of the string of `length` bytes at `address`.
  public static RecordKind kindOf(long address, int length) {
    return kindOf(null, address, length);
  }

  static RecordKind kindOf(Bytes string) {
    return kindOf(string.array(), 0, string.length());
  }

  /// @param heap null if `place` is an address, else that is an index into it
  private static RecordKind kindOf(byte @Nullable [] heap, long place, int length) {
    if (length <= INT_MAX_BYTES && isInt64(heap, place, length)) {
      return RecordKind.STRING_INT;
    }
    return length <= EMBSTR_MAX_BYTES ? RecordKind.STRING_EMBSTR : RecordKind.STRING_RAW;
  }

  public static RecordKind kindOf(Encoding encoding) {
    return switch (encoding) {
      case INT -> RecordKind.STRING_INT;
      case EMBSTR -> RecordKind.STRING_EMBSTR;
      default -> RecordKind.STRING_RAW;
    };
  }

  private static boolean isInt64(byte @Nullable [] heap, long place, int length) {
    boolean negative = length > 1 && byteAt(heap, place) == '-';
    int at = negative ? 1 : 0;
    if (length == at || byteAt(heap, place + at) == '0') {
      return length == 1 && byteAt(heap, place) == '0';
    }
    long value = 0; // counted downwards, for the lowest number has no positive counterpart
    for (; at < length; at++) {
      int digit = byteAt(heap, place + at) - '0';
      if (digit < 0 || digit > 9 || value < (Long.MIN_VALUE + digit) / 10) {
        return false;
      }
      value = value * 10 - digit;
    }
    return negative || value != Long.MIN_VALUE;
  }

  private static byte byteAt(byte @Nullable [] heap, long place) {
    return heap == null ? Native.getByte(place) : heap[(int) place];
  }
}
