package io.trivet.raft.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.SlotRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class MapMachineTest {

  @Test
  void takesTheNextVersionOnly() throws PlacementException {
    ClusterMap first = SampleMap.map(1, 3);
    assertThat(MapMachine.refusal(null, first)).isNull();
    assertThat(MapMachine.refusal(first, SampleMap.map(2, 3))).isNull();
    assertThat(MapMachine.refusal(first, first))
        .isEqualTo("the map has changed meanwhile: 2 is next, not 1");
    assertThat(MapMachine.refusal(null, SampleMap.map(2, 3))).contains("1 is next, not 2");
  }

  @Test
  void refusesTheMapOfAnotherClusterAndABrokenOne() throws PlacementException {
    ClusterMap first = SampleMap.map(1, 3);
    ClusterMap next = SampleMap.map(2, 3);
    ClusterMap foreign =
        new ClusterMap(
            "0".repeat(40), 2, next.keepers(), next.nodes(), next.shards(), next.settings());
    assertThat(MapMachine.refusal(first, foreign)).startsWith("it is the map of another cluster");
    ClusterMap partial =
        new ClusterMap(
            next.clusterId(),
            2,
            next.keepers(),
            next.nodes(),
            next.shards().subList(0, 2),
            next.settings());
    assertThat(MapMachine.refusal(first, partial)).isEqualTo("slot 10923 is in no shard");
  }

  @Test
  void keepersStayWhoAndWhereTheyAre() throws PlacementException {
    ClusterMap first = SampleMap.map(1, 3);
    ClusterMap next = SampleMap.map(2, 3);
    ClusterMap fewer =
        new ClusterMap(
            next.clusterId(),
            2,
            next.keepers().subList(0, 1),
            next.nodes(),
            next.shards(),
            next.settings());
    assertThat(MapMachine.refusal(first, fewer))
        .isEqualTo(
            "the metadata voters and their peer addresses cannot change:"
                + " {n1=10.0.0.1:16379, n2=10.0.0.2:16379, n3=10.0.0.3:16379}");
    MapNode moved =
        new MapNode(
            next.nodes().getFirst().id(),
            "a",
            next.nodes().getFirst().client(),
            new NodeAddress("10.0.0.9", 16379));
    List<MapNode> nodes = new ArrayList<>(next.nodes());
    nodes.set(0, moved);
    assertThat(MapMachine.refusal(first, with(next, nodes, Map.of())))
        .startsWith("the metadata voters and their peer addresses cannot change");
  }

  @Test
  void refusesWordsThatItsTextWouldNotGiveBack() throws PlacementException {
    ClusterMap map = SampleMap.map(1, 3);
    for (String value : List.of("always\n", "a\rb", "a\nnode n9")) {
      assertThat(MapMachine.refusal(null, with(map, map.nodes(), Map.of("appendfsync", value))))
          .isEqualTo("a setting is a directive and a value of one line: appendfsync");
    }
    assertThat(MapMachine.refusal(null, with(map, SampleMap.nodes("a", "b", "c d"), Map.of())))
        .isEqualTo("a zone is one word: 'c d'");
  }

  @Test
  void format2ComesOnlyAfterPeerVersion3AndStays() throws PlacementException {
    ClusterMap first = SampleMap.map(1, 3);
    ClusterMap atOnce = first.edit().setting(ClusterMap.PEER_VERSION, "3").elastic().build();
    assertThat(MapMachine.refusal(first, atOnce))
        .isEqualTo("peer version 3 must be committed before format 2");
    ClusterMap raised = first.nextWith(ClusterMap.PEER_VERSION, "3");
    ClusterMap elastic = raised.edit().elastic().build();
    assertThat(MapMachine.refusal(raised, elastic)).isNull();
    assertThat(elastic.nodes()).extracting(MapNode::shardPorts).containsOnly(3);
    assertThat(MapMachine.refusal(elastic, raised.withVersion(4)))
        .isEqualTo("the map cannot return to format 1");
  }

  @Test
  void keepersThatAreBehindTakeALaterMapInFormat2UnderItsOwnVersion() throws PlacementException {
    ClusterMap map = elastic();
    assertThat(MapMachine.refusal(null, map)).isNull();
    assertThat(MapMachine.refusal(map, map.withVersion(40))).isNull();
    assertThat(MapMachine.refusal(map.recovered(), map.withVersion(999_999)))
        .startsWith("the map has changed meanwhile");
  }

  @Test
  void aMemberLeavesOnlyAfterTheShardHasReportedIt() throws PlacementException {
    ClusterMap map = elastic();
    MapShard shard = map.shard(1);
    List<MapMember> members = new ArrayList<>(shard.placement());
    members.set(1, members.get(1).wanting(MemberRole.VOTER));
    assertThat(MapMachine.refusal(map, map.edit().put(shard.withPlacement(members)).build()))
        .isEqualTo("the intent of shard 1 changes only with its version");
    ClusterMap wanted = map.edit().intend(shard.withPlacement(members)).build();
    assertThat(MapMachine.refusal(map, wanted)).isNull();

    members.set(1, new MapMember(members.get(1).node(), 1, MemberRole.VOTER, MemberRole.VOTER));
    MapShard dropped = wanted.shard(1).withPlacement(members);
    assertThat(MapMachine.refusal(wanted, wanted.edit().put(dropped).build()))
        .isEqualTo("shard 1 has not reported that role of n2");
    var reported = new MapShard.Versions(wanted.version(), wanted.version(), 9, 0);
    assertThat(
            MapMachine.refusal(wanted, wanted.edit().put(dropped.withVersions(reported)).build()))
        .isNull();
  }

  @Test
  void slotsStatesAndPeerIdsDoNotChangeAtWill() throws PlacementException {
    ClusterMap map = elastic();
    MapEdit shifted =
        map.edit()
            .intend(map.shard(1).withRange(new SlotRange(0, 99)))
            .intend(map.shard(2).withRange(new SlotRange(100, 10922)));
    assertThat(MapMachine.refusal(map, shifted.build()))
        .isEqualTo("shard 1 cannot change its slots");
    MapEdit again = map.edit().put(map.shard(1).withState(MapShard.State.FOUNDING));
    assertThat(MapMachine.refusal(map, again.build()))
        .isEqualTo("shard 1 cannot go from ACTIVE to FOUNDING");
    MapNode node = map.nodes().getFirst();
    NodeAddress other = new NodeAddress("10.0.0.9", 16379);
    assertThat(MapMachine.refusal(map, map.edit().put(node.at(node.client(), other)).build()))
        .isNull();
    MapNode renamed = new MapNode(node.id(), "a", node.client(), other).withShardPorts(3);
    assertThat(MapMachine.refusal(map, map.edit().put(renamed).build()))
        .isEqualTo("the peer id of n1 cannot change");
  }

  private static ClusterMap elastic() throws PlacementException {
    ClusterMap raised = SampleMap.map(1, 3).nextWith(ClusterMap.PEER_VERSION, "3");
    MapEdit edit = raised.edit().elastic();
    raised.shards().forEach(shard -> edit.put(shard.withState(MapShard.State.ACTIVE)));
    return edit.build();
  }

  private static ClusterMap with(
      ClusterMap map, List<MapNode> nodes, Map<String, String> settings) {
    return new ClusterMap(
        map.clusterId(),
        map.version(),
        map.keepers(),
        nodes,
        map.shards(),
        new TreeMap<>(settings));
  }
}
