package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.disk.SimCrash;
import io.trivet.storage.store.ModelStore;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// A KEEP_SLOTS frame among checkpoints, evictions, flushes, truncations and crashes (I9 to I13).
final class DroppedSlotsTest {

  private static final TestSeeds SEEDS = TestSeeds.required(3).from(1);

  private int rolledBack;
  private int survivedCuts;

  @Test
  void dataIsWhatTheFramesSayAfterEveryCutAndRestart() {
    for (long seed : SEEDS) {
      assertThatCode(() -> trimAndCut(seed)).as("seed %d", seed).doesNotThrowAnyException();
    }
    assertThat(rolledBack).as("frames that were rolled back").isPositive();
    assertThat(survivedCuts).as("frames that a cut left").isPositive();
  }

  private void trimAndCut(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    try (SimTrimNode node = new SimTrimNode(seed)) {
      for (int round = 0; round < 6; round++) {
        node.work(120, true);
        long trimmed = node.trim();
        node.work(random.nextInt(40), random.nextInt(3) == 0);
        if (random.nextInt(4) == 0) {
          node.restart();
        }
        if (node.cut() < trimmed) {
          rolledBack++;
        } else {
          survivedCuts++;
        }
      }
      node.settle();
      node.check();
      assertThat(node.droppedTables()).isZero();
    }
  }

  @Test
  void tablesAreFreedASecondAfterTheCommitWithoutARequest() throws IOException {
    try (SimTrimNode node = trimmed(1)) {
      node.idle(5_000);
      node.idle(999);
      assertThat(node.droppedTables()).isPositive();

      node.idle(1);
      assertThat(node.droppedTables()).isZero();
    }
  }

  @Test
  void rowsOfEveryKindAreDeletedWhereverACrashInterruptsThat() throws IOException {
    long seed = seedWithRowsOfEveryKind();
    long calls;
    try (SimTrimNode node = trimmed(seed)) {
      long before = node.store().calls();
      node.settle();
      calls = node.store().calls() - before;
      assertThat(node.droppedRows()).isEmpty();
      assertThat(node.droppedTables()).isZero();
    }
    int stride = Integer.getInteger("trivet.crashStride", 3);
    for (long call = calls - 1 - TestSeeds.rotation() % stride;
        call >= Math.max(0, calls - 24);
        call -= stride) {
      try (SimTrimNode node = trimmed(seed)) {
        node.store().failAt(node.store().calls() + call, ModelStore.Fault.DIE_AFTER);
        assertThatThrownBy(node::settle).isInstanceOf(SimCrash.class);
        node.restart();
        node.settle();
        node.check();
        assertThat(node.droppedRows()).as("after a crash at call %d of %d", call, calls).isEmpty();
      }
    }
  }

  private static long seedWithRowsOfEveryKind() throws IOException {
    for (long seed = 1; seed <= 20; seed++) {
      try (SimTrimNode node = trimmed(seed)) {
        if (node.droppedRows().equals(Set.of('c', 'e', 'r', 's', 't'))) {
          return seed;
        }
      }
    }
    throw new AssertionError("no seed drops rows of every kind");
  }

  private static SimTrimNode trimmed(long seed) throws IOException {
    SimTrimNode node = new SimTrimNode(seed);
    node.work(150, false);
    node.settle();
    node.trim();
    node.trim();
    return node;
  }
}
