package io.trivet.storage.store;

import io.trivet.storage.platform.SystemError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/// Looks for damage to RocksDB's list of files: in a copy that RocksDB does not open, and the one
/// that RocksDB does not report: at a record whose type is one of a recycled log, its reader goes
/// round for ever.
///
/// ```
///  block of 32 KiB: record ... padding
///  record:          checksum (4) | length (2) | type (1) | bytes
/// ```
///
/// Numbers are little-endian. The checksum is the CRC-32C of type and bytes, masked.
final class RocksManifest {
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int LENGTH_AT = 4;
  private static final int TYPE_AT = 6;
  private static final int HEADER_BYTES = 7;

  /// A MANIFEST has padding, whole records, and first, middle and last parts of one.
  private static final int LAST_TYPE = 4;

  /// The mask of a checksum: it is rotated to the right, and a number is added.
  private static final int MASK_BITS = 15;

  private static final int MASK_DELTA = 0xa282ead8;

  private RocksManifest() {}

  /// @throws CorruptStoreException if a record has a type that nobody wrote, or a sector is bad
  static void check(Path directory) throws CorruptStoreException {
    Path file;
    ByteBuffer bytes;
    try {
      String name = Files.readString(directory.resolve("CURRENT"), StandardCharsets.US_ASCII);
      file = directory.resolve(name.strip());
      bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    } catch (IOException | InvalidPathException e) {
      if (e instanceof IOException && SystemError.IO_ERROR.isIn(e)) {
        throw new CorruptStoreException(directory.toString(), "the MANIFEST is unreadable", e);
      }
      return; // RocksDB says what is wrong with them
    }
    for (int block = 0; block < bytes.limit(); block += BLOCK_BYTES) {
      int end = Math.min(block + BLOCK_BYTES, bytes.limit());
      int at = block;
      while (at + HEADER_BYTES <= end && bytes.get(at + TYPE_AT) != 0) {
        if (Byte.toUnsignedInt(bytes.get(at + TYPE_AT)) > LAST_TYPE) {
          throw new CorruptStoreException(file.toString(), "no record at byte " + at, null);
        }
        at += HEADER_BYTES + bytes.getChar(at + LENGTH_AT);
      }
    }
  }

  /// Compares the checksums in the list of a copy, which no crash has left with half a record.
  ///
  /// @throws CorruptStoreException if a record is not as it was written
  static void checkWhole(Path file, String wayOut) throws IOException {
    checkStart(file, Files.size(file), wayOut);
  }

  /// The same for the first `length` bytes of a list that RocksDB may be appending to.
  static void checkStart(Path file, long length, String wayOut) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    String name = String.valueOf(file.getFileName());
    if (bytes.limit() < length) {
      throw new CorruptStoreException(name, "truncated at byte " + bytes.limit(), wayOut, null);
    }
    bytes.limit((int) length);
    for (int block = 0; block < bytes.limit(); block += BLOCK_BYTES) {
      int end = Math.min(block + BLOCK_BYTES, bytes.limit());
      for (int at = block, next; at + HEADER_BYTES <= end; at = next) {
        next = at + HEADER_BYTES + bytes.getChar(at + LENGTH_AT);
        if (next > end || bytes.getInt(at) != checksum(bytes.array(), at + TYPE_AT, next)) {
          throw new CorruptStoreException(name, "wrong checksum at byte " + at, wayOut, null);
        }
      }
    }
  }

  private static int checksum(byte[] bytes, int from, int to) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, to - from);
    return masked(crc);
  }

  /// A checksum as RocksDB stores it.
  static int masked(CRC32C crc) {
    return Integer.rotateRight((int) crc.getValue(), MASK_BITS) + MASK_DELTA;
  }
}
