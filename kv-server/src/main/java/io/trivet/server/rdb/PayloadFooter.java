package io.trivet.server.rdb;

import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// The end of a DUMP payload. All methods need a payload of at least [#BYTES].
///
/// ```
/// | body | RDB version: 2 bytes | CRC-64 of all before: 8 bytes |      little endian
/// ```
public final class PayloadFooter {
  public static final int BYTES = Short.BYTES + Long.BYTES;

  private PayloadFooter() {}

  /// Overwrites the last bytes of a payload whose body is complete.
  public static void write(byte[] payload, int version) {
    footer(payload).putShort((short) version).putLong(checksum(payload));
  }

  /// The version, which may be unknown.
  public static RdbVersion version(Bytes payload) {
    return new RdbVersion(Short.toUnsignedInt(footer(payload.array()).getShort()));
  }

  /// Whether the checksum matches.
  public static boolean isIntact(Bytes payload) {
    byte[] bytes = payload.array();
    return footer(bytes).getLong(bytes.length - Long.BYTES) == checksum(bytes);
  }

  private static ByteBuffer footer(byte[] payload) {
    return ByteBuffer.wrap(payload, payload.length - BYTES, BYTES).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static long checksum(byte[] payload) {
    return Crc64.of(payload, payload.length - Long.BYTES);
  }
}
