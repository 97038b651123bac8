package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A whole cluster in one thread from a seed: what [WholeGroupTest] has, for each shard, and the
/// real table, talk, rules and map that lead clients to them.
@ExtendWith(SimSeeds.class)
final class WholeClusterTest {
  private static final int SEEDS = Integer.getInteger("trivet.seeds", 3);
  private static final int SEEDS_TO_CONVICT = 100;

  @Test
  void shardsServeAndClientsArrive() {
    long first = Long.getLong("trivet.seed", 0);
    long end = Long.getLong("trivet.seed") == null ? SEEDS : first + 1;
    long answers = 0;
    long redirections = 0;
    long versions = 0;
    long recovered = 0;
    long lostDisks = 0;
    for (long seed = first; seed < end; seed++) {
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
        end - first, answers, redirections, versions, lostDisks, recovered);
    assertThat(redirections).isPositive();
    assertThat(recovered).isGreaterThan(end - first);
  }

  @Test
  void doesTheSameFromTheSameSeed() {
    assertThat(trace(run(1, SimPlant.NONE))).isEqualTo(trace(run(1, SimPlant.NONE)));
  }

  private static String trace(SimulatedCluster cluster) {
    return cluster.groups.stream().map(group -> group.watch.trace()).toList().toString();
  }

  /// The positive control.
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
