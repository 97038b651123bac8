package io.trivet.server.rdb;

import static io.trivet.server.rdb.MalformedRdbException.require;

import io.trivet.server.bytes.Int64Text;
import io.trivet.storage.value.Bytes;

/// Reads a listpack, the container of small collections and of streams since Redis 7.
///
/// ```
/// | all bytes: 4 | elements: 2, 65535 if unknown | element, back length | ... | 0xFF |
///
/// 0nnnnnnn             a number              110nnnnn nnnnnnnn    a signed number
/// 10llllll, bytes      a string              1110llll llllllll, bytes
/// 0xF0, 4 bytes of length, bytes             0xF1 to 0xF4: a signed number of 2, 3, 4, 8 bytes
/// ```
///
/// Whole bytes are little endian. The back length is the size of the element in groups of 7 bits,
/// the highest first, with the top bit set in all but that.
public final class Listpack implements Elements {
  static final int STRING_6 = 0x80;
  static final int INTEGER_13 = 0xC0;
  static final int STRING_12 = 0xE0;
  static final int STRING_32 = 0xF0;
  static final int INTEGER_16 = 0xF1;
  static final int INTEGER_24 = 0xF2;
  static final int INTEGER_32 = 0xF3;
  static final int INTEGER_64 = 0xF4;
  static final int END = 0xFF;
  static final int UNKNOWN_COUNT = 0xFFFF;

  private final ByteCursor input;
  private final long promised;
  private int taken;

  /// Over all of `listpack`.
  public Listpack(Bytes listpack) {
    input = new ByteCursor(listpack);
    require(input.littleEndian(Integer.BYTES) == listpack.length());
    promised = input.littleEndian(Short.BYTES);
  }

  @Override
  public boolean hasNext() {
    if (input.peek() != END) {
      return true;
    }
    require(input.left() == 1 && (promised == taken || promised == UNKNOWN_COUNT));
    return false;
  }

  @Override
  public Bytes next() {
    int from = input.position();
    Bytes element = element(input.octet());
    int size = input.position() - from;
    int width = backLengthBytes(size);
    if (width > 2 && input.peek() != 0) {
      width = Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(size), 7);
    }
    require(input.bigEndian(width) == backLength(size, width));
    taken++;
    return element;
  }

  private Bytes element(int first) {
    if (first < STRING_6) {
      return Int64Text.format(first);
    }
    if (first < INTEGER_13) {
      return input.take(first - STRING_6);
    }
    if (first < STRING_12) {
      int unused = Integer.SIZE - 13;
      return Int64Text.format((((first << Byte.SIZE) | input.octet()) << unused) >> unused);
    }
    if (first < STRING_32) {
      return input.take(((first - STRING_12) << Byte.SIZE) | input.octet());
    }
    return switch (first) {
      case STRING_32 -> input.take(input.littleEndian(Integer.BYTES));
      case INTEGER_16 -> Int64Text.format(input.signed(2));
      case INTEGER_24 -> Int64Text.format(input.signed(3));
      case INTEGER_32 -> Int64Text.format(input.signed(4));
      case INTEGER_64 -> Int64Text.format(input.signed(8));
      default -> throw new MalformedRdbException();
    };
  }

  /// From two bytes on, the format takes another byte one size earlier than it would have to. That
  /// byte is 0, and the newest Redis and Valkey leave it out.
  static int backLengthBytes(int size) {
    int width = size < 1 << 7 ? 1 : 2;
    while (width > 1 && size >= (1L << (7 * width)) - 1) {
      width++;
    }
    return width;
  }

  /// The bytes of a back length as a big-endian number.
  static long backLength(int size, int width) {
    long bytes = (long) size >>> (7 * (width - 1));
    for (int group = width - 2; group >= 0; group--) {
      bytes = (bytes << Byte.SIZE) | 0x80 | ((size >>> (7 * group)) & 0x7F);
    }
    return bytes;
  }
}
