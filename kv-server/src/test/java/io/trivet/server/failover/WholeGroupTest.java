package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.testing.TestSeeds;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A whole group in one thread from a seed: real members on disks in memory, with pipelined RESP
/// clients, under a quorum as bad as it may be (I1, I2, I4, I5, I7, I9, I14, I16, I18, I21, I22,
/// I24, I27, I28, I37).
@ExtendWith(SimSeeds.class)
final class WholeGroupTest {
  private static final TestSeeds SEEDS = TestSeeds.required(4);
  private static final int SEEDS_TO_CONVICT = 1000;

  @Test
  void losesNothingAndServesAgain() {
    long answers = 0;
    long epochs = 0;
    for (long seed : SEEDS) {
      SimWatch watch = run(seed, SimPlant.NONE);
      answers += watch.answers();
      epochs += watch.epoch();
    }
    System.out.printf("%,d answers, %,d epochs%n", answers, epochs);
    assertThat(answers).isPositive();
  }

  @Test
  void losesNothingWhereLogsArePruned() {
    LongStream seeds = SEEDS.oneIn(8).stream();
    long images = seeds.map(WholeGroupTest::runPruned).sum();
    System.out.printf("%,d images%n", images);
    assertThat(TestSeeds.isReplay() || images > 0 || someSeed(seed -> runPruned(seed) > 0))
        .isTrue();
  }

  @Test
  void losesNothingWhereAppendfsyncChanges() {
    LongStream seeds = SEEDS.oneIn(8).stream();
    long changed = seeds.filter(WholeGroupTest::runWithLevels).count();
    assertThat(TestSeeds.isReplay() || changed > 0 || someSeed(WholeGroupTest::runWithLevels))
        .isTrue();
  }

  /// Any change of the request path changes the histories, so no one seed is sure to cover a case.
  private static boolean someSeed(LongPredicate covers) {
    return LongStream.range(1, 20).anyMatch(covers);
  }

  @Test
  void doesTheSameFromTheSameSeed() {
    for (long seed : SEEDS.oneIn(8)) {
      assertThat(run(seed, SimPlant.NONE).trace()).isEqualTo(run(seed, SimPlant.NONE).trace());
    }
  }

  /// The positive control.
  @Tag("controls")
  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.MATCH_NONE,
      names = "NONE|NODE_.*|MOVE_.*|SPLIT_.*|CORRUPTION_.*|READERS_.*|TRANSACTION_.*|FORWARDED_.*")
  void isConvicted(SimPlant plant) {
    long first = Long.getLong("trivet.seed", 0);
    assertThat(SimSeeds.conviction(plant, first, SEEDS_TO_CONVICT, (bug, seed) -> run(seed, bug)))
        .isNotEmpty();
  }

  @Test
  void readersOfADeposedPrimaryAreDisconnectedBeforeItsRollback() {
    for (long seed : SEEDS.oneIn(40)) {
      runDeposed(SimPlant.NONE, seed);
    }
  }

  /// The positive control. Random faults almost never leave a reader waiting during a rollback.
  @Tag("controls")
  @Test
  void readersThatStayAreConvicted() {
    SimPlant plant = SimPlant.READERS_STAY_WHILE_FRAMES_ARE_TAKEN_BACK;
    assertThat(SimSeeds.conviction(plant, 0, 100, WholeGroupTest::runDeposed)).contains("I21");
  }

  /// A standby is promoted, cut off with uncommitted frames, and deposed. It was a standby so
  /// recently that it takes readers again, who wait for frames that it then rolls back.
  private static void runDeposed(SimPlant plant, long seed) {
    Simulation simulation = Simulation.ofGroup(seed, plant);
    SimulatedGroup group = simulation.group();
    SimSeeds.run(
        WholeGroupTest.class,
        seed,
        () -> {
          simulation.runWith(() -> deposeNewPrimary(simulation, group));
          return group.watch;
        });
  }

  private static void deposeNewPrimary(Simulation simulation, SimulatedGroup group) {
    simulation.await(
        30_000 * MS,
        () -> group.isServed() && group.quorum.newest().inSync().size() == 2,
        () -> "the group does not form: " + group);
    simulation.pass(200 * MS);
    SimCopy first = group.copy(group.quorum.newest().isPrimary(group.copy(0).id) ? 0 : 1);
    SimCopy second = group.peerOf(first);
    first.handOver();
    simulation.pass(500 * MS);
    group.network.cut(first.machine, second.machine, 2_000 * MS);
    group.network.cut(second.machine, first.machine, 2_000 * MS);
    group.quorum.cut(second.index, 1_200 * MS);
    simulation.pass(3_000 * MS);
  }

  /// Tells how many images were taken.
  private static int runPruned(long seed) {
    return SimSeeds.run(
        WholeGroupTest.class,
        seed,
        () -> {
          Simulation simulation = Simulation.ofGroup(seed, SimPlant.NONE);
          simulation.group().pruneLogs();
          simulation.group().useAllTypes();
          simulation.run(() -> {});
          return simulation.group().images();
        });
  }

  /// Tells whether the level changed.
  private static boolean runWithLevels(long seed) {
    return SimSeeds.run(
        WholeGroupTest.class,
        seed,
        () -> {
          Simulation simulation = Simulation.ofGroup(seed, SimPlant.NONE);
          simulation.group().changeLevels();
          simulation.run(() -> {});
          return simulation.group().hadBothLevels();
        });
  }

  private static SimWatch run(long seed, SimPlant plant) {
    return SimSeeds.run(
        WholeGroupTest.class,
        seed,
        () -> {
          Simulation simulation = Simulation.ofGroup(seed, plant);
          simulation.run(() -> {});
          return simulation.watch();
        });
  }
}
