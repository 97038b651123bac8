package io.trivet.storage.member;

import io.trivet.storage.disk.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// An empty file that allows a single node to write format 4. Data without it must stay readable
/// for the previous release (ADR 0162).
public final class FinalizedMark {
  /// Persistent: never change, never reuse.
  public static final String NAME = "finalized-4";

  private FinalizedMark() {}

  /// Whether a data directory has the mark.
  public static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(NAME));
  }

  /// Marks a data directory; durable on return.
  public static void writeTo(Path directory) throws IOException {
    Files.write(directory.resolve(NAME), new byte[0]);
    RealDisk.at(directory).syncDirectory();
  }
}
