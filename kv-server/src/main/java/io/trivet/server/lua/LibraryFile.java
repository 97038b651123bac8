package io.trivet.server.lua;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/// Where Lua's native library is: in a folder of `java.library.path`, beside RocksDB's.
final class LibraryFile {
  static final String NAME =
      System.getProperty("os.arch").equals("aarch64") ? "liblua51arm64.so" : "liblua5164.so";

  private LibraryFile() {}

  static Optional<Path> find() {
    return Arrays.stream(System.getProperty("java.library.path", "").split(File.pathSeparator))
        .map(folder -> Path.of(folder, NAME))
        .filter(Files::isRegularFile)
        .findFirst();
  }
}
