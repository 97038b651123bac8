package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.agent.SimWorld;
import io.trivet.server.failover.SimSplits.Moment;
import io.trivet.server.failover.SimSplits.Stage;
import io.trivet.testing.TestSeeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Two splits in a row in the simulated cluster of [WholeClusterTest], under writes. What clients
/// have seen of a key holds across them, no slot has two owners, and nothing is left over (E9,
/// E10).
@ExtendWith(SimSeeds.class)
final class ClusterSplitTest {
  private static final TestSeeds SEEDS = TestSeeds.required(1);

  /// The seed chooses the machine, which has the parent's primary or its standby.
  @Test
  @Tag("simulations")
  void splitsSurviveAPowerCutAtEveryStage() {
    SEEDS.stream()
        .forEach(seed -> {
          SimulatedCluster cluster = SimulatedCluster.ofOneShard(seed, SimPlant.NONE);
          SimMachine victim = cluster.groups.getFirst().holders().get((int) (seed % 2)).machine;
          SimSplits splits =
              SimSeeds.run(
                  ClusterSplitTest.class,
                  seed,
                  () ->
                      cluster.runSplits(
                          false,
                          (_, moment) -> {
                            boolean isEarly = moment.stage().compareTo(Stage.DECIDED) <= 0;
                            if (isEarly == (moment.child() == 2)) {
                              cluster.machines.stopFor(victim, 50 * MS, victim::powerCut);
                            }
                          }));

          assertThat(splits.reached).hasSize(2 * Stage.values().length);
          assertThat(cluster.hopeful()).hasSize(SimSplits.SHARDS);
          assertThat(cluster.clones.values())
              .as("of failed attempts")
              .anyMatch(clone -> clone.isDiscarded);
        });
  }

  @Tag("simulations")
  @Test
  void splitsConvergeUnderFaultsAndCancellations() {
    SEEDS.stream()
        .forEach(seed -> {
          SimulatedCluster cluster = SimulatedCluster.ofOneShard(seed, SimPlant.NONE);
          SimSplits splits =
              SimSeeds.run(
                  ClusterSplitTest.class,
                  seed,
                  () -> cluster.runSplits(true, (open, moment) -> disturb(cluster, open, moment)));

          System.out.printf(
              "seed %d: %d children, %d clones, %d shards recovered%n",
              seed, cluster.groups.size() - 1, cluster.clones.size(), cluster.hopeful().count());
          assertThat(splits.reached).isNotEmpty();
        });
  }

  /// The first split is cancelled at some stage, which may be too late.
  private static void disturb(SimulatedCluster cluster, SimSplits splits, Moment moment) {
    SimWorld world = cluster.world;
    SimMachine machine = cluster.machines.any();
    if (moment.child() == 2 && world.chance(40)) {
      splits.cancel();
    } else if (world.chance(20)) {
      cluster.machines.stopFor(machine, world.between(MS, 800 * MS), machine::killed);
    }
  }

  /// The positive control.
  @Tag("controls")
  @Test
  void cloneThatHasNotSyncedIsConvicted() {
    SimPlant plant = SimPlant.SPLIT_NAMES_A_CLONE_THAT_HAS_NOT_SYNCED;

    assertThat(SimSeeds.conviction(plant, 0, 5, ClusterSplitTest::runWithoutFaults))
        .contains("E10");
  }

  private static void runWithoutFaults(SimPlant plant, long seed) {
    SimSeeds.run(
        ClusterSplitTest.class,
        seed,
        () -> SimulatedCluster.ofOneShard(seed, plant).runSplits(false, (_, _) -> {}));
  }
}
