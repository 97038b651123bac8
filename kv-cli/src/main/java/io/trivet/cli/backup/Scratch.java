package io.trivet.cli.backup;

import io.trivet.storage.disk.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A folder of this process alone, which goes with all in it.
public record Scratch(Path path) implements AutoCloseable {

  static Scratch in(Path parent) throws IOException {
    Files.createDirectories(parent);
    return new Scratch(Files.createTempDirectory(parent, "scratch-"));
  }

  @Override
  public void close() throws IOException {
    RealDisk.deleteAt(path);
  }
}
