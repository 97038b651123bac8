package io.trivet.storage.store;

import io.trivet.storage.platform.SystemError;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/// Verifies one of RocksDB's blob files, which its Java API cannot do.
///
/// ```
///  header  magic (4) | version 1 (4) | zeroes (5) | compression (1) | zeroes (16)
///  record  key length (8) | value length (8) | zeroes (8) | checksum of those (4)
///          | checksum of key and value (4) | key | value
///  footer  magic (4) | number of records (8) | zeroes (16) | checksum of those (4)
/// ```
///
/// The layout is that of RocksDB's `db/blob/blob_log_format.h`: little-endian, with checksums as in
/// [RocksManifest]. The header has no checksum, so any other than the one above is corrupt.
///
/// Threads: any.
final class BlobFile {
  static final String SUFFIX = ".blob";

  private static final int MAGIC = 0x00248f37;
  private static final int HEADER_BYTES = 30;
  private static final int COMPRESSION_AT = 13;
  private static final int RECORD_HEADER_BYTES = 32;
  private static final int RECORD_CHECKSUMS_AT = 24;
  private static final int FOOTER_BYTES = 32;
  private static final int BUFFER_BYTES = 128 << 10;

  private final DataInputStream input;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private long position;

  private BlobFile(DataInputStream input) {
    this.input = input;
  }

  /// See [StoreFile#check].
  static void check(Path file, String wayOut) throws IOException {
    String name = String.valueOf(file.getFileName());
    try (var input =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES))) {
      BlobFile blobs = new BlobFile(input);
      if (!blobs.isValid(Files.size(file) - FOOTER_BYTES)) {
        throw new CorruptStoreException(
            name, "wrong header or checksum before byte " + blobs.position, wayOut, null);
      }
    } catch (EOFException e) {
      throw new CorruptStoreException(name, "the file is truncated", wayOut, e);
    } catch (IOException e) {
      throw e instanceof NoSuchFileException || SystemError.IO_ERROR.isIn(e)
          ? new CorruptStoreException(name, "the file is missing or unreadable", wayOut, e)
          : e;
    }
  }

  /// Whether RocksDB has finished writing the file. Reads only its last bytes.
  static boolean hasFooter(Path file) throws IOException {
    try (InputStream input = Files.newInputStream(file)) {
      input.skipNBytes(Files.size(file) - FOOTER_BYTES);
      byte[] end = input.readNBytes(FOOTER_BYTES);
      return end.length == FOOTER_BYTES
          && isFooter(ByteBuffer.wrap(end).order(ByteOrder.LITTLE_ENDIAN));
    } catch (NoSuchFileException _) {
      return false;
    }
  }

  private static boolean isFooter(ByteBuffer bytes) {
    return hasChecksumAt(bytes, FOOTER_BYTES - Integer.BYTES) && bytes.getInt(0) == MAGIC;
  }

  private boolean isValid(long footerAt) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    header.putInt(MAGIC).putInt(1).put(COMPRESSION_AT, RocksSettings.BLOB_COMPRESSION.getValue());
    if (!read(HEADER_BYTES).equals(header.clear())) {
      return false;
    }
    long records = 0;
    for (; position < footerAt; records++) {
      if (!isRecordValid()) {
        return false;
      }
    }
    ByteBuffer footer = read(FOOTER_BYTES);
    return isFooter(footer) && footer.getLong(Integer.BYTES) == records;
  }

  private boolean isRecordValid() throws IOException {
    ByteBuffer header = read(RECORD_HEADER_BYTES);
    if (!hasChecksumAt(header, RECORD_CHECKSUMS_AT)) {
      return false;
    }
    int expected = header.getInt(RECORD_CHECKSUMS_AT + Integer.BYTES);
    CRC32C crc = new CRC32C();
    for (long rest = header.getLong(0) + header.getLong(Long.BYTES);
        rest > 0;
        rest -= BUFFER_BYTES) {
      crc.update(read((int) Math.min(rest, BUFFER_BYTES)));
    }
    return RocksManifest.masked(crc) == expected;
  }

  private static boolean hasChecksumAt(ByteBuffer bytes, int at) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, at));
    return RocksManifest.masked(crc) == bytes.getInt(at);
  }

  /// The result is valid until the next call.
  private ByteBuffer read(int bytes) throws IOException {
    input.readFully(buffer, 0, bytes);
    position += bytes;
    return ByteBuffer.wrap(buffer, 0, bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
