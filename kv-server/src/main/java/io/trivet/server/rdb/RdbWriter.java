package io.trivet.server.rdb;

import io.trivet.server.bytes.Int64Text;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Writes what [RdbReader] reads. Strings are never compressed, which no reader demands.
public final class RdbWriter {
  private static final int LENGTH_14_END = 1 << 14;

  private static final int BUFFER_BYTES = 64 << 10;

  private final byte @Nullable [] target;
  private final @Nullable OutputStream stream;
  private long size; // since the last drain
  private long drainedCrc;

  /// @param target large enough for all; null: the bytes are only counted
  public RdbWriter(byte @Nullable [] target) {
    this(target, null);
  }

  private RdbWriter(byte @Nullable [] target, @Nullable OutputStream stream) {
    this.target = target;
    this.stream = stream;
  }

  /// A writer of any number of bytes, whose methods throw [UncheckedIOException]; [#drain] ends it.
  public static RdbWriter into(OutputStream stream) {
    return new RdbWriter(new byte[BUFFER_BYTES], stream);
  }

  /// One byte: a type or an opcode.
  public void octet(int octet) {
    if (target != null) {
      if (size == target.length) {
        drain();
      }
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
    if (target == null) {
      size += to - from;
      return;
    }
    for (int at = from; at < to; ) {
      if (size == target.length) {
        drain();
      }
      int bytes = Math.min(to - at, target.length - (int) size);
      System.arraycopy(array, at, target, (int) size, bytes);
      size += bytes;
      at += bytes;
    }
  }

  /// Eight bytes, little endian: a time in milliseconds, the bits of a double.
  public void int64(long number) {
    littleEndian(number, Long.BYTES);
  }

  /// Hands what was written to the stream; returns the CRC-64 of all that it has got.
  public long drain() {
    byte[] bytes = Objects.requireNonNull(target);
    try {
      Objects.requireNonNull(stream, "more bytes than were measured").write(bytes, 0, (int) size);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    drainedCrc = Crc64.continued(drainedCrc, bytes, (int) size);
    size = 0;
    return drainedCrc;
  }

  /// The bytes written since the last [#drain].
  public long size() {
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
