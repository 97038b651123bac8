package io.trivet.server;

import io.trivet.server.config.FileText;
import java.io.IOException;
import java.nio.file.Path;

/// A file with a password or a key, for tools: they must find in it what the server finds.
public final class SecretFile {
  private SecretFile() {}

  /// Its text, whichever way it was saved: bytes, one in each char.
  ///
  /// @throws IOException if it cannot be read or is no text; the message then names the file
  public static String read(Path file) throws IOException {
    return FileText.read(file);
  }

  /// The same for a file in the PEM format, in which anything may surround the blocks, NULs too.
  public static String readPem(Path file) throws IOException {
    return FileText.readPem(file);
  }
}
