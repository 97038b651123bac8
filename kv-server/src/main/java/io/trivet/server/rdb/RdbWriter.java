package io.trivet.server.rdb;

import io.trivet.server.bytes.Int64Text;
import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// Writes what [RdbReader] reads. Strings are never compressed, which no reader demands.
public final class RdbWriter {
  private static final int LENGTH_14_END = 1 << 14;

  private final byte @Nullable [] target;
  private long size;

  /// @param target large enough for all; null: the bytes are only counted
  RdbWriter(byte @Nullable [] target) {
    this.target = target;
  }

  /// One byte: a type or an opcode.
  public void octet(int octet) {
    if (target != null) {
      target[(int) size] = (byte) octet;
    }
    size++;
  }

  /// An unsigned number of 64 bits in the encoding of lengths.
  public void length(long length) {
    if (length >>> Integer.SIZE != 0) {
      octet(RdbReader.LENGTH_64);
      bigEndian(length, Long.BYTES);
    } else if (length >= LENGTH_14_END) {
      octet(RdbReader.LENGTH_32);
      bigEndian(length, Integer.BYTES);
    } else if (length >= RdbReader.LENGTH_14) {
      bigEndian((RdbReader.LENGTH_14 << Byte.SIZE) | length, Short.BYTES);
    } else {
      octet((int) length);
    }
  }

  /// A string; as a number, if it is the digits of a small one.
  public void string(Bytes string) {
    string(string.array(), 0, string.length());
  }

  /// The string `array[from, to)`.
  public void string(byte[] array, int from, int to) {
    int length = to - from;
    long number =
        Int64Text.isInt64(array, from, length)
            ? Int64Text.parse(array, from, length)
            : Long.MAX_VALUE;
    if (number == (byte) number) {
      octet(RdbReader.INTEGER_8);
      littleEndian(number, Byte.BYTES);
    } else if (number == (short) number) {
      octet(RdbReader.INTEGER_16);
      littleEndian(number, Short.BYTES);
    } else if (number == (int) number) {
      octet(RdbReader.INTEGER_32);
      littleEndian(number, Integer.BYTES);
    } else {
      length(length);
      raw(array, from, to);
    }
  }

  /// The bytes `array[from, to)` as they are.
  public void raw(byte[] array, int from, int to) {
    if (target != null) {
      System.arraycopy(array, from, target, (int) size, to - from);
    }
    size += to - from;
  }

  /// Eight bytes, little endian: a time in milliseconds, the bits of a double.
  public void int64(long number) {
    littleEndian(number, Long.BYTES);
  }

  long size() {
    return size;
  }

  void littleEndian(long number, int width) {
    for (int i = 0; i < width; i++) {
      octet((int) (number >>> (i * Byte.SIZE)));
    }
  }

  private void bigEndian(long number, int width) {
    for (int i = width - 1; i >= 0; i--) {
      octet((int) (number >>> (i * Byte.SIZE)));
    }
  }
}
