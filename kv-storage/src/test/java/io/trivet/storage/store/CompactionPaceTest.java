package io.trivet.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RateLimiter;

@Timeout(60)
final class CompactionPaceTest {
  private final SplittableRandom random = new SplittableRandom(1);

  @TempDir Path folder;

  @Test
  void compactionsAreHeldUnlessTheyAreBehindAndReadsAreNot() throws StoreException {
    try (RocksStore store = RocksStore.open(folder, RocksOptions.defaults(), true)) {
      RateLimiter limiter = store.pace().limiter();
      addFiles(store, 15);
      long ofFlushes = limiter.getTotalBytesThrough();
      assertThat(ofFlushes).isLessThan(15 * 100 * 1000 / 5);
      assertThat(store.get(new byte[] {70})).isNotNull();
      assertThat(limiter.getTotalBytesThrough()).isEqualTo(ofFlushes);
      assertThat(limiter.getBytesPerSecond()).isEqualTo(CompactionPace.LEAST_BYTES_A_SECOND);

      addFiles(store, 1);
      assertThat(limiter.getBytesPerSecond()).isEqualTo(CompactionPace.UNLIMITED);

      store.compact();
      while (store.figures().pendingCompactionBytes() > 0) {
        Thread.onSpinWait();
      }
      assertThat(limiter.getTotalBytesThrough()).isGreaterThan(16 * 100 * 1000);
      addFiles(store, 1);
      assertThat(limiter.getBytesPerSecond()).isEqualTo(CompactionPace.LEAST_BYTES_A_SECOND);

      store.pace().adjust(60L << 30, 0);
      assertThat(limiter.getBytesPerSecond()).isEqualTo(1L << 30);
    }
  }

  private void addFiles(RocksStore store, int files) throws StoreException {
    for (int file = 0; file < files; file++) {
      StoreBatch batch = new StoreBatch();
      for (byte key = 0; key < 100; key++) {
        byte[] value = new byte[1000];
        random.nextBytes(value);
        batch.put(new byte[] {key}, value);
      }
      store.write(batch);
      store.flush();
    }
  }
}
