package io.trivet.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How many table files a store keeps open. Opening one again reads its whole index and filter.
final class OpenFilesTest {
  private static final int FILES = 48;

  /// RocksDB keeps so many descriptors for its other files.
  private static final int OTHER_FILES = 10;

  @TempDir Path directory;

  @BeforeEach
  void writeFiles() throws IOException {
    try (RocksStore store = RocksStore.open(directory, RocksOptions.defaults(), true)) {
      for (byte key = 0; key < FILES; key++) {
        StoreBatch batch = new StoreBatch();
        batch.put(new byte[] {key}, new byte[1]);
        store.write(batch);
        store.flush();
      }
    }
  }

  @Test
  void opensAllFilesAtTheStartAndKeepsItsLimit() throws IOException {
    RocksOptions options = RocksOptions.defaults().withOpenFiles(4 * FILES);
    try (RocksStore store = RocksStore.open(directory, options, false)) {
      assertThat(openTables()).isEqualTo(FILES);
      assertThat(store.get(new byte[] {FILES - 1})).isNotNull();
      try (Stream<Path> files = Files.list(directory)) {
        Path newest =
            files
                .filter(file -> file.toString().contains("OPTIONS-"))
                .max(Path::compareTo)
                .orElseThrow();
        assertThat(newest).content().contains("max_open_files=" + 4 * FILES);
      }
    }
  }

  @Test
  void usesAllItsDescriptorsAndNoMore() throws IOException {
    assertThat(openAfterReadingAll(FILES + OTHER_FILES)).isEqualTo(FILES);
    assertThat(openAfterReadingAll(32)).isEqualTo(32 - OTHER_FILES);
  }

  private long openAfterReadingAll(int openFiles) throws IOException {
    RocksOptions options = RocksOptions.defaults().withOpenFiles(openFiles);
    try (RocksStore store = RocksStore.open(directory, options, false)) {
      for (byte key = 0; key < FILES; key++) {
        assertThat(store.get(new byte[] {key})).isNotNull();
      }
      return openTables();
    }
  }

  private long openTables() throws IOException {
    long count = 0;
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors.toList()) {
        count += isTable(descriptor) ? 1 : 0;
      }
    }
    return count;
  }

  private boolean isTable(Path descriptor) throws IOException {
    try {
      Path file = Files.readSymbolicLink(descriptor);
      return file.startsWith(directory.toRealPath()) && file.toString().endsWith(".sst");
    } catch (NoSuchFileException _) {
      return false; // closed meanwhile
    }
  }
}
