package io.trivet.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BlockCacheTest {
  private static final int ROWS = 200;
  private static final int ROW_BYTES = 8_000;

  private final BlockCache cache = new BlockCache(16 << 20);

  @TempDir Path directory;

  @Test
  void storesShareItsMemoryButNotTheirRowsAndOutliveEachOther() throws IOException {
    try (CheckpointStore staying = open('a')) {
      try (CheckpointStore leaving = open('b')) {
        readsAll(leaving, 'b');
        assertThat(staying.figures().cacheBytes()).isGreaterThan(ROWS * ROW_BYTES / 2);
        readsAll(staying, 'a');
      }
      readsAll(staying, 'a');
      assertThat(staying.figures().cacheBytes()).isGreaterThan(ROWS * ROW_BYTES);
    }
    assertThat(cache.usedBytesOfEach()).isZero();
  }

  @Test
  void keepsItsSizeWhileAStoreIsOpen() throws IOException {
    try (CheckpointStore _ = open('a')) {
      assertThat(cache.resizeIfUnused(32 << 20)).isEqualTo(16 << 20);
    }
    assertThat(cache.resizeIfUnused(32 << 20)).isEqualTo(32 << 20);
  }

  private CheckpointStore open(char letter) throws IOException {
    RocksHome home =
        new RocksHome(
            directory.resolve("store-" + letter), RocksOptions.defaults().withCache(cache));
    StoreBatch rows = new StoreBatch();
    for (int i = 0; i < ROWS; i++) {
      rows.put(new byte[] {(byte) i}, value(letter));
    }
    home.create(rows);
    return home.open();
  }

  private static void readsAll(CheckpointStore store, char letter) throws IOException {
    for (int i = 0; i < ROWS; i++) {
      assertThat(store.get(new byte[] {(byte) i})).isEqualTo(value(letter));
    }
  }

  private static byte[] value(char letter) {
    byte[] value = new byte[ROW_BYTES];
    Arrays.fill(value, (byte) letter);
    return value;
  }
}
