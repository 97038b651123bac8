package io.trivet.raft.map;

import static io.trivet.raft.map.SimCluster.firstMap;
import static io.trivet.raft.map.SimCluster.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.raft.WritePolicy;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class FirstMapTest {

  @Test
  void olderNodesGetFormat1AndOnlyTwoCopies() throws PlacementException {
    FirstMap first =
        new FirstMap(SampleMap.CLUSTER, SampleMap.nodes("a", "b", "c"), new TreeMap<>());
    assertThat(first.empty(3, 2)).isEqualTo(SampleMap.map(1, 3));
    assertThatThrownBy(() -> first.empty(3, 3))
        .hasMessageStartingWith("--copies needs peer version");
  }

  @Test
  void aShardsPortIsItsNumberUnlessTheBlockIsSmaller() throws PlacementException {
    ClusterMap plain = firstMap(SampleMap.nodes(10)).empty(40, 3);
    assertThat(plain.shards())
        .allMatch(s -> s.placement().stream().allMatch(each -> each.portOffset() == s.number()));
    List<MapNode> nodes = SampleMap.nodes(10).stream().map(n -> n.withShardPorts(16)).toList();
    assertThat(firstMap(nodes).empty(40, 1).shards())
        .allMatch(s -> s.placement().stream().allMatch(each -> each.portOffset() <= 16));
    assertThatThrownBy(() -> firstMap(nodes).empty(60, 2)).hasMessageContaining("16 shard ports");
  }

  @Test
  void everyShardHasAPromotableStandbyIfAnyNodeIsPromotable() throws PlacementException {
    for (List<MapNode> nodes :
        List.of(SampleMap.nodes(5), SampleMap.nodes("a", "a", "b", "b", "c"))) {
      for (long subset = 0; subset < 31; subset++) {
        Set<NodeId> refusing = new HashSet<>();
        BitSet.valueOf(new long[] {subset}).stream().forEach(i -> refusing.add(node(i + 1)));
        for (int copies = 2; copies <= 3; copies++) {
          ClusterMap created = firstMapWith(nodes, refusing).empty(7, copies);
          ClusterMap restored =
              FirstMap.relocated(firstMap(nodes).empty(7, copies), nodes, refusing);
          assertThat(List.of(created, restored))
              .as("%s refuse", refusing)
              .flatMap(ClusterMap::shards)
              .noneMatch(shard -> refusing.containsAll(shard.copies().stream().skip(1).toList()));
        }
      }
    }
  }

  @Test
  void refusalsThatNoPlacementHelpsChangeNothing() throws PlacementException {
    List<MapNode> nodes = SampleMap.nodes(3);
    assertThat(firstMapWith(nodes, Set.of(node(1))).empty(3, 1).shards())
        .isEqualTo(firstMap(nodes).empty(3, 1).shards());
    assertThat(firstMapWith(nodes, Set.of(node(1), node(2), node(3))).empty(3, 2).shards())
        .isEqualTo(firstMap(nodes).empty(3, 2).shards());
  }

  @Test
  void convertedNodeStaysPrimaryAndGetsAPromotableStandby() throws PlacementException {
    List<MapNode> nodes = SampleMap.nodes(3);
    assertThat(firstMapWith(nodes, Set.of(node(2))).fromNode(node(1), 2).shard(1).copies())
        .containsExactly(node(1), node(3));
    assertThat(
            firstMapWith(nodes, Set.of(node(2), node(3))).fromNode(node(1), 2).shard(1).preferred())
        .isEqualTo(node(1));
  }

  @Test
  void restoredShardGetsTheSaferOfItsOwnPolicyAndThatOfShard1() throws PlacementException {
    List<MapNode> nodes = SampleMap.nodes(3);
    CommitPolicy synced = new CommitPolicy(WritePolicy.IN_SYNC, AckLevel.SYNCED, 1);
    ClusterMap live = PolicySettings.record(firstMap(nodes).empty(3, 2), Map.of(2, synced));
    ClusterMap archived =
        PolicySettings.copy(Map.of("appendfsync", "no", "min-in-sync", "2"), live);
    ClusterMap restored = FirstMap.relocated(archived, nodes, Set.of());

    assertThat(PolicySettings.ofShard(restored, 2))
        .containsEntry("appendfsync", "always")
        .containsEntry("min-in-sync", "2");
    assertThat(PolicySettings.ofShard(restored, 3))
        .containsEntry("appendfsync", "no")
        .containsEntry("min-in-sync", "2");
  }

  private static FirstMap firstMapWith(List<MapNode> nodes, Set<NodeId> refusing) {
    return new FirstMap(
        SampleMap.CLUSTER, nodes, new TreeMap<>(Map.of(ClusterMap.PEER_VERSION, "3")), refusing);
  }

  @Test
  void aGroupKeepsItsIdAndItsRoles() throws PlacementException {
    ClusterMap map =
        firstMap(SampleMap.nodes(4)).fromGroup("main", List.of(node(3), node(1)), List.of(node(2)));
    assertThat(MapMachine.refusal(null, map)).isNull();
    assertThat(map.groupId(map.shard(1))).isEqualTo("main");
    assertThat(map.shard(1).preferred()).isEqualTo(node(3));
    assertThat(map.shard(1).voters()).containsExactly(node(2));
    assertThatThrownBy(() -> firstMap(SampleMap.nodes(3)).fromNode(node(4), 2))
        .hasMessage("n4 must be one of the cluster's nodes");
  }

  @Test
  void aRestoredClusterBootstrapsTheShardsOfItsBackup() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 1, 1);
    cluster.request(planner -> planner.splitShard(1));
    cluster.runUntil(() -> !cluster.map.pending().isEmpty());
    SortedMap<Integer, SlotRange> ranges = new TreeMap<>(Map.of(1, new SlotRange(0, 16383)));
    assertThat(FirstMap.restored(cluster.map, ranges, Map.of()).allShards()).hasSize(1);

    ranges.put(1, new SlotRange(0, 8191));
    ranges.put(2, new SlotRange(8192, 9999));
    ranges.put(5, new SlotRange(10_000, 16383));
    ClusterMap restored = FirstMap.restored(cluster.map, ranges, Map.of(5, 2));
    assertThat(restored.operation()).isNull();
    assertThat(restored.shards()).hasSize(3).allMatch(shard -> shard.mayBootstrap(node(1)));
    new SimCluster(restored, 1).settle();
    assertThatThrownBy(() -> FirstMap.restored(cluster.map, ranges, Map.of()))
        .hasMessage("the map has neither shard 5 nor its parent");
  }
}
