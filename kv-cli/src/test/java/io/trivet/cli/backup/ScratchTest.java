package io.trivet.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The removal of scratch directories that killed commands have left.
final class ScratchTest {
  @Test
  void removesAbandonedDirectoriesAndNoOthers(@TempDir Path parent) throws IOException {
    try (Scratch running = Scratch.in(parent)) {
      Path abandoned = Files.createDirectory(parent.resolve(".kv-scratch-1"));
      Files.createFile(abandoned.resolve("lock"));
      Files.createDirectories(abandoned.resolve("data/wal"));
      Path ofEarlierRelease = Files.createDirectory(parent.resolve(".kv-scratch-2"));
      Path unrelated = Files.createDirectory(parent.resolve("other"));
      Files.createFile(unrelated.resolve("lock"));
      Files.createSymbolicLink(parent.resolve(".kv-scratch-3"), unrelated);

      Scratch.in(parent).close();

      assertThat(abandoned).doesNotExist();
      assertThat(running.path()).isEmptyDirectory();
      assertThat(ofEarlierRelease).exists();
      assertThat(unrelated.resolve("lock")).exists();
    }
  }

  @Test
  void worksOnAFileSystemWithoutLocks(@TempDir Path parent) throws IOException {
    Scratch.Locker unsupported =
        _ -> {
          throw new IOException("No locks available");
        };
    try (Scratch scratch = Scratch.in(parent, unsupported)) {
      assertThat(scratch.path()).isEmptyDirectory();
      assertThat(scratch.path().resolveSibling("lock")).as("would look abandoned").doesNotExist();
    }
    assertThat(parent).isEmptyDirectory();
  }
}
