package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.WritePolicy;
import io.trivet.testing.TestSeeds;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Transactions across two simulated shards, with the real storage, replication and primary role
/// (T7, T9, T11, T12). No write but those of the commit protocol waits for an fsync.
@ExtendWith(SimSeeds.class)
final class StoredTransactionsTest {
  private static final TestSeeds SEEDS = TestSeeds.required(1);

  /// Prepare, decision, finish, the writer's empty frame, and the deletion of the decision.
  private static final int FRAMES = 5;

  private static final int FINISH = 2;
  private static final long LONGEST_FAULT_NS = 1_500 * MS;

  private enum Fault {
    KILL,
    ISOLATE,
    HAND_OVER,
    POWER_CUT_OF_ALL
  }

  @Test
  void newPrimaryFinishesWhatItsPredecessorHasPrepared() {
    SimLedgers ledgers = failOverBeforeFinish(SimPlant.NONE, 0);
    assertThat(ledgers.recoveredPrepares()).isPositive();
    assertThat(ledgers.acknowledged()).isPositive();
  }

  @Tag("simulations")
  @ParameterizedTest
  @EnumSource
  void transactionStaysWholeWithAFaultAtEachFrame(WritePolicy writes) {
    SEEDS.stream()
        .forEach(
            seed -> play(new SimLedgers(seed, SimPlant.NONE), seed, each -> sweep(each, writes)));
  }

  private static void sweep(SimLedgers ledgers, WritePolicy writes) {
    for (Fault fault : Fault.values()) {
      for (int frame = 0; frame < FRAMES; frame++) {
        settle(ledgers, writes);
        ledgers.failAtFrame(frame, copy -> inject(ledgers, fault, copy));
        ledgers.submit(1 + ledgers.world.random.nextInt(2));
        ledgers.await("frame " + frame, () -> !ledgers.isFaultPending());
        ledgers.simulation.pass(fault == Fault.ISOLATE ? LONGEST_FAULT_NS : 100 * MS);
      }
    }
    assertThat(ledgers.acknowledged()).isPositive();
  }

  /// Other clients write, flush and swap meanwhile, so copies are rolled back and resynced too.
  @Tag("simulations")
  @ParameterizedTest
  @EnumSource
  void concurrentTransactionsStayWhole(WritePolicy writes) {
    SEEDS.stream()
        .forEach(seed ->
            play(
                new SimLedgers(seed, SimPlant.NONE),
                seed,
                each -> underLoad(each, writes, List.of(Fault.values()))));
  }

  @Tag("simulations")
  @Test
  void transactionsStayWholeWithoutPersistenceWhileOneCopyStaysUp() {
    List<Fault> faults = List.of(Fault.KILL, Fault.KILL, Fault.HAND_OVER, Fault.ISOLATE);
    SEEDS.stream()
        .forEach(seed -> {
          SimLedgers ledgers = new SimLedgers(seed, SimPlant.NONE);
          ledgers.groups.forEach(SimulatedGroup::dropPersistence);
          play(ledgers, seed, each -> underLoad(each, WritePolicy.IN_SYNC, faults));
        });
  }

  private static void underLoad(SimLedgers ledgers, WritePolicy writes, List<Fault> faults) {
    for (Fault fault : faults) {
      settle(ledgers, writes);
      ledgers.groups.forEach(group -> group.holdClients(false));
      ledgers.failAtFrame(ledgers.world.random.nextInt(20), copy -> inject(ledgers, fault, copy));
      for (int i = 0; i < 40; i++) {
        ledgers.submit(1 + i % 2);
        ledgers.simulation.pass(ledgers.world.between(MS, 40 * MS));
      }
      ledgers.await("the fault", () -> !ledgers.isFaultPending());
      ledgers.simulation.pass(fault == Fault.ISOLATE ? LONGEST_FAULT_NS : 0);
    }
    assertThat(ledgers.acknowledged()).isGreaterThan(faults.size());
  }

  @Tag("controls")
  @Test
  void lateReservationsAreCaught() {
    assertThat(conviction(SimPlant.TRANSACTION_IS_RESTORED_LATE)).contains("T7");
  }

  @Tag("controls")
  @ParameterizedTest
  @EnumSource(
      names = {"PRIMARY_COUNTS_WHAT_IT_HAS_NOT_SYNCED", "STANDBY_ACKNOWLEDGES_BEFORE_ITS_SYNC"})
  void missingFsyncsAreCaught(SimPlant plant) {
    assertThat(conviction(plant)).contains("T12");
  }

  private static String conviction(SimPlant plant) {
    return SimSeeds.conviction(plant, 0, 20, StoredTransactionsTest::failOverBeforeFinish);
  }

  /// Kills the writer as it appends its finish, until that has once not reached a WAL.
  private static SimLedgers failOverBeforeFinish(SimPlant plant, long seed) {
    return play(
        new SimLedgers(seed, plant),
        seed,
        ledgers -> {
          for (int i = 0; i < 20 && ledgers.recoveredPrepares() == 0; i++) {
            settle(ledgers, WritePolicy.IN_SYNC);
            ledgers.failAtFrame(FINISH, copy -> inject(ledgers, Fault.KILL, copy));
            ledgers.submit(1);
            ledgers.await("the finish", () -> !ledgers.isFaultPending());
            settle(ledgers, WritePolicy.IN_SYNC);
          }
        });
  }

  private static void inject(SimLedgers ledgers, Fault fault, SimCopy copy) {
    SimMachines machines = ledgers.machines;
    long durationNs = ledgers.world.between(100 * MS, LONGEST_FAULT_NS);
    switch (fault) {
      case KILL -> machines.stopFor(copy.machine, durationNs, copy.machine::killed);
      case ISOLATE -> {
        for (SimMachine other : machines.all()) {
          machines.network.cut(copy.machine, other, durationNs);
          machines.network.cut(other, copy.machine, durationNs);
        }
        copy.group.quorum.cut(copy.index, durationNs);
      }
      case HAND_OVER -> copy.handOver();
      case POWER_CUT_OF_ALL -> {
        machines.all().forEach(each -> machines.stopFor(each, durationNs, each::powerCut));
        ledgers.groups.forEach(group -> group.watch.mayLoseUnsynced());
      }
    }
  }

  private static void settle(SimLedgers ledgers, WritePolicy writes) {
    ledgers.groups.forEach(group -> group.holdClients(true));
    ledgers.settle(new CommitPolicy(writes, AckLevel.WRITTEN, 1));
    ledgers.await("the end of all transactions", ledgers::isResolved);
  }

  private static SimLedgers play(SimLedgers ledgers, long seed, Consumer<SimLedgers> faults) {
    return SimSeeds.run(
        StoredTransactionsTest.class,
        seed,
        () -> {
          ledgers.simulation.runWith(() -> {
            faults.accept(ledgers);
            settle(ledgers, WritePolicy.IN_SYNC);
          });
          return ledgers;
        });
  }
}
