package io.trivet.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The filter of a file with many rows is not read anew for each row that is looked for.
final class LargeFilterTest {
  private static final int ROWS = 1_000_000;

  @TempDir Path directory;

  /// Beside so small a write buffer the file counts as one of a compaction: nothing of it is
  /// pinned.
  @Test
  void staysInTheCache() throws IOException {
    RocksOptions options =
        RocksOptions.defaults().withCache(new BlockCache(8 << 20)).withWriteBufferBytes(1 << 16);
    RocksHome home = new RocksHome(directory.resolve("store"), options);
    StoreBatch first = new StoreBatch();
    for (int i = 0; i < ROWS; i++) {
      first.put(key(2 * i), new byte[0]);
    }
    home.create(first);
    try (CheckpointStore store = home.open()) {
      for (int i = 0; i < ROWS; i += 1_000) {
        assertThat(store.get(key(2 * i + 1))).isNull();
      }
      assertThat(store.figures().cacheBytes()).as("ten bits a row").isGreaterThan(ROWS);
      int ruledOut = 0;
      for (int i = 0; i < ROWS; i += 1_000) {
        assertThat(store.mayHave(key(2 * i))).isTrue();
        ruledOut += store.mayHave(key(2 * i + 1)) ? 0 : 1;
      }
      assertThat(ruledOut).as("absent rows, of 1,000").isGreaterThan(950);
    }
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
