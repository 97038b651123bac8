package io.trivet.raft.jraft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.zip.CRC32C;

/// A small file that is always replaced as a whole: a reader finds the old bytes or the new ones.
/// Persistent: never change, never reuse a number.
///
/// ```
///  0                4                8                12               16
///  +----------------+----------------+----------------+----------------+----------------
///  | magic "TVRS"   | kind           | payload bytes  | crc            | payload      ...
///  +----------------+----------------+----------------+----------------+----------------
/// ```
///
/// | field | meaning |
/// |---|---|
/// | kind | what the payload is, with its format; a reader refuses a kind it did not ask for |
/// | payload bytes | 0 to 1 MiB; the file has no more |
/// | crc | CRC-32C of bytes 0 to 12 followed by the payload |
///
/// All numbers are big-endian.
///
/// Threads: one writer at a time.
final class SealedFile {

  private static final int MAGIC = 0x5456_5253;
  private static final int CRC_AT = 12;
  private static final int HEADER_BYTES = 16;
  private static final int MAX_PAYLOAD_BYTES = 1 << 20;
  private static final String UNFINISHED = ".tmp";

  /// All that this version writes. One of them in the wrong file is a misdirected write; any other
  /// is a newer format.
  private static final Set<Integer> KINDS = Set.of(1, 2, 3, 4, 5, 6, 16, 20, 21, 22);

  private final Path path;
  private final int kind;

  /// @param kind of the payload; never reused for another format
  SealedFile(Path path, int kind) {
    this.path = path;
    this.kind = kind;
  }

  /// The payload.
  ///
  /// @throws CorruptRaftFileException if there is no file, or not what was written, or it is of a
  ///   newer format
  ByteBuffer read() throws IOException {
    byte[] bytes = bytes();
    if (bytes.length < HEADER_BYTES) {
      throw new CorruptRaftFileException(path, 0, "a length of " + bytes.length + " bytes");
    }
    ByteBuffer whole = ByteBuffer.wrap(bytes);
    if (whole.getInt(0) != MAGIC
        || whole.getInt(8) != bytes.length - HEADER_BYTES
        || whole.getInt(CRC_AT) != crc(whole)) {
      throw new CorruptRaftFileException(path, 0, "checksum mismatch");
    }
    if (whole.getInt(4) != kind) {
      String kinds = "kind %d instead of %d".formatted(whole.getInt(4), kind);
      throw KINDS.contains(whole.getInt(4))
          ? new CorruptRaftFileException(path, 4, kinds)
          : CorruptRaftFileException.foreign(path, "written by a newer version, " + kinds);
    }
    return whole.position(HEADER_BYTES).slice();
  }

  /// Replaces the payload by the remaining bytes of `payload`; they are durable on return.
  void replace(ByteBuffer payload) throws IOException {
    int bytes = payload.remaining();
    if (bytes > MAX_PAYLOAD_BYTES) {
      throw new IllegalArgumentException("payload of %d bytes in %s".formatted(bytes, path));
    }
    ByteBuffer whole = ByteBuffer.allocate(HEADER_BYTES + bytes);
    whole.putInt(MAGIC).putInt(kind).putInt(bytes).putInt(0).put(payload.duplicate()).flip();
    whole.putInt(CRC_AT, crc(whole));
    replace(path, whole);
  }

  /// Replaces a whole file; the bytes are durable under its name on return.
  static void replace(Path path, ByteBuffer whole) throws IOException {
    Path unfinished = path.resolveSibling(path.getFileName() + UNFINISHED);
    try (FileChannel file =
        FileChannel.open(
            unfinished,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      while (whole.hasRemaining()) {
        file.write(whole);
      }
      file.force(true);
    }
    Files.move(unfinished, path, StandardCopyOption.ATOMIC_MOVE);
    syncName(path);
  }

  /// The bytes of a whole file.
  ///
  /// @throws CorruptRaftFileException if it opens and cannot be read: at a bad sector, and at a
  ///   flipped bit on btrfs or ZFS, which check their own checksums
  /// @throws FileSystemException if it does not open, as for lack of permission or descriptors
  static byte[] readAll(Path path) throws IOException {
    try {
      return Files.readAllBytes(path);
    } catch (FileSystemException e) {
      throw e;
    } catch (IOException e) {
      throw new CorruptRaftFileException(
          path, 0, "the file is unreadable (" + e.getMessage() + ")");
    }
  }

  /// Whether it is the temporary file of a replacement.
  static boolean isUnfinished(Path file) {
    return file.toString().endsWith(UNFINISHED);
  }

  /// Creates the directory of a file for its owner alone, unless it exists, and makes its name
  /// durable: a power cut would otherwise take it away with everything that was synced inside it.
  static void createDirectoryOf(Path file) throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null) {
      return;
    }
    if (!Files.isDirectory(directory)) {
      createDirectoryOf(directory);
      Files.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    try {
      syncName(directory);
    } catch (AccessDeniedException e) {
      // A parent that this user cannot read has no entry that this process made.
    }
  }

  /// Makes the name of a file or directory durable.
  static void syncName(Path path) throws IOException {
    Path parent = path.toAbsolutePath().getParent();
    if (parent == null) {
      return; // the root has no name
    }
    try (FileChannel names = FileChannel.open(parent, StandardOpenOption.READ)) {
      names.force(true);
    }
  }

  private byte[] bytes() throws IOException {
    try {
      long size = Files.size(path);
      if (size > HEADER_BYTES + MAX_PAYLOAD_BYTES) {
        throw new CorruptRaftFileException(path, 0, "a length of " + size + " bytes");
      }
      return readAll(path);
    } catch (NoSuchFileException e) {
      throw new CorruptRaftFileException(path, 0, "the file is gone");
    }
  }

  private static int crc(ByteBuffer whole) {
    CRC32C crc = new CRC32C();
    crc.update(whole.duplicate().position(0).limit(CRC_AT));
    crc.update(whole.duplicate().position(HEADER_BYTES));
    return (int) crc.getValue();
  }
}
