package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.table.SlotLocks;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Eviction when the only slot with clean data is locked, as under writes to one large collection.
@Timeout(60)
final class BusySlotEvictionTest {
  private static final int SLOT = Slot.of(Bytes.utf8("key").array());

  private final SimCheckpoint node = new SimCheckpoint();
  private final SlotLocks locks = node.recovery.keyspace().locks();
  private final FutureTask<Long> eviction =
      new FutureTask<>(
          () -> node.residence.evictUnused(new SplittableRandom(1), node.clock.wallMs(), 5, 0));

  BusySlotEvictionTest() throws IOException {}

  @BeforeEach
  void storeAKey() throws IOException {
    node.set("key", "value");
    node.checkpoint();
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void waitsForACommandInsteadOfReportingThatNothingIsClean() throws Exception {
    locks.lock(SLOT);
    Thread evictor = Thread.ofPlatform().start(eviction);
    while (evictor.isAlive() && evictor.getState() != Thread.State.TIMED_WAITING) {
      Thread.yield();
    }
    locks.unlock(SLOT);
    assertThat(eviction.get()).isPositive();
  }

  @Test
  void doesNotWaitForALongScript() throws Exception {
    locks.lastingThread(Thread.currentThread());
    locks.lockLasting(SLOT);
    Thread.ofPlatform().start(eviction);
    assertThat(eviction.get()).isZero();
    locks.unlock(SLOT);
    locks.lastingThread(null);
  }
}
