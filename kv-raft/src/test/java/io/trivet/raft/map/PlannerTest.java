package io.trivet.raft.map;

import static io.trivet.raft.map.SimCluster.GIGABYTE;
import static io.trivet.raft.map.SimCluster.machine;
import static io.trivet.raft.map.SimCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PlannerTest {
  private final SimCluster cluster;

  PlannerTest() throws PlacementException {
    cluster = SimCluster.of(SampleMap.nodes("a", "b", "c"), 3, 1);
  }

  private static void refuses(PlanResult result, String reason) {
    assertThat(result)
        .isInstanceOfSatisfying(
            PlanResult.Refused.class, refused -> assertThat(refused.reason()).contains(reason));
  }

  private static NodeStatus.Up older(NodeStatus.Up up) {
    return new NodeStatus.Up(
        up.client(), up.peerAddress(), 0, GIGABYTE, 9, new PeerVersions(1, 2), true);
  }

  @Test
  void namesTheNodeThatHoldsBackTheUpgrade() throws PlacementException {
    Map<NodeId, NodeStatus> nodes =
        Map.of(node(1), machine("10.0.0.1"), node(2), older(machine("10.0.0.2")));
    Observations seen = new Observations(nodes, Map.of(), null, false);
    ClusterMap released = SampleMap.map(1, 3);
    refuses(new Planner(released, seen, "", 0).rebalance(), "n2 knows 1-2. Upgrade it");
    assertThat(MapLeader.step(released, cluster.observe(), 0, 0).next()).isNull();
    ClusterMap raised = released.nextWith(ClusterMap.PEER_VERSION, "3");
    refuses(new Planner(raised, seen, "", 0).rebalance(), "shard 1 has not finished its upgrade");
    assertThat(MapLeader.step(raised, seen, 0, 0).next()).isNull();
  }

  @Test
  void refusesANodeThatDoesNotFit() {
    Planner planner = cluster.planner();
    NodeStatus.Up fresh = machine("10.0.0.4");
    refuses(planner.addNode(node(3), "a", fresh), "has a node named n3");
    refuses(planner.addNode(node(4), "", fresh), "some nodes name their zone, and not n4");
    refuses(planner.addNode(node(4), "a", older(fresh)), "n4 knows peer versions 1-2");
    refuses(planner.addNode(node(4), "a", machine("10.0.0.3")), "n3 runs at 10.0.0.3:6379");
    refuses(planner.addNode(node(4), "a", besideN3(2)), "n3 needs the 3 ports above 10.0.0.3:6379");
    assertThat(planner.addNode(node(3), "c", machine("10.0.0.3")))
        .isInstanceOf(PlanResult.Unchanged.class);

    cluster.request(p -> p.addNode(node(4), "a", besideN3(10)));
    assertThat(cluster.map.node(node(3)).shardPorts()).isEqualTo(9);
  }

  @Test
  void rebalanceNamesANewNodeThatIsDown() {
    cluster.add(4, "a");
    cluster.stop(node(4));
    assertThat(cluster.planner().rebalance())
        .isInstanceOfSatisfying(
            PlanResult.Unchanged.class,
            unchanged -> assertThat(unchanged.reason()).endsWith("down get no shards: n4"));
  }

  @Test
  void rebalanceGivesNoPrimaryToANodeThatRefusesPromotion() {
    cluster.refusePromotion(1);

    assertThat(cluster.run(Planner::rebalance).warnings()).isEmpty();
    assertThat(cluster.count(MapShard::copies)).containsExactly(0, 3, 3);
  }

  @Test
  void nodeThatRefusesPromotionGetsOnlyThirdCopies() {
    cluster.refusePromotion(4);
    cluster.add(4, "d");
    assertThat(cluster.planner().rebalance()).isInstanceOf(PlanResult.Unchanged.class);
    cluster.run(planner -> planner.setCopies(3));
    cluster.run(Planner::rebalance);
    assertThat(cluster.count(MapShard::copies).getLast()).isEqualTo(2);
    cluster.run(planner -> planner.setCopies(2));
    cluster.run(planner -> planner.removeNode(node(1)));
    assertThat(cluster.count(MapShard::copies)).containsExactly(3, 3, 0);
  }

  @Test
  void singleCopyStaysOnANodeThatRefusesPromotion() {
    cluster.run(planner -> planner.setCopies(1));
    cluster.refusePromotion(1);

    assertThat(cluster.count(MapShard::copies)).containsExactly(1, 1, 1);
    assertThat(cluster.planner().rebalance()).isInstanceOf(PlanResult.Unchanged.class);
  }

  @Test
  void planNamesTheShardsWithoutAPromotableStandby() {
    cluster.refusePromotion(2);
    assertThat(cluster.request(planner -> planner.splitShard(3)).warnings())
        .filteredOn(warning -> warning.contains("no automatic failover"))
        .singleElement()
        .asString()
        .startsWith("Shard 1 ");
  }

  @Test
  void removedCopyGoesToAnEmptyNodeInOneMove() throws PlacementException {
    SimCluster single = SimCluster.of(SampleMap.nodes("", "", ""), 1, 1);
    single.add(4, "");

    assertThat(single.run(planner -> planner.removeNode(node(1))).moves())
        .map(Moves::target)
        .containsExactly(node(4));
  }

  private static NodeStatus.Up besideN3(int distance) {
    NodeStatus.Up up = machine("10.0.0.3");
    return new NodeStatus.Up(
        up.client().above(distance),
        up.peerAddress().above(distance),
        0,
        0,
        9,
        up.versions(),
        true);
  }

  @Test
  void refusesToRemoveANodeThatIsNeeded() {
    refuses(cluster.planner().removeNode(node(9)), "no node n9");
    refuses(cluster.planner().removeNode(node(1)), "without n1, a shard has its members on three");
    cluster.machines.put(node(4), machine("10.0.0.4", 16, 2 * GIGABYTE, 9));
    cluster.add(4, "b");
    refuses(cluster.planner().removeNode(node(1)), "there are only b, c");
    cluster.machines.replaceAll((_, up) -> machine(up.client().host(), 16, 0, 9));
    refuses(cluster.planner().removeNode(node(2)), "disk space for a copy for shard 1");
    cluster.stop(node(3));
    refuses(cluster.planner().removeNode(node(2)), "n3, a member of shard 1, is down");
    refuses(cluster.planner().rebalance(), "n3, a member of shard 1, is down");
  }

  @Test
  void refusesASuccessorThatCannotTakeEverything() {
    Planner planner = cluster.planner();
    refuses(
        planner.replaceNode(node(1), node(4), "a", machine("10.0.0.4", 16, 2 * GIGABYTE, 9)),
        "n4 needs 2560 MB of free disk space and has 2048 MB");
    refuses(
        planner.replaceNode(node(1), node(4), "a", machine("10.0.0.4", 2, 9 * GIGABYTE, 9)),
        "n4 needs 3 shard ports");
    refuses(
        planner.replaceNode(node(1), node(4), "a", machine("10.0.0.4", 16, 9 * GIGABYTE, 1)),
        "n4 lacks the memory for 2 copies");
    refuses(planner.replaceNode(node(1), node(1), "a", machine("10.0.0.4")), "another node-id");
  }

  @Test
  void aNewNodeAtADeadNodesAddressGetsItsOwnPeerId() {
    MapNode dead = cluster.map.node(node(1));
    cluster.stop(node(1));
    cluster.tick();
    cluster.machines.put(node(4), machine("10.0.0.1"));
    cluster.run(p -> p.replaceNode(node(1), node(4), "a", machine("10.0.0.1")));
    MapNode successor = cluster.map.node(node(4));
    assertThat(successor.client()).isEqualTo(dead.client());
    assertThat(successor.peerAddress()).isEqualTo(dead.peer());
    assertThat(successor.peer()).isNotEqualTo(dead.peer());
    assertThat(cluster.map.hasRemoved(dead)).isTrue();
    assertThat(cluster.count(MapShard::copies)).containsOnly(2);
    assertThat(cluster.planner().removeNode(node(1))).isInstanceOf(PlanResult.Unchanged.class);

    cluster.start(node(1));
    cluster.machines.put(node(1), machine("10.0.0.11"));
    cluster.add(1, "a");
    assertThat(cluster.map.hasRemoved(cluster.map.node(node(1)))).isFalse();
    assertThat(cluster.map.hasRemoved(dead)).isTrue();
  }

  @Test
  void splitsIntoEqualPartsAndWarnsOfCrossSlotCommands() {
    PlanResult.Accepted plan = cluster.run(planner -> planner.reshard(9));
    assertThat(plan.warnings().getFirst()).startsWith("Shard 1 has run 7 commands");
    assertThat(cluster.map.shards())
        .hasSize(9)
        .allSatisfy(shard -> assertThat(shard.range().count()).isBetween(1820, 1821));
    assertThat(cluster.count(shard -> List.of(shard.preferred())))
        .allSatisfy(count -> assertThat(count).isBetween(2, 4));
    cluster.run(planner -> planner.splitShard(1));
    assertThat(cluster.map.shard(1).range()).hasToString("0-909");
    assertThat(cluster.map.shard(10).range()).hasToString("910-1819");
  }

  @Test
  void refusesSplitsThatCannotFinish() {
    refuses(cluster.planner().reshard(2), "shards cannot merge");
    refuses(cluster.planner().reshard(17), "n1 would need 17 shard ports and has 16");
    refuses(cluster.planner().reshard(20_000), "from 1 to 16384 shards");
    refuses(cluster.planner().splitShard(4), "no shard 4");
    cluster.machines.put(node(2), machine("10.0.0.2", 16, GIGABYTE, 9));
    refuses(cluster.planner().splitShard(1), "n2 needs 1280 MB of free disk space");
    cluster.machines.put(node(2), machine("10.0.0.2", 16, 9 * GIGABYTE, 2));
    refuses(cluster.planner().splitShard(1), "n2 would hold 3 copies and has memory for 2");
    cluster.isImporting = true;
    refuses(cluster.planner().splitShard(1), "an import is in progress");
    cluster.isImporting = false;
    cluster.machines.replaceAll((_, up) -> machine(up.client().host(), 9_000, 9 * GIGABYTE, 9_000));
    cluster.tick();
    refuses(cluster.planner().reshard(3_000), "Use fewer shards");
  }

  @Test
  void changesTheNumberOfCopiesWithoutMovingMembers() {
    assertThat(SimCluster.bytes(cluster.run(planner -> planner.setCopies(3))))
        .isEqualTo(3 * GIGABYTE);
    assertThat(cluster.count(MapShard::copies)).containsOnly(3);
    cluster.minInSync = 2;
    refuses(cluster.planner().setCopies(1), "has min-in-sync 2");
    refuses(cluster.planner().setCopies(4), "from 1 to 3 copies");
    cluster.minInSync = 1;
    assertThat(SimCluster.bytes(cluster.run(planner -> planner.setCopies(1)))).isZero();
    assertThat(cluster.count(MapShard::copies)).containsOnly(1);
    assertThat(cluster.map.copies()).isEqualTo(1);
    assertThat(cluster.map.freedPorts()).isEmpty();

    cluster.add(4, "a");
    cluster.stop(node(1));
    refuses(cluster.planner().removeNode(node(1)), "shard 1 has no primary");
  }

  @Test
  void runsOneOperationAtATime() throws MalformedMapException {
    Planner named = new Planner(cluster.map, cluster.observe(), "eve\nnode n9", 0);
    cluster.request(_ -> named.setCopies(3));
    assertThat(MapText.decode(MapText.encode(cluster.map))).isEqualTo(cluster.map);
    refuses(cluster.planner().reshard(6), "set-copies 3, requested by eve?node n9, is running");
    assertThat(cluster.planner().setCopies(3)).isInstanceOf(PlanResult.InProgress.class);
    cluster.add(4, "a");
    cluster.request(Planner::cancel);
    assertThat(cluster.planner().cancel()).isInstanceOf(PlanResult.Unchanged.class);
  }
}
