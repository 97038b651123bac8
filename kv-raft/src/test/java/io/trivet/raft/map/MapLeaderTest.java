package io.trivet.raft.map;

import static io.trivet.raft.map.SimCluster.REPAIR_AFTER_MS;
import static io.trivet.raft.map.SimCluster.machine;
import static io.trivet.raft.map.SimCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.testing.TestSeeds;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `-Dtrivet.seeds=N` runs more histories.
final class MapLeaderTest {
  private static final TestSeeds SEEDS = TestSeeds.required(10);

  @Test
  void oneNodeGrowsToFiveWithSixShardsAndShrinksToThreeNewOnes() throws PlacementException {
    SimCluster cluster =
        new SimCluster(SimCluster.firstMap(SampleMap.nodes(3)).fromNode(node(2), 2), 1);
    assertThat(cluster.primaries()).containsExactly(0, 1, 0);
    cluster.add(4, "");
    cluster.add(5, "");
    cluster.run(planner -> planner.reshard(6));
    cluster.run(Planner::rebalance);
    assertThat(cluster.count(MapShard::copies)).containsExactlyInAnyOrder(3, 3, 2, 2, 2);
    assertThat(cluster.primaries()).containsExactlyInAnyOrder(2, 1, 1, 1, 1);
    assertThat(cluster.map.keepers()).hasSize(5);

    cluster.run(planner -> planner.replaceNode(node(1), node(6), "", cluster.boot(6)));
    cluster.stop(node(2));
    cluster.tick();
    cluster.run(planner -> planner.removeNode(node(2)));
    cluster.run(planner -> planner.removeNode(node(3)));
    assertThat(cluster.map.nodes())
        .extracting(MapNode::id)
        .containsExactly(node(4), node(5), node(6));
    assertThat(cluster.map.keepers()).containsExactly(node(4), node(5), node(6));
    assertThat(cluster.count(MapShard::copies)).containsOnly(4);
    cluster.runFor(ShardReports.QUARANTINE_MS);
    assertThat(cluster.map.freedPorts()).isEmpty();
  }

  @Test
  void everyOperationConvergesWhenCancelledAtAnyStepAndCanBeRepeated() throws PlacementException {
    List<Function<Planner, PlanResult>> requests =
        List.of(
            Planner::rebalance,
            planner -> planner.removeNode(node(1)),
            planner -> planner.replaceNode(node(2), node(5), "b", machine("10.0.0.5")),
            planner -> planner.reshard(4),
            planner -> planner.setCopies(1),
            planner -> planner.setCopies(3));
    for (Function<Planner, PlanResult> request : requests) {
      for (int ticks = 0; cancelsAfter(request, ticks); ) {
        ticks++;
      }
    }
  }

  /// False if the operation had ended by then.
  private static boolean cancelsAfter(Function<Planner, PlanResult> request, int ticks)
      throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes("a", "b", "c"), 2, ticks);
    cluster.add(4, "a");
    cluster.boot(5);
    cluster.request(request);
    cluster.runFor(ticks * SimCluster.TICK_MS);
    if (cluster.map.openOperation() == null) {
      return false;
    }
    cluster.request(Planner::cancel);
    cluster.settle();
    assertThat(cluster.map.operation().status()).isEqualTo(Operation.Status.CANCELLED);
    assertThat(cluster.map.nodes()).noneMatch(MapNode::isDraining);
    if (!(request.apply(cluster.planner()) instanceof PlanResult.Unchanged)) {
      cluster.run(request);
    }
    return true;
  }

  @Tag("simulations")
  @Test
  void convergesAfterRandomRequestsCancellationsAndOutages() throws Exception {
    for (long seed : SEEDS) {
      try {
        runHistory(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  /// One node is down at a time, but the next may fail before the repairs have ended.
  private static void runHistory(long seed) throws Exception {
    Random random = new Random(seed * 7919L);
    List<String> zones = seed % 2 == 0 ? List.of("") : List.of("a", "b", "c", "d");
    String[] first = new String[5];
    Arrays.setAll(first, i -> zones.get(i % zones.size()));
    SimCluster cluster = SimCluster.of(SampleMap.nodes(first), 4, seed);
    cluster.countsTransfers = false;
    NodeId down = node(1);
    for (int round = 0; round < 25; round++) {
      List<MapNode> nodes = cluster.map.nodes();
      NodeId any = nodes.get(random.nextInt(nodes.size())).id();
      String zone = zones.get(random.nextInt(zones.size()));
      if (ask(cluster, random, any, 6 + round, zone) instanceof PlanResult.Accepted accepted) {
        cluster.commit(accepted.next());
      }
      cluster.runFor(random.nextInt(6) * SimCluster.TICK_MS);
      switch (random.nextInt(4)) {
        case 0 -> cluster.start(down);
        case 1 -> {
          cluster.start(down);
          down = nodes.get(random.nextInt(nodes.size())).id();
          cluster.stop(down);
          cluster.skip(random.nextBoolean() ? REPAIR_AFTER_MS : 0);
        }
        default -> {}
      }
      cluster.runFor(random.nextInt(6) * SimCluster.TICK_MS);
      assertThat(MapText.decode(MapText.encode(cluster.map))).isEqualTo(cluster.map);
    }
    cluster.start(down);
    cluster.settle();
    cluster.tick();
    assertThat(cluster.obstacles).isEmpty();
  }

  private static PlanResult ask(
      SimCluster cluster, Random random, NodeId any, int fresh, String zone) {
    Planner planner = cluster.planner();
    return switch (random.nextInt(8)) {
      case 0 -> planner.addNode(node(fresh), zone, cluster.boot(fresh));
      case 1 -> planner.removeNode(any);
      case 2 -> planner.replaceNode(any, node(fresh), zone, cluster.boot(fresh));
      case 3 -> planner.reshard(Math.min(10, cluster.map.shards().size() + 2));
      case 4 -> planner.setCopies(1 + random.nextInt(3));
      case 5 -> planner.cancel();
      default -> planner.rebalance();
    };
  }

  @Test
  void aDrainGoesElsewhereWhenItsTargetIsLost() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(5), 5, 1);
    cluster.request(planner -> planner.replaceNode(node(1), node(6), "", cluster.boot(6)));
    cluster.runFor(3 * SimCluster.TICK_MS);
    cluster.stop(node(6));
    cluster.countsTransfers = false;
    cluster.runUntil(() -> cluster.map.openOperation() == null);
    cluster.settle();
    assertThat(cluster.map.node(node(1))).isNull();
    assertThat(cluster.map.shardsOf(node(6))).isEmpty();
  }

  @Test
  void aFreedPortGoesToAnotherShardOnlyAfterItsQuarantine() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 3, 1);
    cluster.add(4, "");
    cluster.run(Planner::rebalance);
    FreedPort freed = cluster.map.freedPorts().getFirst();
    MapEdit edit = cluster.map.edit().put(cluster.map.node(freed.node()).withShardPorts(3));
    assertThat(new NodeLoads(edit, cluster.observe()).freeOffset(freed.node(), 9)).isZero();
    assertThat(new NodeLoads(edit, cluster.observe()).freeOffset(freed.node(), freed.shard()))
        .isEqualTo(freed.portOffset());
    cluster.runFor(ShardReports.QUARANTINE_MS);
    edit = cluster.map.edit().put(cluster.map.node(freed.node()).withShardPorts(3));
    assertThat(new NodeLoads(edit, cluster.observe()).freeOffset(freed.node(), 9))
        .isEqualTo(freed.portOffset());
  }

  @Test
  void recordsNewAddressesAndKeepsPeerIds() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 3, 1);
    List<MapNode> before = cluster.map.nodes();
    cluster.machines.put(node(1), machine("10.0.0.2"));
    cluster.machines.put(node(2), machine("10.0.0.3"));
    cluster.machines.put(node(3), machine("10.0.0.7"));
    cluster.tick();
    assertThat(cluster.map.nodes())
        .extracting(each -> each.client().host() + " " + each.peerAddress().host())
        .containsExactly("10.0.0.2 10.0.0.2", "10.0.0.3 10.0.0.3", "10.0.0.7 10.0.0.7");
    List<NodeAddress> peerIds = before.stream().map(MapNode::peer).toList();
    assertThat(cluster.map.nodes()).extracting(MapNode::peer).containsExactlyElementsOf(peerIds);
    assertThat(cluster.map.isSettled()).isTrue();
  }

  @Test
  void aShardThatFollowedALostMapReturnsToTheRecoveredOne() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 3, 1);
    ClusterMap survivors = cluster.map;
    cluster.run(planner -> planner.setCopies(3));
    cluster.recover(survivors);
    cluster.settle();
    assertThat(cluster.shards.get(1).config().roster().copies()).hasSize(2);
  }

  /// Each shard has split twice since the recovered map.
  @Test
  void splitsThatOnlyALostMapKnewReturnFromTheReportsOfTheirChildren() throws PlacementException {
    assertRecoversSplits(6, true);
  }

  @Test
  void aLostChildThatDoesNotRunReturnsFromTheReportOfItsParent() throws PlacementException {
    assertRecoversSplits(4, false);
  }

  private static void assertRecoversSplits(int shards, boolean childrenRun)
      throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 2, 1);
    ClusterMap survivors = cluster.map;
    cluster.run(planner -> planner.reshard(shards));

    cluster.runsUnlistedShards = childrenRun;
    cluster.recover(survivors);
    cluster.settle();

    assertThat(cluster.map.shards()).hasSize(shards);
  }

  @Test
  void aPendingChildThatItsParentHasBarredIsCancelledAndTheSplitRepeated()
      throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 1, 1);
    cluster.request(planner -> planner.reshard(2));
    cluster.runUntil(() -> !cluster.map.pending().isEmpty());

    cluster.shards.get(1).rebuild(cluster.map);
    cluster.settle();

    assertThat(cluster.map.shards()).extracting(MapShard::number).containsExactly(1, 3);
  }

  @Test
  void fiveKeepersStayFiveWhileAReplacementIsDown() throws PlacementException {
    SimCluster cluster = replacingAKeeperByANodeThatIsDown();
    cluster.runFor(REPAIR_AFTER_MS / 2);
    assertThat(cluster.map.wantedKeepers()).hasSize(5);
    assertThat(cluster.obstacles).extracting(Obstacle::reason).containsExactly("n6 is down");

    cluster.start(node(6));
    cluster.settle();

    assertThat(cluster.map.keepers()).hasSize(5).contains(node(6)).doesNotContain(node(5));
  }

  @Test
  void aReplacementThatStaysDownIsNotAwaitedForEver() throws PlacementException {
    SimCluster cluster = replacingAKeeperByANodeThatIsDown();
    cluster.skip(REPAIR_AFTER_MS);
    cluster.settle();
    assertThat(cluster.map.keepers()).hasSize(3);
    assertThat(cluster.map.node(node(5))).isNull();
  }

  /// n5 votes on the map and has no member.
  private static SimCluster replacingAKeeperByANodeThatIsDown() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 1, 1);
    cluster.add(4, "");
    cluster.add(5, "");
    cluster.settle();
    cluster.request(planner -> planner.replaceNode(node(5), node(6), "", cluster.boot(6)));
    cluster.stop(node(6));
    return cluster;
  }

  /// Raft may have added it by the time the new map is committed.
  @Test
  void aWantedKeeperThatIsDrainedKeepsItsVoteUntilRaftIsSeenWithoutIt() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 1, 1);
    cluster.add(4, "");
    cluster.add(5, "");
    Observations seen = cluster.observe();
    cluster.commit(MapLeader.step(cluster.map, seen, REPAIR_AFTER_MS, 0).next());
    assertThat(cluster.map.wantedKeepers()).contains(node(5));
    cluster.request(planner -> planner.removeNode(node(5)));

    cluster.commit(MapLeader.step(cluster.map, seen, REPAIR_AFTER_MS, 0).next());

    assertThat(cluster.map.wantedKeepers()).doesNotContain(node(5));
    assertThat(cluster.map.runsKeeper(node(5))).isTrue();
    cluster.settle();
    assertThat(cluster.map.node(node(5))).isNull();
  }
}
