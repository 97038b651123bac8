package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Recently used keys stay in memory, however few keys a slot has.
final class EvictionSampleTest {
  private static final int SAMPLES = 16;
  private static final long IDLE_MS = 2 * HotKeys.MAX_IDLE_MS;

  private final SimCheckpoint node = new SimCheckpoint();

  EvictionSampleTest() throws IOException {}

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @CsvSource({"100, key", "3000, key", "20000, key", "3000, {tag}"})
  void evictingHalfOfTheKeysKeepsTheRecentlyUsedTenth(int keys, String prefix) throws IOException {
    fill(0, prefix, keys);
    node.clock.advanceMs(IDLE_MS);
    for (int i = 0; i < keys; i += 10) {
      assertThat(node.get(prefix + i)).isEqualTo("value");
    }
    assertThat(hotKeys()).isEqualTo(keys / 10);

    evict(keys / 2);

    assertThat(hotKeys()).isEqualTo(keys / 10);
  }

  @Test
  void anIdleDatabaseGoesBeforeABusyOneWithTheSameNames() throws IOException {
    fill(1, "key", 1_000);
    node.clock.advanceMs(IDLE_MS);
    fill(0, "key", 1_000);

    evict(500);

    assertThat(hotKeys()).isGreaterThan(990);
  }

  @Test
  void aBusyStreamLosesOldBlocksWhileIdleKeysRemain() throws IOException {
    fill(0, "key", 100);
    node.clock.advanceMs(IDLE_MS);
    fillStream("stream");
    long before = node.recovery.keyspace().heapBytes();

    evict(80);

    assertThat(node.recovery.keyspace().heapBytes()).isLessThan(before);
  }

  @Test
  void anIdleStreamLosesBlocksBeforeKeysInUse() throws IOException {
    fillStream("{tag}stream");
    node.clock.advanceMs(IDLE_MS);
    fill(0, "{tag}", 15);
    long before = node.recovery.keyspace().heapBytes();

    evict(1);

    assertThat(node.recovery.keyspace().heapBytes()).isLessThan(before);
  }

  private void fillStream(String name) throws IOException {
    Bytes stream = Bytes.utf8(name);
    for (int i = 1; i <= 100; i++) {
      StreamEntry entry =
          new StreamEntry(new StreamId(i, 0), List.of(stream, Bytes.of(new byte[10_000])));
      node.change(name, txn -> txn.edit(CollectionType.STREAM, stream).append(entry));
      node.commit();
    }
    node.checkpoint();
  }

  private void fill(int database, String prefix, int keys) throws IOException {
    for (int i = 0; i < keys; i++) {
      String key = prefix + i;
      node.change(database, key, txn -> txn.putString(Bytes.utf8(key), Bytes.utf8("value")));
      if (i % 100 == 0) {
        node.commit();
      }
    }
    node.checkpoint();
  }

  private void evict(int times) {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < times; i++) {
      assertThat(node.residence.evictUnused(random, node.clock.wallMs(), SAMPLES, 0)).isPositive();
    }
  }

  private int hotKeys() {
    int count = 0;
    for (long cursor = 0; cursor < HotKeys.END; ) {
      HotKeys page = HotKeys.list(node.recovery.keyspace(), cursor, node.clock.wallMs());
      count += page.names().size();
      cursor = page.next();
    }
    return count;
  }
}
