package io.trivet.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The memory that the index of a collection's pages takes in the block cache.
final class IndexSizeTest {
  private static final int PAGES = 4_000;
  private static final int KEY_BYTES = 300;

  @TempDir Path directory;

  @Test
  void doesNotRepeatTheKeyForEachPage() throws IOException {
    RocksHome home = new RocksHome(directory.resolve("store"), RocksOptions.defaults());
    StoreBatch pages = new StoreBatch();
    for (long id = 0; id < PAGES; id++) {
      byte[] row = ByteBuffer.allocate(KEY_BYTES + Long.BYTES).putLong(KEY_BYTES, id).array();
      pages.put(row, new byte[4_096]);
    }
    home.create(pages);
    try (CheckpointStore store = home.open()) { // which pins the index of level 0
      assertThat(store.figures().cacheBytes())
          .isBetween((long) PAGES * KEY_BYTES / 32, (long) PAGES * KEY_BYTES / 2);
    }
  }
}
