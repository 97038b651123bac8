package io.trivet.storage.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/// Looks for the one damage to RocksDB's list of files that RocksDB does not report: at a record
/// whose type is one of a recycled log, its reader goes round for ever.
///
/// ```
///  block of 32 KiB: record ... padding
///  record:          checksum (4) | length (2) | type (1) | bytes
/// ```
final class RocksManifest {
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int LENGTH_AT = 4;
  private static final int TYPE_AT = 6;
  private static final int HEADER_BYTES = 7;

  /// A MANIFEST has padding, whole records, and first, middle and last parts of one.
  private static final int LAST_TYPE = 4;

  private RocksManifest() {}

  /// @throws CorruptStoreException if a record has a type that nobody wrote
  static void check(Path directory) throws CorruptStoreException {
    Path file;
    ByteBuffer bytes;
    try {
      String name = Files.readString(directory.resolve("CURRENT"), StandardCharsets.US_ASCII);
      file = directory.resolve(name.strip());
      bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    } catch (IOException | InvalidPathException e) {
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
}
