package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.table.Space;
import io.trivet.storage.txn.Workload;
import io.trivet.storage.value.ValueType;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.Arrays;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Staged values among checkpoints, evictions, renames, dropped slots, truncations and power cuts
/// (ADR 0115). `-Dtrivet.seeds=N` tries more.
final class StagingSimulationTest {

  @Test
  void aKeyHasAllOfAStagedValueOrNoneAndTheRestIsSwept() {
    for (long seed : TestSeeds.required(1).from(1)) {
      StagedCopies copies = new StagedCopies(seed, false);
      assertThatCode(() -> live(seed, copies)).as("seed %d", seed).doesNotThrowAnyException();
      if (seed == 1) {
        assertThat(copies.adopted).hasSize(5);
        assertThat(copies.continued).isPositive();
        assertThat(copies.abandoned).isPositive();
      }
    }
  }

  @Test
  void aStreamKeepsItsEntriesGroupsAndProducers() {
    for (long seed : TestSeeds.required(1)) {
      StagedCopies copies = new StagedCopies(seed, true);
      assertThatCode(() -> live(seed, copies)).as("seed %d", seed).doesNotThrowAnyException();
      assertThat(copies.adopted).containsExactly(ValueType.STREAM);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRecoveryMayEvictPagesBetweenAnyTwoFrames(boolean hasStreams) {
    Set<ValueType> types =
        hasStreams
            ? Set.of(ValueType.STREAM)
            : Set.of(ValueType.LIST, ValueType.SET, ValueType.ZSET, ValueType.HASH);
    for (long seed : TestSeeds.required(1)) {
      StagedCopies copies = new StagedCopies(seed, hasStreams).inSeveralChunks();
      assertThatCode(() -> replayWithColdPages(seed, copies, types))
          .as("seed %d", seed)
          .doesNotThrowAnyException();
    }
  }

  private static void replayWithColdPages(long seed, StagedCopies copies, Set<ValueType> types)
      throws IOException {
    try (SimTrimNode node = pagedNode(seed)) {
      node.evictOnlyPagesInRecovery();
      for (int round = 0; round < 2 || !copies.adopted.containsAll(types); round++) {
        assertThat(round).as("rounds until all types were staged").isLessThan(100);
        node.work(100, true);
        node.settle();
        for (int step = 0; step < 40; step++) {
          node.stage(copies);
        }
        node.restart();
        node.sweep(copies, true);
      }
    }
  }

  private static SimTrimNode pagedNode(long seed) throws IOException {
    return new SimTrimNode(seed, own -> new Workload(own, 6, 60).withTransfers().mostlyPaged(true));
  }

  private static void live(long seed, StagedCopies copies) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    try (SimTrimNode node = pagedNode(seed)) {
      for (int round = 0; round < 16; round++) {
        for (int steps = random.nextInt(40); steps > 0; steps--) {
          node.stage(copies);
          for (int more = random.nextInt(8) == 0 ? random.nextInt(100) : 0; more > 0; more--) {
            node.checkpointStep();
          }
          node.work(random.nextInt(4), steps > 8);
        }
        if (round == 13) {
          node.trim();
        }
        boolean restarts = random.nextInt(3) > 0;
        if (restarts) {
          node.restart();
        } else {
          node.cut();
        }
        node.sweep(copies, restarts);
      }
      node.sweep(copies, false);
      node.settle();
      assertThat(CheckpointManifest.read(node.store()).rowVersion()).isEqualTo(4);
      byte[] rows = StoreKey.ofSpace(StoreKey.ROW, Space.STAGING_ID);
      assertThat(node.store().rows().keySet())
          .noneMatch(row -> Arrays.mismatch(row.array(), rows) == rows.length);
      node.restart();
    }
  }
}
