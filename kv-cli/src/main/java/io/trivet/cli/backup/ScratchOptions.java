package io.trivet.cli.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/// Where data is unpacked that is not to stay.
public final class ScratchOptions {
  @Option(
      names = "--scratch",
      paramLabel = "DIR",
      description = "Directory for temporary data; the system's by default.")
  private Path parent = Path.of(System.getProperty("java.io.tmpdir"));

  Path parent() throws IOException {
    return Files.createDirectories(parent);
  }

  /// A new, empty directory.
  public Scratch make() throws IOException {
    return Scratch.in(parent);
  }
}
