package io.trivet.storage.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.digest.VerificationStep;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.memory.MemoryShare;
import io.trivet.storage.memory.Native;
import io.trivet.storage.memory.ProcessMemory;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Expiry that nobody asks for, and eviction.
class HousekeepingTest {

  private static final int KEYS = 600;

  @Test
  void keysExpireInMemory() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      fill(node);
      turns(node, true);
      assertThat(keyspace(node).size(0)).as("not due").isEqualTo(KEYS);
      node.clock.advanceMs(1000);
      turns(node, true);
      assertThat(keyspace(node).size(0)).isEqualTo(KEYS / 2);
      assertThat(keyspace(node).expiredKeys()).isEqualTo(KEYS / 2);
    }
  }

  @Test
  void keysInManySmallSlotsExpirePromptly() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      fill(node);
      node.clock.advanceMs(1000);
      turns(2, node, unlimited(node), true, node.clock);
      assertThat(keyspace(node).expiredKeys()).isEqualTo(KEYS / 2);
    }
  }

  @Test
  void turnsBetweenTicksSweepOnlyAfterASweepHasFoundMany() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      int keys = 5_000; // more slots than one sweep walks
      long dueMs = node.clock.wallMs() + 1;
      for (int i = 0; i < keys; i++) {
        Bytes key = Bytes.utf8("key" + i);
        node.change("key" + i, txn -> txn.putString(key, key, dueMs));
      }
      node.clock.advanceMs(1000);
      List<Boolean> areRegular = new ArrayList<>(Collections.nCopies(20, false));
      turns(areRegular, node, unlimited(node), true, node.clock);
      assertThat(keyspace(node).expiredKeys()).isZero();

      areRegular.set(0, true);
      turns(areRegular, node, unlimited(node), true, node.clock);
      assertThat(keyspace(node).expiredKeys()).isEqualTo(keys);
    }
  }

  @Test
  void keysExpireThatOnlyTheStoreHas() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      fill(node);
      node.checkpoint();
      node.evictAll();
      node.clock.advanceMs(1000);
      turns(node, true);
      assertThat(keyspace(node).size(0)).isEqualTo(KEYS / 2);
      node.checkpoint();
      node.set("other", "1");
      node.checkpoint();
      assertThat(node.rows(StoreKey.ENTRY)).isEqualTo(KEYS / 2 + 1);
      assertThat(node.rows(StoreKey.EXPIRY)).isEqualTo(KEYS / 2);
    }
  }

  @Test
  void longSearchForWhatCanLeaveMemoryInVainIsFollowedByARest() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      node.set("dirty", "value");
      BooleanSupplier atTheEndOfASearch =
          () -> {
            node.clock.advanceMs(3);
            return false;
          };
      Evictor evictor =
          new Evictor(
              keyspace(node),
              () -> 20_000,
              10_000,
              MemoryBudget.unlimited().share(),
              () -> {},
              atTheEndOfASearch);
      assertThat(turns(node, evictor, true, node.clock)).isEqualTo(60);
      evictor.maxBytes(0);
      assertThat(turns(node, evictor, true, node.clock)).isZero();
    }
  }

  @Test
  void longLookIntoTheStoreInVainIsNotRepeatedSoon() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      Clock slowStore =
          new Clock() {
            @Override
            public long wallMs() {
              node.clock.advanceMs(1_000); // from turn to turn
              return node.clock.wallMs();
            }

            @Override
            public long monotonicNs() {
              return node.clock.monotonicNs() + node.store.calls() * 400 * NS_PER_MS;
            }
          };
      long before = node.store.calls();
      turns(node, unlimited(node), true, slowStore);
      assertThat(node.store.calls() - before).as("looks in 40 s").isBetween(4L, 6L);
    }
  }

  @Test
  void aStandbyExpiresNothing() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      fill(node);
      node.clock.advanceMs(1000);
      turns(node, false);
      assertThat(keyspace(node).size(0)).isEqualTo(KEYS);
    }
  }

  /// The primary's deletions reach it through the log; until then it keeps below its limit by what
  /// the store has anyway.
  @Test
  void aStandbyLetsCleanEntriesGoWhateverThePolicy() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      fill(node);
      node.checkpoint();
      Evictor evictor =
          new Evictor(
              keyspace(node), () -> 10, 5, MemoryBudget.unlimited().share(), () -> {}, () -> false);
      evictor.options(
          HousekeepingOptions.defaults()
              .withPolicy(EvictionPolicy.ALLKEYS_LRU)
              .withMaxMemoryBytes(5));
      long end = node.log().appendedSequence();
      turns(node, evictor, false);
      assertThat(keyspace(node).cooledKeys()).isEqualTo(KEYS);
      assertThat(keyspace(node).size(0)).isEqualTo(KEYS);
      assertThat(node.log().appendedSequence()).isEqualTo(end);
    }
  }

  @Test
  void evictionAsksForACheckpointWhenNothingIsClean() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      fill(node);
      node.commit();
      int[] asked = {0};
      Evictor evictor =
          new Evictor(
              keyspace(node),
              () -> 10,
              5,
              MemoryBudget.unlimited().share(),
              () -> {},
              () -> asked[0]++ < 0);
      assertThat(evictor.step(new SplittableRandom(1), 0)).isFalse();
      assertThat(asked[0]).isEqualTo(1);
      node.checkpoint();
      assertThat(evictor.step(new SplittableRandom(1), 0)).as("all gone").isFalse();
      assertThat(asked[0]).isEqualTo(2);
      assertThat(keyspace(node).size(0)).isEqualTo(KEYS);
    }
  }

  @Test
  void evictionEndsAtTheLimit() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      fill(node);
      node.checkpoint();
      long[] used = {100};
      Evictor evictor =
          new Evictor(
              keyspace(node),
              () -> used[0]--,
              90,
              MemoryBudget.unlimited().share(),
              () -> {},
              () -> (used[0] = -1) > 0);
      assertThat(evictor.step(new SplittableRandom(1), 0)).isFalse();
      assertThat(used[0]).isBetween(85L, 90L);
      evictor.maxBytes(0);
      assertThat(evictor.isAbove()).isFalse();
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void slabsAreEmptiedInOneTurnWhenTheProcessFillsTheMachine() throws IOException {
    assertThat(compactedInATurnOnAFullMachine(0)).isGreaterThan(6 << 20);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void evictionDoesNotWaitLongForThat() throws IOException {
    assertThat(compactedInATurnOnAFullMachine(10)).isLessThan(3 << 20);
  }

  /// @param stepMs passes between two readings of the clock
  private static long compactedInATurnOnAFullMachine(long stepMs) throws IOException {
    long machineBytes = ProcessMemory.OWN.privateBytes() / 8;
    try (SimCheckpoint node = new SimCheckpoint();
        MemoryShare share = MemoryBudget.of(machineBytes, 0, 0, ProcessMemory.OWN).share()) {
      for (int i = 0; i < 8_000; i++) {
        node.set("key" + i, "v".repeat(3000));
      }
      for (int i = 0; i < 8_000; i++) {
        if (i % 6 > 0) {
          node.remove("key" + i);
        }
      }
      share.look(0, 0);
      Evictor evictor = new Evictor(keyspace(node), () -> 0, 0, share, () -> {}, () -> false);
      Clock clock =
          new Clock() {
            @Override
            public long wallMs() {
              return node.clock.wallMs();
            }

            @Override
            public long monotonicNs() {
              node.clock.advanceMs(stepMs);
              return node.clock.monotonicNs();
            }
          };
      long before = Native.compactedBytes();
      turns(1, node, evictor, false, clock);
      return Native.compactedBytes() - before;
    }
  }

  private static void fill(SimCheckpoint node) throws IOException {
    long soon = node.clock.wallMs() + 500;
    for (int i = 0; i < KEYS; i++) {
      Bytes key = Bytes.utf8((i % 3 == 0 ? "{one}" : "") + i);
      long expiresAtMs = i % 2 == 0 ? soon : soon + 100_000;
      node.change(key.toString(), txn -> txn.putString(key, key, expiresAtMs));
    }
  }

  private static void turns(SimCheckpoint node, boolean mayWrite) throws IOException {
    turns(node, unlimited(node), mayWrite);
  }

  private static Evictor unlimited(SimCheckpoint node) {
    return new Evictor(
        keyspace(node), () -> 0, 0, MemoryBudget.unlimited().share(), () -> {}, () -> false);
  }

  private static void turns(SimCheckpoint node, Evictor evictor, boolean mayWrite)
      throws IOException {
    turns(node, evictor, mayWrite, node.clock);
  }

  /// Returns how long to rest after them.
  private static long turns(SimCheckpoint node, Evictor evictor, boolean mayWrite, Clock clock)
      throws IOException {
    return turns(40, node, evictor, mayWrite, clock);
  }

  private static long turns(
      int count, SimCheckpoint node, Evictor evictor, boolean mayWrite, Clock clock)
      throws IOException {
    return turns(Collections.nCopies(count, true), node, evictor, mayWrite, clock);
  }

  private static long turns(
      List<Boolean> areRegular, SimCheckpoint node, Evictor evictor, boolean mayWrite, Clock clock)
      throws IOException {
    try (OwnedTxn txn = new OwnedTxn(keyspace(node), node.log().appender());
        VerificationStep verification =
            new VerificationStep(keyspace(node), txn, node.log(), node.store, node.clock)) {
      ExpiryCycle cycle =
          new ExpiryCycle(keyspace(node), txn, node.log(), node.store, node.coldReader);
      Housekeeping housekeeping =
          new Housekeeping(
              evictor,
              new Deletions(keyspace(node), txn, node.log(), evictor, () -> 0),
              node.store,
              cycle,
              new StagingSweep(txn, node.log(), node.coldReader, node.clock),
              verification,
              new Defragmenter(keyspace(node)),
              new DiskReserve(new SimDisk(new SplittableRandom(1)), 0, node.clock, (_, _) -> {}),
              _ -> {},
              node.log(),
              clock,
              new SplittableRandom(1),
              () -> mayWrite);
      for (boolean isRegular : areRegular) {
        housekeeping.turn(isRegular);
      }
      return housekeeping.restMs();
    }
  }

  private static Keyspace keyspace(SimCheckpoint node) {
    return node.recovery.keyspace();
  }
}
