package io.trivet.server.rdb;

import static io.trivet.server.rdb.MalformedRdbException.require;

import io.trivet.server.bytes.Int64Text;
import io.trivet.storage.value.Bytes;

/// Reads a ziplist, the container of small collections before Redis 7.
///
/// ```
/// | all bytes: 4 | offset of the last entry: 4 | entries: 2, 65535 if unknown | entry ... | 0xFF |
///
/// entry:   size of the entry before (1 byte, or 0xFE and 4), then one of
///          00llllll | 01llllll llllllll | 0x80, 4 bytes of length (big endian), and the bytes
///          0xFE, 0xC0, 0xF0, 0xD0, 0xE0: a signed number of 1, 2, 3, 4, 8 bytes
///          0xF1 to 0xFD: the numbers 0 to 12
/// ```
///
/// All else is little endian.
final class Ziplist implements Elements {
  private static final int END = 0xFF;
  private static final int WIDE_SIZE = 0xFE;
  private static final int UNKNOWN_COUNT = 0xFFFF;
  private static final int ZERO = 0xF1;
  private static final int TWELVE = 0xFD;

  private final ByteCursor input;
  private final long promisedLast;
  private final long promised;
  private int last;
  private int taken;

  /// Over all of `ziplist`.
  Ziplist(Bytes ziplist) {
    input = new ByteCursor(ziplist);
    require(input.littleEndian(Integer.BYTES) == ziplist.length());
    promisedLast = input.littleEndian(Integer.BYTES);
    promised = input.littleEndian(Short.BYTES);
    last = input.position();
  }

  @Override
  public boolean hasNext() {
    if (input.peek() != END) {
      return true;
    }
    require(input.left() == 1 && last == promisedLast);
    require(promised == taken || promised == UNKNOWN_COUNT);
    return false;
  }

  @Override
  public Bytes next() {
    require(hasNext());
    int from = input.position();
    int size = input.octet();
    require((size == WIDE_SIZE ? input.littleEndian(Integer.BYTES) : size) == from - last);
    last = from;
    taken++;
    int first = input.octet();
    return switch (first >>> 6) {
      case 0 -> input.take(first);
      case 1 -> input.take(((first & 0x3F) << Byte.SIZE) | input.octet());
      case 2 -> input.take(input.bigEndian(Integer.BYTES));
      default -> Int64Text.format(number(first));
    };
  }

  private long number(int first) {
    return switch (first) {
      case 0xFE -> input.signed(1);
      case 0xC0 -> input.signed(2);
      case 0xF0 -> input.signed(3);
      case 0xD0 -> input.signed(4);
      case 0xE0 -> input.signed(8);
      default -> {
        require(first >= ZERO && first <= TWELVE);
        yield first - ZERO;
      }
    };
  }
}
