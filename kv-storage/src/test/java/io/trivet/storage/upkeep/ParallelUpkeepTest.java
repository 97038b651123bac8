package io.trivet.storage.upkeep;

import static io.trivet.storage.upkeep.EvictionPolicy.ALLKEYS_LRU;
import static io.trivet.storage.upkeep.EvictionPolicy.NOEVICTION;
import static io.trivet.storage.upkeep.EvictionPolicy.VOLATILE_LRU;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.thread.Partitions;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Eight threads evict and expire what one would (ADR 0084).
@Timeout(120)
class ParallelUpkeepTest {
  private static final int THREADS = 8;
  private static final int KEYS = 3_000;
  private static final int VALUE_BYTES = 1_000;
  private static final long MIB = 1 << 20;

  private final ExecutorService pool = Executors.newFixedThreadPool(THREADS - 1);
  private int forks;
  private SimCache cache;

  ParallelUpkeepTest() throws IOException {
    Partitions partitions =
        new Partitions(
            THREADS,
            task -> {
              forks++;
              pool.execute(task);
            });
    cache = new SimCache(NOEVICTION, 0, partitions);
  }

  @AfterEach
  void close() {
    pool.close();
    cache.close();
  }

  @Test
  void deletesOnlyTheExcessAndOnlyWhatThePolicyAllowsAndLogsIt() throws IOException {
    long laterMs = cache.node.clock.wallMs() + 3_600_000;
    fill(KEYS, VALUE_BYTES, i -> i % 2 == 0 ? laterMs : KeyspaceTxn.NEVER);
    long limit = cache.usedBytes() - MIB;
    cache.configure(VOLATILE_LRU, limit);
    cache.idle();

    assertThat(forks).isPositive();
    assertThat(cache.usedBytes()).isBetween(limit - MIB / 8, limit);
    assertThat(cache.evicted).doesNotHaveDuplicates().hasSize((int) (KEYS - cache.size()));
    assertThat(cache.keyspace.evictedKeys()).isEqualTo(cache.evicted.size());
    Set<String> evicted = new HashSet<>(cache.evicted);
    cache.node.commit();
    cache = cache.crash(NOEVICTION, 0);
    for (int i = 0; i < KEYS; i++) {
      assertThat(cache.node.get(key(i)) == null).isEqualTo(i % 2 == 0 && evicted.contains(key(i)));
    }
  }

  @Test
  void deletesOneLargeKeyWhereOneIsEnough() throws IOException {
    fill(12, 400_000, _ -> KeyspaceTxn.NEVER);
    cache.configure(ALLKEYS_LRU, cache.usedBytes() - 300_000);
    cache.idle();

    assertThat(forks).isPositive();
    assertThat(cache.evicted).hasSize(1);
  }

  /// ADR 0079.
  @Test
  void deletesNoOldKeyWithoutWrites() throws IOException {
    fill(KEYS, VALUE_BYTES, _ -> KeyspaceTxn.NEVER);
    cache = cache.restart(ALLKEYS_LRU, cache.usedBytes() + MIB / 4);
    cache.idle();
    for (int i = 0; i < KEYS; i++) {
      cache.node.get(key(i)); // keys that were loaded and not used are evicted by one thread
    }
    for (int i = 1; i <= 3; i++) {
      cache.otherBytes = i * MIB * 3 / 4;
      cache.idle();
    }

    assertThat(cache.coldKeys()).isGreaterThan(KEYS / 2);
    assertThat(cache.size()).isEqualTo(KEYS);
  }

  @Test
  void movesTheExcessToDiskWithoutLosingAKey() throws IOException {
    fill(KEYS, VALUE_BYTES, _ -> KeyspaceTxn.NEVER);
    cache.node.checkpoint();
    long limit = cache.usedBytes() - MIB;
    cache.configure(NOEVICTION, limit);
    cache.turn(1);

    assertThat(forks).isPositive();
    assertThat(cache.usedBytes()).isBetween(limit - MIB / 8, limit);
    for (int i = 0; i < KEYS; i++) {
      assertThat(cache.node.get(key(i))).hasSize(VALUE_BYTES);
    }
  }

  @Test
  void expiresEachDueKeyOnceAndLogsIt() throws IOException {
    long nowMs = cache.node.clock.wallMs();
    fill(3 * KEYS, 1, i -> nowMs + (i % 10 == 0 ? 3_600_000 : 1_000));
    cache.turn(500);
    assertThat(forks).as("without a backlog").isZero();
    cache.idle();

    assertThat(forks).isPositive();
    assertThat(cache.keyspace.expiredKeys()).isEqualTo(27 * KEYS / 10);
    assertThat(cache.size()).isEqualTo(3 * KEYS / 10);
    cache.node.commit();
    cache = cache.crash(NOEVICTION, 0);
    assertThat(cache.size()).isEqualTo(3 * KEYS / 10);
    assertThat(cache.keyspace.expiredKeys()).isZero();
  }

  private void fill(int keys, int valueBytes, IntToLongFunction expiresAtMs) throws IOException {
    Bytes value = Bytes.utf8("v".repeat(valueBytes));
    for (int i = 0; i < keys; i++) {
      Bytes key = Bytes.utf8(key(i));
      long atMs = expiresAtMs.applyAsLong(i);
      cache.node.change(key(i), txn -> txn.putString(key, value, atMs));
      if (!cache.node.log().hasRoom(valueBytes + (256 << 10))) {
        cache.node.commit();
      }
    }
    cache.node.commit();
  }

  private static String key(int number) {
    return "key:" + number;
  }
}
