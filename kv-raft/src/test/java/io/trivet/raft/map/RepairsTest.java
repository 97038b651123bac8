package io.trivet.raft.map;

import static io.trivet.raft.map.SimCluster.REPAIR_AFTER_MS;
import static io.trivet.raft.map.SimCluster.TICK_MS;
import static io.trivet.raft.map.SimCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class RepairsTest {

  @Test
  void withThreeNodesTheVoterBecomesACopyAfterRepairAfter() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 3, 1);
    ClusterMap before = cluster.map;
    cluster.stop(node(1));
    cluster.runFor(REPAIR_AFTER_MS - TICK_MS);
    assertThat(cluster.map).isEqualTo(before);
    cluster.tick();
    assertThat(cluster.map.repairs()).isNotEmpty();
    cluster.settle();
    assertThat(cluster.count(MapShard::copies)).containsExactly(0, 3, 3);
    assertThat(cluster.obstacles)
        .contains(
            new Obstacle(
                2,
                "the voter on n1 is not replaced: no other node runs in a suitable zone; add a node"));

    cluster.start(node(1));
    cluster.run(Planner::rebalance);
    assertThat(cluster.primaries()).containsOnly(1);
  }

  @Test
  void prefersAPromotableVoterToAnEmptyNodeThatRefusesPromotion() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 3, 1);
    cluster.refusePromotion(4);
    cluster.add(4, "");
    cluster.stop(node(1));
    cluster.runFor(REPAIR_AFTER_MS);
    cluster.settle();
    assertThat(cluster.count(MapShard::copies)).containsExactly(0, 3, 3, 0);
  }

  @Test
  void anEarlierReturnCancelsTheRepair() throws PlacementException {
    for (int nodes = 3; nodes <= 4; nodes++) {
      SimCluster cluster = SimCluster.of(SampleMap.nodes(nodes), 3, 1);
      List<MapShard> before = cluster.map.shards();
      cluster.stop(node(1));
      cluster.runUntil(() -> !cluster.map.repairs().isEmpty());
      cluster.start(node(1));
      cluster.settle();
      for (MapShard shard : before) {
        assertThat(cluster.map.shard(shard.number()).placement()).isEqualTo(shard.placement());
        assertThat(cluster.map.shard(shard.number()).preferred()).isEqualTo(shard.preferred());
      }
    }
  }

  @Test
  void aNodeThatThePrimaryStillHearsIsNotReplaced() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 1, 1);
    Observations seen = cluster.observe().with(node(2), new NodeStatus.Missing(REPAIR_AFTER_MS));
    assertThat(MapLeader.step(cluster.map, seen, REPAIR_AFTER_MS, 0).next()).isNull();
  }

  @Test
  void pausesWhileManyNodesOfSeveralZonesAreMissing() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(5), 5, 1);
    ClusterMap before = cluster.map;
    cluster.stop(node(1));
    cluster.stop(node(2));
    cluster.runFor(2 * REPAIR_AFTER_MS);
    assertThat(cluster.map).isEqualTo(before);
    assertThat(cluster.obstacles)
        .extracting(Obstacle::reason)
        .singleElement()
        .asString()
        .startsWith("repairs are paused");
    cluster.start(node(2));
    cluster.runUntil(() -> cluster.map.shardsOf(node(1)).isEmpty());
  }

  @Test
  void waitsForDiskSpaceAndSaysSo() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 1, 1);
    cluster.machines.put(node(3), SimCluster.machine("10.0.0.3", 16, SimCluster.GIGABYTE, 9));
    cluster.stop(node(1));
    cluster.runFor(2 * REPAIR_AFTER_MS);
    assertThat(cluster.obstacles)
        .containsExactly(
            new Obstacle(
                1, "the copy on n1 is not replaced: n3 lacks the disk space for another copy"));
  }

  /// Shard 2 waits for its primary, which repairs shard 1, and has chosen n6 as its target.
  @Test
  void aWaitingRepairKeepsTheOperationOffItsTarget() throws MalformedMapException {
    StringBuilder text = new StringBuilder("trivet-map 1\ncluster " + SampleMap.CLUSTER + " 1\n");
    for (MapNode node : SampleMap.nodes(6)) {
      text.append("node %s %s %s\n".formatted(node.id(), node.client(), node.peer()));
    }
    text.append(
        """
        keepers n2 n3 n4
        shard 1 0-9 n2 n1 n3
        shard 2 10-19 n2 n1 n3
        shard 3 20-29 n4 n2 n6
        shard 4 30-16383 n4 n2 n3
        setting peer-version 3
        """);
    SimCluster cluster = new SimCluster(MapText.decode(text.toString()), 1);
    cluster.request(planner -> planner.setCopies(3));
    cluster.stop(node(1));
    cluster.skip(REPAIR_AFTER_MS);
    cluster.tick();
    assertThat(cluster.map.repairs())
        .containsExactly(new Move.Copy(1, node(1), node(5), SimCluster.GIGABYTE));
    assertThat(cluster.map.operation().running())
        .containsExactly(new Move.AddCopy(4, node(3), SimCluster.GIGABYTE));
    cluster.settle();
    assertThat(cluster.count(MapShard::copies).getFirst()).isZero();
    assertThat(cluster.map.shards()).allMatch(shard -> shard.copies().size() == 3);
  }

  /// With three zones there is no place for the lost zone's votes: every shard regains two copies
  /// and keeps a dead voter.
  @Tag("simulations")
  @Test
  void aHundredNodesInThreeZonesRegainAllCopiesAfterLosingOne() throws PlacementException {
    SimCluster cluster = hundredNodesWithoutZone0(3);
    for (MapShard shard : cluster.map.shards()) {
      assertThat(cluster.map.node(shard.voters().getFirst()).zone()).isEqualTo("z0");
    }
    assertThat(cluster.map.keepers())
        .filteredOn(id -> cluster.map.node(id).zone().equals("z0"))
        .hasSize(1);
  }

  /// With more zones nothing at all stays in the lost one.
  @Tag("simulations")
  @Test
  void aHundredNodesInFiveZonesRegainAllMembersAfterLosingOne() throws PlacementException {
    SimCluster cluster = hundredNodesWithoutZone0(5);
    for (MapNode node : cluster.map.nodes()) {
      if (node.zone().equals("z0")) {
        assertThat(cluster.map.shardsOf(node.id())).isEmpty();
        assertThat(cluster.map.runsKeeper(node.id())).isFalse();
      }
    }
  }

  private static SimCluster hundredNodesWithoutZone0(int zones) throws PlacementException {
    List<MapNode> nodes =
        SampleMap.nodes(
                IntStream.range(0, 100).mapToObj(i -> "z" + i % zones).toArray(String[]::new))
            .stream()
            .map(node -> node.withShardPorts(MapNode.DEFAULT_SHARD_PORTS))
            .toList();
    SimCluster cluster = SimCluster.of(nodes, 400, 1);
    long version = cluster.map.version();
    nodes.stream().filter(n -> n.zone().equals("z0")).forEach(n -> cluster.stop(n.id()));
    cluster.tick();
    cluster.skip(REPAIR_AFTER_MS);
    cluster.tick();
    cluster.settle();
    cluster.shards.values().forEach(s -> assertThat(s.config().inSync().size()).isEqualTo(2));
    assertThat(cluster.map.version() - version).as("commits for 400 shards").isLessThan(150);
    assertThat(MapText.encode(cluster.map).length()).isLessThan(MapText.MOST_BYTES / 4);
    return cluster;
  }
}
