package io.trivet.cli.importing;

import io.trivet.cli.rdb.CommandReader;
import io.trivet.cli.rdb.DamagedInputException;
import io.trivet.cli.rdb.RedisInput;
import io.trivet.cli.rdb.SnapshotReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Walks through the snapshots and commands of [DataFiles]. A position is a byte offset in the
/// concatenation of all files.
final class FileRecords {
  /// Consumes the records.
  interface Reader {
    /// Reads a whole snapshot.
    void snapshot(RedisInput input) throws IOException;

    /// Reads one command.
    void command(RedisInput input) throws IOException;

    /// Whether the commands so far end between MULTI and EXEC.
    boolean isInTransaction();
  }

  private FileRecords() {}

  /// Reads all files, and returns false if the last one is truncated. As with `aof-load-truncated`,
  /// that is no error: the incomplete command was never acknowledged.
  ///
  /// @param consequence is appended to the message about a corrupt file
  static boolean read(DataFiles data, Reader reader, String consequence) throws IOException {
    boolean isComplete = true;
    long position = 0;
    for (Path file : data.files()) {
      requireKnownBeginning(file);
      try (RedisInput input = DataFiles.open(file, position)) {
        long end = position + DataFiles.contentBytes(file);
        isComplete = read(input, end, file.equals(data.last()), reader);
      } catch (DamagedInputException | EOFException e) {
        String base = position == 0 ? "" : " (this file starts at byte %,d)".formatted(position);
        throw new IOException("%s: %s%s. %s".formatted(file, e.getMessage(), base, consequence), e);
      }
      position += Files.size(file);
    }
    return isComplete;
  }

  private static void requireKnownBeginning(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String head = new String(in.readNBytes(9), StandardCharsets.ISO_8859_1);
      if (!head.matches("(?s)REDIS\\d{4}|VALKEY\\d{3}|\\*\\d*(\r.*)?|#TS:.*")) {
        throw new IOException(
            file + " is not an RDB or AOF file. If it is compressed, decompress it first");
      }
    }
  }

  private static boolean read(RedisInput input, long end, boolean isLast, Reader reader)
      throws IOException {
    if (SnapshotReader.isNext(input)) {
      reader.snapshot(input);
    }
    try {
      while (CommandReader.hasNext(input, end)) {
        reader.command(input);
      }
      if (reader.isInTransaction()) {
        throw new EOFException("the file ends inside a transaction");
      }
      return true;
    } catch (EOFException e) {
      if (!isLast) {
        throw e;
      }
      return false;
    }
  }
}
