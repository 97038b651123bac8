package io.trivet.it.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;

/// The current servers that Trivet is compared with. `integration-tests/reference-server` has their
/// versions.
public enum Reference {
  REDIS,
  VALKEY;

  private static final Path INSTALLER = Path.of("reference-server").toAbsolutePath();

  /// The path of the server, which is installed first if it is missing.
  String executable() {
    try {
      Process process = new ProcessBuilder(INSTALLER.toString(), toString()).start();
      String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
      String path = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        throw new IllegalStateException("cannot install " + this + ":\n" + errors);
      }
      return path.strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
