package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.trivet.storage.store.StoreKey;
import io.trivet.storage.txn.Workload;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Collections that are renamed, moved and copied by reference, among checkpoints, evictions,
/// flushes, dropped slots, truncations and crashes (ADR 0077). `-Dtrivet.seeds=N` tries more.
final class TransferSimulationTest {

  private static final TestSeeds SEEDS = TestSeeds.required(2).from(1);

  private int interruptedPending;
  private int interruptedBatches;

  @Test
  void dataIsWhatTheFramesSayAfterEveryCutAndRestart() {
    for (long seed : SEEDS) {
      assertThatCode(() -> live(seed)).as("seed %d", seed).doesNotThrowAnyException();
    }
    assertThat(interruptedPending).as("events before the batch of a transfer").isPositive();
    assertThat(interruptedBatches).as("events within such a batch").isPositive();
  }

  private void live(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    try (SimTrimNode node =
        new SimTrimNode(seed, own -> new Workload(own, 6, 60).withTransfers().mostlyPaged(true))) {
      for (int round = 0; round < 16; round++) {
        node.work(random.nextInt(40), true);
        if (round % 6 == 5) {
          node.trim();
        }
        for (int steps = random.nextBoolean() ? random.nextInt(150) : 0; steps > 0; steps--) {
          node.checkpointStep();
        }
        node.work(1 + random.nextInt(20), false);
        interrupt(node, random);
      }
      node.settle();
      assertThat(node.hasPendingTransfers()).isFalse();
      node.restart();
    }
  }

  private void interrupt(SimTrimNode node, SplittableRandom random) throws IOException {
    interruptedPending += node.hasPendingTransfers() ? 1 : 0;
    boolean isSpilled =
        node.store().rows().keySet().stream().anyMatch(row -> row.at(0) == StoreKey.SPILLED);
    interruptedBatches += isSpilled ? 1 : 0;
    switch (random.nextInt(3)) {
      case 0 -> node.restart();
      case 1 -> node.cut();
      default -> node.check();
    }
  }
}
