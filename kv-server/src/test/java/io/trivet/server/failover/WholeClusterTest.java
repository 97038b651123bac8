package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.agent.SimQuorum;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A whole cluster in one thread from a seed: what [WholeGroupTest] has, for each shard, and the
/// real host, table, gossip and node port that run the members and lead clients to them (E1, E7,
/// E8, E12).
@ExtendWith(SimSeeds.class)
final class WholeClusterTest {
  private static final TestSeeds SEEDS = TestSeeds.required(2);
  private static final int SEEDS_TO_CONVICT = 100;

  @Test
  void shardsServeAndClientsArrive() {
    long answers = 0;
    long redirections = 0;
    long versions = 0;
    long recovered = 0;
    long lostDisks = 0;
    long runs = 0;
    for (long seed : SEEDS.withRegressions(29939773)) {
      runs++;
      SimulatedCluster cluster = run(seed, SimPlant.NONE);
      answers += cluster.groups.stream().mapToLong(group -> group.watch.answers()).sum();
      redirections += cluster.watch.redirections();
      versions += cluster.keepers.newest().version();
      recovered += cluster.hopeful().count();
      lostDisks += cluster.lostDisks();
    }
    System.out.printf(
        "%,d seeds, %,d answers, %,d redirections, %,d maps, %,d lost disks, %,d shards"
            + " recovered%n",
        runs, answers, redirections, versions, lostDisks, recovered);
    assertThat(redirections).isPositive();
    assertThat(recovered).isGreaterThan(runs);
  }

  @Tag("simulations")
  @Test
  void changedMapMovesMembersAndLeavesNothingBehind() {
    LongStream seeds = SEEDS.oneIn(2).stream();
    long deletions = seeds.map(seed -> runMoves(SimPlant.NONE, seed)).sum();
    // Not every seed deletes a member, and a slow machine runs only the required seeds.
    for (long seed = 10; deletions == 0 && seed < 20 && !TestSeeds.isReplay(); seed++) {
      deletions = runMoves(SimPlant.NONE, seed);
    }
    System.out.printf("%,d members and copies deleted%n", deletions);
    assertThat(TestSeeds.isReplay() || deletions > 0).isTrue();
  }

  /// The positive control.
  @Tag("controls")
  @Test
  void memberThatIsDeletedOnIntentIsConvicted() {
    SimPlant plant = SimPlant.MOVE_IS_REPORTED_BEFORE_IT_IS_DONE;
    assertThat(SimSeeds.conviction(plant, 0, SEEDS_TO_CONVICT, WholeClusterTest::runMoves))
        .contains("E7");
  }

  private static int runMoves(SimPlant plant, long seed) {
    return SimSeeds.run(
        WholeClusterTest.class, seed, SimulatedCluster.upgraded(seed, plant, 4)::runMoves);
  }

  @Tag("simulations")
  @Test
  void primaryReturnsAMinuteAfterItsPreferredNodeHasRestarted() throws IOException {
    SimulatedCluster cluster = SimulatedCluster.upgraded(0, SimPlant.NONE, 3);
    SimQuorum quorum = cluster.groups.getFirst().quorum;
    SimMachine preferred = cluster.machines.all().getFirst();
    BooleanSupplier isThere = () -> quorum.newest().isPrimary(preferred.id);
    cluster.runWith(simulation -> {
      cluster.machines.stopFor(preferred, 3_000 * MS, preferred::killed);
      simulation.pass(60_000 * MS);
      assertThat(isThere.getAsBoolean()).as("before a minute in sync").isFalse();
      simulation.await(10_000 * MS, isThere, () -> "the primary stays away: " + cluster);
    });
  }

  @Tag("simulations")
  @Test
  void doesTheSameFromTheSameSeed() {
    assertThat(trace(run(1, SimPlant.NONE))).isEqualTo(trace(run(1, SimPlant.NONE)));
  }

  private static String trace(SimulatedCluster cluster) {
    return cluster.groups.stream().map(group -> group.watch.trace()).toList().toString();
  }

  /// The positive control.
  @Tag("controls")
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ANY, names = "NODE_.*")
  void isConvicted(SimPlant plant) {
    assertThat(SimSeeds.conviction(plant, 0, SEEDS_TO_CONVICT, (bug, seed) -> run(seed, bug)))
        .isNotEmpty();
  }

  private static SimulatedCluster run(long seed, SimPlant plant) {
    return SimSeeds.run(
        WholeClusterTest.class,
        seed,
        () -> {
          SimulatedCluster cluster = new SimulatedCluster(seed, plant);
          cluster.run();
          return cluster;
        });
  }
}
