package io.trivet.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Env;
import org.rocksdb.Priority;

/// All stores of a process share the threads that compact.
final class RocksCloseTest {
  @TempDir private Path directory;

  @Test
  void closeDoesNotWaitForAQueuedCompaction() throws Exception {
    RocksStore store = RocksStore.open(directory, RocksOptions.defaults(), true);
    StoreBatch batch = new StoreBatch();
    batch.put(new byte[] {1}, new byte[] {1});
    for (int i = 0; i < RocksSettings.LEVEL_0_FILES; i++) {
      store.write(batch);
      store.flush();
    }
    Env shared = Env.getDefault();
    int threads = shared.getBackgroundThreads(Priority.LOW);
    try (var closer = Executors.newSingleThreadExecutor()) {
      try {
        shared.setBackgroundThreads(0, Priority.LOW);
        store.compact();
        assertThat(shared.getThreadPoolQueueLen(Priority.LOW)).isPositive();

        assertThat(
                closer.submit(() -> {
                  store.close();
                  return true;
                }))
            .succeedsWithin(Duration.ofSeconds(10));
      } finally {
        shared.setBackgroundThreads(threads, Priority.LOW);
      }
    }
  }
}
