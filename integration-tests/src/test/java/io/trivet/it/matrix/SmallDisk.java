package io.trivet.it.matrix;

import io.trivet.it.nemesis.Command;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/// A tmpfs that can be filled to just below the servers' disk reserve. Mounting it needs root.
final class SmallDisk implements AutoCloseable {
  private static final long LEFT_BYTES = 200 << 20;
  private static final long SIZE_BYTES = 4L << 30;

  private final Path directory;

  SmallDisk(Path directory) {
    this.directory = directory;
    Command.run("mount", "-t", "tmpfs", "-o", "size=" + SIZE_BYTES, "tmpfs", directory.toString());
    Command.run("fallocate", "-l", "" + SIZE_BYTES / 2, directory.resolve("other").toString());
  }

  /// Shrinks the volume, which is faster than writing. The reserve is at most an eighth of the
  /// volume, so another file keeps that large enough.
  void fill() throws IOException {
    FileStore store = Files.getFileStore(directory);
    long usedBytes = store.getTotalSpace() - store.getUsableSpace();
    resize(usedBytes + LEFT_BYTES);
  }

  void free() {
    resize(SIZE_BYTES);
  }

  private void resize(long bytes) {
    Command.run("mount", "-o", "remount,size=" + bytes, directory.toString());
  }

  @Override
  public void close() {
    Command.run("umount", directory.toString());
  }
}
