package io.trivet.storage.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.Replaced;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.replay.EffectApplier;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Encoding;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A count in steps against the same keys, asked one by one.
final class MemoryCensusTest {
  private static final int KEYS = 30_000;
  private static final long NOW_MS = 1_000;

  private final Keyspace keyspace = new Keyspace(1, 1);
  private long sequence;

  @AfterEach
  void free() {
    keyspace.free();
  }

  /// Half of them share a slot, so that steps end in the middle of it.
  @Test
  void countsEachLivingKeyOnceAndFindsTheLargest() {
    long bytes = 0;
    for (int i = 0; i < KEYS; i++) {
      bytes += put((i % 2 == 0 ? "{tag}" : "key:") + i, i % 100, 0);
    }
    long large = put("large" + "x".repeat(300), 50_000, 0);
    put("expired", 90_000, NOW_MS - 1);

    List<MemoryCensus> steps = walk();

    List<MemoryCensus.Sum> sums =
        steps.stream()
            .map(step -> step.sums().get(ValueType.STRING))
            .filter(Objects::nonNull)
            .toList();
    assertThat(sums).hasSizeGreaterThan(2);
    assertThat(sums.stream().mapToLong(MemoryCensus.Sum::keys).sum()).isEqualTo(KEYS + 1);
    assertThat(sums.stream().mapToLong(MemoryCensus.Sum::bytes).sum()).isEqualTo(bytes + large);
    assertThat(steps).allMatch(step -> step.largest().size() <= 20);
    assertThat(steps.stream().flatMap(step -> step.largest().stream().limit(1)))
        .contains(
            new MemoryCensus.LargeKey(
                Bytes.utf8("large" + "x".repeat(251)), ValueType.STRING, large));
  }

  @Test
  void takesAnyNumberForACursor() {
    put("key", 1, 0);
    for (long cursor :
        List.of(
            -1L, Long.MIN_VALUE, (long) Slot.of(Bytes.utf8("key").array()) << 32 | 0xFFFF_FFFFL)) {
      try (OwnedTxn txn = OwnedTxn.unlogged(keyspace)) {
        txn.begin(0, NOW_MS);
        assertThat(txn.census().step(cursor)).isZero();
      }
    }
  }

  private List<MemoryCensus> walk() {
    List<MemoryCensus> steps = new ArrayList<>();
    long cursor = 0;
    do {
      try (OwnedTxn txn = OwnedTxn.unlogged(keyspace)) {
        txn.begin(0, NOW_MS);
        steps.add(txn.census());
        cursor = steps.getLast().step(cursor);
      }
    } while (cursor != 0);
    return steps;
  }

  /// Returns what the key takes.
  private long put(String name, int length, long expiresAtMs) {
    Bytes key = Bytes.utf8(name);
    try (OwnedTxn txn = OwnedTxn.unlogged(keyspace)) {
      new EffectApplier(txn)
          .apply(
              ++sequence,
              List.of(
                  new EffectRecord.PutString(
                      0,
                      key,
                      Replaced.NOTHING,
                      Encoding.RAW,
                      expiresAtMs,
                      Bytes.of(new byte[length]))));
      txn.begin(0, 0);
      txn.lock(Slot.of(key.array()));
      long bytes = txn.memoryBytes(key);
      txn.commit();
      txn.unlock();
      return bytes;
    }
  }
}
