package io.trivet.storage.member;

import io.trivet.storage.keyspace.AccessHistory;
import io.trivet.storage.keyspace.Keyspace;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries a cache's [AccessHistory] from a clean shutdown to the next start. It is only a hint, so
/// it is not synced, and no failure stops the server.
///
/// ```
///  hash seed u64 | kind u8: 1 LRU, 2 LFU | word u64 ... | CRC-32C of all before, u32
/// ```
///
/// Persistent, big-endian: never change. A file of another seed or kind is ignored.
///
/// Threads: the one that opens or closes the storage.
public final class AccessHistoryFile {
  static final String NAME = "access-history";

  private static final Logger LOG = LoggerFactory.getLogger(AccessHistoryFile.class);
  private static final int LRU = 1;
  private static final int LFU = 2;
  private static final int OTHER_BYTES = Long.BYTES + 1 + Integer.BYTES;

  /// The history of one copy takes at most a 64th of the heap, and 64 MiB.
  private static final int MAX_KEYS =
      Math.clamp(Runtime.getRuntime().maxMemory() / 64 / Long.BYTES, 2, 8 << 20);

  private AccessHistoryFile() {}

  /// Writes the file, if the storage is a persistent cache. It is open, and serves no more clients.
  public static void save(Path directory, Storage storage, long nowMs) {
    Keyspace keyspace = storage.keyspace();
    if (keyspace.isVolatile() || !storage.evictor().policy().deletes()) {
      return;
    }
    long[] words = AccessHistory.collect(keyspace, MAX_KEYS, nowMs);
    if ((long) words.length * Long.BYTES > storage.diskReserve().spareBytes()) {
      return;
    }
    CRC32C crc = new CRC32C();
    try (DataOutputStream out =
        new DataOutputStream(
            new CheckedOutputStream(
                new BufferedOutputStream(Files.newOutputStream(directory.resolve(NAME))), crc))) {
      out.writeLong(keyspace.hashSeed());
      out.writeByte(keyspace.accessClock().countsFrequency() ? LFU : LRU);
      for (long word : words) {
        out.writeLong(word);
      }
      out.writeInt((int) crc.getValue());
    } catch (IOException e) {
      warn(e);
    }
  }

  /// Reads the file, if there is one, and deletes it: after a crash it would be out of date.
  static void load(Path directory, Keyspace keyspace, long nowMs) {
    Path file = directory.resolve(NAME);
    try {
      if (Files.exists(file)) {
        try {
          keyspace.accessClock().history(read(file, keyspace.hashSeed(), nowMs));
        } finally {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      warn(e);
    }
  }

  private static AccessHistory read(Path file, long hashSeed, long nowMs) throws IOException {
    long count = Math.max(0, Files.size(file) - OTHER_BYTES) / Long.BYTES;
    if (count > 2L * MAX_KEYS) {
      throw new IOException(file + " is too large for this heap");
    }
    CRC32C crc = new CRC32C();
    try (DataInputStream in =
        new DataInputStream(
            new CheckedInputStream(new BufferedInputStream(Files.newInputStream(file)), crc))) {
      long seed = in.readLong();
      int kind = in.readByte();
      long[] words = new long[(int) count];
      for (int i = 0; i < words.length; i++) {
        words[i] = in.readLong();
      }
      if ((int) crc.getValue() != in.readInt()) {
        throw new IOException(file + " has a wrong checksum");
      }
      return seed == hashSeed && (kind == LRU || kind == LFU)
          ? new AccessHistory(words, kind == LFU, nowMs)
          : AccessHistory.NONE;
    }
  }

  private static void warn(IOException cause) {
    LOG.warn(
        "access statistics are not kept over this restart, so hot keys may be evicted reason={}",
        cause.toString());
  }
}
