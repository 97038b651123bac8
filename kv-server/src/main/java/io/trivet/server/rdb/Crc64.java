package io.trivet.server.rdb;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// The checksum of payloads: CRC-64 with Jones's polynomial, reflected, starting from 0, not
/// inverted at the end. It takes eight bytes per step, or it would dominate reading a file.
public final class Crc64 {
  private static final long REFLECTED_POLYNOMIAL = 0x95AC9329AC4BC9B5L;
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /// At `256 * n + b`, the checksum of the byte b followed by n zeros.
  private static final long[] TABLE = table();

  private Crc64() {}

  /// Of `bytes[0, length)`.
  static long of(byte[] bytes, int length) {
    return continued(0, bytes, length);
  }

  /// Of the bytes whose checksum is `before`, followed by `bytes[0, length)`.
  public static long continued(long before, byte[] bytes, int length) {
    long crc = before;
    int at = 0;
    for (; at <= length - Long.BYTES; at += Long.BYTES) {
      long word = crc ^ (long) LONGS.get(bytes, at);
      crc = 0;
      for (int i = 0; i < Long.BYTES; i++) {
        crc ^= TABLE[256 * (7 - i) + ((int) (word >>> (8 * i)) & 0xFF)];
      }
    }
    for (; at < length; at++) {
      crc = TABLE[((int) crc ^ bytes[at]) & 0xFF] ^ (crc >>> 8);
    }
    return crc;
  }

  private static long[] table() {
    long[] table = new long[256 * Long.BYTES];
    for (int i = 0; i < table.length; i++) {
      long crc = i < 256 ? i : table[i - 256];
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        crc = (crc >>> 1) ^ ((crc & 1) == 0 ? 0 : REFLECTED_POLYNOMIAL);
      }
      table[i] = crc;
    }
    return table;
  }
}
