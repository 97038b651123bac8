package io.trivet.storage.member;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;

/// The folder in a node's directory in which a restore or an import works. It is there, durably,
/// from before the first file until all are in their place: beside it nothing is data.
public final class UnfinishedRestore {

  /// Begins its name. Persistent: never change, never reuse.
  public static final String PREFIX = "restoring-";

  private UnfinishedRestore() {}

  /// Refuses a directory that has one. Whether it can be used otherwise is left to its user.
  ///
  /// @throws IOException if it has; the message says what to do
  public static void requireNoneIn(Path directory) throws IOException {
    if (!Files.isDirectory(directory) || !Files.isReadable(directory)) {
      return;
    }
    try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, PREFIX + "[0-9]*")) {
      Iterator<Path> left = found.iterator();
      if (left.hasNext()) {
        throw new IOException(
            ("%s has %s: a restore or an import runs there, or was interrupted. If none runs,"
                    + " delete all in that dir and restore again, or import")
                .formatted(directory.toAbsolutePath(), left.next().getFileName()));
      }
    }
  }
}
