package io.trivet.storage.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.key.Slot;
import io.trivet.storage.table.SlotLocks;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A cache whose keys are all in one slot refuses no write while it has a key to evict.
@Timeout(60)
class SkewedEvictionTest {
  private static final int SLOT = Slot.of(Bytes.utf8("a").array());

  private final SimCache cache = new SimCache(EvictionPolicy.NOEVICTION, 0);
  private final SlotLocks locks = cache.keyspace.locks();

  SkewedEvictionTest() throws IOException {}

  @AfterEach
  void close() {
    cache.close();
  }

  @Test
  void waitsForTheSlotOfACommand() throws Exception {
    fill(100, 1_000);
    cache.configure(EvictionPolicy.ALLKEYS_LRU, cache.usedBytes() / 2);
    FutureTask<?> turn = turn();
    locks.lock(SLOT);
    Thread thread = Thread.ofPlatform().start(turn);
    while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
      Thread.yield();
    }
    locks.unlock(SLOT);
    turn.get();

    assertThat(cache.evictor.isFull()).isFalse();
    assertThat(cache.size()).isBetween(40L, 50L);
  }

  @Test
  void isNotFullWhileALongScriptHoldsTheSlot() throws Exception {
    fill(100, 1_000);
    cache.configure(EvictionPolicy.ALLKEYS_LRU, cache.usedBytes() * 19 / 20);
    FutureTask<?> turn = turn();
    locks.lastingThread(Thread.currentThread());
    locks.lockLasting(SLOT);
    Thread.ofPlatform().start(turn);
    turn.get();
    locks.unlock(SLOT);
    locks.lastingThread(null);

    assertThat(cache.evictor.isFull()).isFalse();
  }

  @Test
  void findsTheOnlyExpiringKeyOfALargeTable() throws IOException {
    fill(5_000, 1);
    cache.node.change(
        "a",
        txn -> txn.putString(Bytes.utf8("a"), Bytes.of(new byte[10_000]), txn.nowMs() + 60_000));
    cache.configure(EvictionPolicy.VOLATILE_LRU, cache.usedBytes() - 5_000);
    cache.turn(1);

    assertThat(cache.evicted).containsExactly("a");
    assertThat(cache.evictor.isFull()).isFalse();
  }

  @Test
  void makesRoomForAValueOfMoreThanHalfTheLimit() throws IOException {
    fill(100, 1_000);
    cache.configure(EvictionPolicy.ALLKEYS_LRU, cache.usedBytes());
    List<Boolean> admitted = new ArrayList<>();
    cache.evictor.await(80_000, false, refusal -> admitted.add(refusal == null));
    cache.idle();

    assertThat(admitted).containsExactly(true);
  }

  private FutureTask<?> turn() {
    return new FutureTask<>(() -> {
      cache.turn(1);
      return cache;
    });
  }

  private void fill(int keys, int valueBytes) throws IOException {
    cache.node.change(
        "a",
        txn -> {
          for (int i = 0; i < keys; i++) {
            txn.putString(Bytes.utf8("{a}" + i), Bytes.of(new byte[valueBytes]));
          }
        });
  }
}
