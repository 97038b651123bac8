package io.trivet.raft.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Roster;
import io.trivet.raft.SlotRange;
import io.trivet.raft.agent.SimCluster.Event;
import io.trivet.testing.TestSeeds;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;

/// The agents of shards whose members move and whose slots split, in one thread from a seed (E1-E3,
/// E5-E10, I37, and all that [GroupSimulationTest] checks).
///
/// `-Dtrivet.seeds=N` runs more seeds, `-Dtrivet.seed=S` that one alone.
final class ShardSimulationTest {
  private static final TestSeeds SEEDS = TestSeeds.required(12);
  private static final int SEEDS_TO_CONVICT = 10;

  @Test
  void losesNothingAndConverges() {
    Map<Event, Integer> seeds = new EnumMap<>(Event.class);
    int runs = 0;
    for (long seed : SEEDS) {
      runs++;
      run(seed).events.forEach(event -> seeds.merge(event, 1, Integer::sum));
    }
    System.out.printf("%,d seeds, of which %s%n", runs, seeds);
    if (!TestSeeds.isReplay()) {
      assertThat(seeds).containsKeys(Event.MOVED, Event.MOVE_CANCELLED, Event.SPLIT);
      assertThat(seeds.get(Event.CONVERGED)).isGreaterThan(runs / 2);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void movesEveryMemberWithoutAnUnplannedFailover(int copies) {
    SimCluster cluster = new SimCluster(2, ShardPlant.NONE);
    SimShard shard = cluster.startCalmly(copies);
    for (SimNode node : shard.group.nodes.subList(0, Roster.VOTES)) {
      GroupConfig before = shard.group.quorum.newest();
      shard.map.replace(node);
      assertThat(cluster.converge()).isTrue();
      GroupConfig after = shard.group.quorum.newest();
      assertThat(after.roster().find(node.id)).isNull();
      assertThat(after.epoch()).isEqualTo(before.epoch() + (before.isPrimary(node.id) ? 1 : 0));
    }
  }

  /// With three nodes there is no other place for the copy.
  @Test
  void voterTakesOverTheCopyOfADeadPrimary() {
    SimCluster cluster = new SimCluster(2, ShardPlant.NONE);
    SimShard shard = cluster.startCalmly(2);
    List<SimNode> nodes = shard.group.nodes;
    SimNode dead = nodes.getFirst();
    dead.isDead = true;
    shard.group.end(dead, dead::cutPower);

    shard.map.want(SimMap.members(List.of(nodes.get(1), nodes.get(2), dead), 2));

    assertThat(cluster.converge()).isTrue();
    assertThat(shard.group.quorum.newest().roster().copies())
        .containsExactly(nodes.get(1).id, nodes.get(2).id);
  }

  @Test
  void fourthVoteIsRevokedWhileARemainingMemberIsDownAndGrantedAgainAfterwards() {
    SimCluster cluster = new SimCluster(2, ShardPlant.NONE);
    SimShard shard = cluster.startCalmly(2);
    SimQuorum quorum = shard.group.quorum;
    SimNode voter = shard.group.nodes.get(2);
    shard.map.replace(shard.group.nodes.get(1));
    cluster.await(() -> quorum.newest().roster().voters().size() == 4);

    shard.group.stop(voter, 15_000 * SimWorld.MS, voter::kill);

    cluster.await(() -> voter.isUp);
    assertThat(quorum.newest().roster().newcomer().hasVote()).isFalse();
    assertThat(cluster.converge()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void splitsTwiceAndKeepsItsPrimary(int copies) {
    SimCluster cluster = new SimCluster(2, ShardPlant.NONE);
    SimShard shard = cluster.startCalmly(copies);
    GroupConfig before = shard.group.quorum.newest();
    for (int split = 0; split < 2; split++) {
      shard.planSplit();
      assertThat(cluster.converge()).isTrue();
    }
    GroupConfig after = shard.group.quorum.newest();
    assertThat(after.shard().range()).isEqualTo(new SlotRange(0, 4095));
    assertThat(after.primary()).isEqualTo(before.primary());
    assertThat(after.epoch()).isEqualTo(before.epoch() + 2);
  }

  /// The positive control: each bug is found in a history that passes without it.
  @ParameterizedTest
  @EnumSource(mode = Mode.EXCLUDE, names = "NONE")
  void isConvicted(ShardPlant plant) {
    provoke(new SimCluster(1, ShardPlant.NONE), plant);
    String found = "";
    for (long seed = 1; found.isEmpty() && seed <= SEEDS_TO_CONVICT; seed++) {
      try {
        provoke(new SimCluster(seed, plant), plant);
      } catch (AssertionError e) {
        found = e.getMessage();
      }
    }
    assertThat(found).startsWith(plant.invariant + ":");
  }

  private static void provoke(SimCluster cluster, ShardPlant plant) {
    SimShard shard = cluster.startCalmly(2);
    SimQuorum quorum = shard.group.quorum;
    List<SimNode> members = shard.group.nodes.subList(0, Roster.VOTES);
    switch (plant) {
      case LEADER_REPORTS_EVERY_MEMBER_CAUGHT_UP -> {
        shard.group.stop(members.getLast(), 3000 * SimWorld.MS, members.getLast()::kill);
        shard.map.replace(members.get(1));
      }
      case STANDBY_ACKNOWLEDGES_BEFORE_ITS_SYNC -> {
        shard.group.nodes.stream()
            .filter(node -> !members.contains(node))
            .forEach(node -> node.syncNs = 150 * SimWorld.MS);
        shard.map.replace(members.get(1));
      }
      case NONE, COPY_IS_DELETED_ON_THE_INTENT, VOTE_IS_DELETED_BEFORE_RAFT_REMOVES_IT ->
          shard.map.replace(members.get(1));
      case OBSOLETE_COPY_PASSES_AS_CURRENT -> {
        shard.busy = members.get(1);
        shard.map.want(SimMap.members(members, 1));
        cluster.await(() -> quorum.newest().roster().copies().size() == 1);
        GroupConfig dropped = quorum.newest();
        shard.map.cancel();
        long untilNs = shard.group.world.nowNs() + 2000 * SimWorld.MS;
        cluster.await(() -> shard.group.world.nowNs() > untilNs);
        shard.followCopy(members.get(1), dropped, shard.map.intent());
        shard.busy = null;
      }
      case CHILD_IS_BOOTSTRAPPED_WITHOUT_THE_RECORD,
          CLONE_IS_DISCARDED_ON_THE_INTENT,
          CLONE_IS_NOT_SYNCED -> {
        shard.planSplit();
        cluster.await(() -> quorum.newest().shard().split() != null);
        shard.map.cancelSplit();
      }
    }
    assertThat(cluster.converge()).isTrue();
  }

  private static SimCluster run(long seed) {
    try {
      SimCluster cluster = new SimCluster(seed, ShardPlant.NONE);
      cluster.run();
      return cluster;
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          e + "\nreplay: mvn -pl kv-raft test -Dtest=ShardSimulationTest -Dtrivet.seed=" + seed, e);
    }
  }
}
