package io.trivet.storage.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.SortedMap;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A lock whose owner is interrupted, as the backup schedule is at a shutdown.
final class RepositoryLockTest {
  @Test
  void isReleasedDespiteInterrupts() throws IOException {
    ObjectStore store = new InterruptingStore(new MemoryStore(), Thread.currentThread());
    try (RepositoryLock _ =
        RepositoryLock.take(
            store, RepositoryLock.Purpose.BACKUP, new SettableClock(), new SplittableRandom(1))) {
      assertThat(store.list("locks")).hasSize(1);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(store.list("locks")).isEmpty();
  }

  /// Interrupts the owner during each change. As with S3, that fails a request on its thread.
  private record InterruptingStore(MemoryStore store, Thread owner) implements ObjectStore {
    @Override
    public void put(String key, byte[] bytes) throws IOException {
      store.put(key, bytes);
      interrupt();
    }

    @Override
    public void delete(String key) throws IOException {
      interrupt();
      store.delete(key);
    }

    private void interrupt() throws InterruptedIOException {
      owner.interrupt();
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException();
      }
    }

    @Override
    public byte @Nullable [] get(String key) {
      return store.get(key);
    }

    @Override
    public SortedMap<String, Long> sizes(String folder) {
      return store.sizes(folder);
    }

    @Override
    public String place() {
      return store.place();
    }
  }
}
