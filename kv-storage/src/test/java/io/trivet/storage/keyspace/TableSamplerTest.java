package io.trivet.storage.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Samples begin at tables in proportion to their keys, also after the keys have changed.
final class TableSamplerTest {
  private static final int KEYS = 4_000;
  private static final int DRAWS = 4_000;

  private final SimCheckpoint node = new SimCheckpoint();
  private final Keyspace keyspace = node.recovery.keyspace();
  private final SplittableRandom random = new SplittableRandom(1);

  TableSamplerTest() throws IOException {}

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @CsvSource({"0, other, true", "0, {tag}, false", "1, key, false"})
  void keysAreEvenWithoutALargeTagOrASecondDatabase(int database, String prefix, boolean isEven)
      throws IOException {
    fill(0, "key", KEYS);
    fill(database, prefix, KEYS / 10);

    assertThat(new SlotWeights(keyspace, TableSampler.Entries.KEYS).isEven()).isEqualTo(isEven);
  }

  @Test
  void keysInFewSlotsAreNotEven() throws IOException {
    fill(0, "{one}", 100);
    fill(0, "{two}", 100);

    assertThat(new SlotWeights(keyspace, TableSampler.Entries.KEYS).isEven()).isFalse();
  }

  @Test
  void evenKeysAreDrawnFromAllOfTheirSlots() throws IOException {
    fill(0, "key", KEYS);

    assertThat(share(table -> table.slot() < Slot.COUNT / 4)).isBetween(0.2, 0.3);
    assertThat(share(table -> table.slot() >= Slot.COUNT / 4 * 3)).isBetween(0.2, 0.3);
  }

  @Test
  void aTagThatIsWrittenAfterTheFirstSampleGetsItsShare() throws IOException {
    int slot = Slot.of(Bytes.utf8("{tag}").array());
    fill(0, "key", KEYS);
    assertThat(share(table -> table.slot() == slot)).isLessThan(0.01);

    fill(0, "{tag}", KEYS);
    var _ = share(_ -> true); // uses up the snapshot

    assertThat(share(table -> table.slot() == slot)).isBetween(0.45, 0.55);
  }

  /// The share of the samples of one key that are taken from a matching table.
  private double share(Predicate<SlotTable> matches) {
    final class Counter implements TableSampler.Sample {
      private int seen;
      private int matched;

      @Override
      public int seen() {
        return seen;
      }

      @Override
      public void add(SlotTable table, int goal) {
        seen = goal;
        matched += matches.test(table) ? 1 : 0;
      }
    }
    Counter counter = new Counter();
    for (int i = 0; i < DRAWS; i++) {
      counter.seen = 0;
      keyspace
          .sampler(TableSampler.Entries.KEYS)
          .fill(counter, 1, random, keyspace.locks()::tryLock);
    }
    return (double) counter.matched / DRAWS;
  }

  private void fill(int database, String prefix, int keys) throws IOException {
    for (int i = 0; i < keys; i++) {
      String key = prefix + i;
      node.change(database, key, txn -> txn.putString(Bytes.utf8(key), Bytes.utf8("value")));
      node.commit();
    }
  }
}
