package io.trivet.raft.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PlacementTest {

  @Test
  void givesEachOfThreeNodesOneShardOfEachKind() throws PlacementException {
    assertThat(Placement.of(SampleMap.nodes(3), 3, 2))
        .extracting(shard -> shard.number() + " " + shard.slots() + " " + shard.members())
        .containsExactly(
            "1 [0-5460] [n1, n2, n3]",
            "2 [5461-10922] [n2, n3, n1]",
            "3 [10923-16383] [n3, n1, n2]");
  }

  @Test
  void spreadsTheShardsOfADeadNodeOverTheOthers() throws PlacementException {
    List<MapShard> shards = Placement.of(SampleMap.nodes(4), 12, 2);
    for (MapNode dead : SampleMap.nodes(4)) {
      List<MapShard> lost =
          shards.stream().filter(shard -> shard.preferred().equals(dead.id())).toList();
      assertThat(counts(lost, PlacementTest::standby)).hasSize(3).containsOnly(1);
    }
  }

  @Test
  void keepsMembersApartAndLoadsEven() throws PlacementException {
    Random random = new Random(7);
    for (int round = 0; round < 300; round++) {
      int zones = 3 + random.nextInt(3);
      int perZone = 1 + random.nextInt(3);
      boolean isZoned = round % 4 != 0;
      List<String> named = new ArrayList<>();
      for (int i = 0; i < zones * perZone; i++) {
        named.add(isZoned ? "zone" + i % zones : "");
      }
      Collections.shuffle(named, random);
      List<MapNode> nodes = SampleMap.nodes(named.toArray(String[]::new));
      int shardCount = 1 + random.nextInt(40);
      List<MapShard> shards = Placement.of(nodes, shardCount, 2);
      Map<NodeId, String> zoneOf =
          nodes.stream().collect(Collectors.toMap(MapNode::id, MapNode::zone));
      assertThat(shards)
          .allSatisfy(shard -> {
            assertThat(shard.members()).doesNotHaveDuplicates();
            if (isZoned) {
              assertThat(shard.members().stream().map(zoneOf::get)).doesNotHaveDuplicates();
            }
          });
      assertThat(spread(nodes, counts(shards, MapShard::preferred)))
          .as("primaries of %d shards on %s", shardCount, named)
          .isLessThanOrEqualTo(1);
      assertThat(spread(nodes, counts(shards, PlacementTest::standby)))
          .as("standbys of %d shards on %s", shardCount, named)
          .isLessThanOrEqualTo(2);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'a a b c', n1 n3 n4",
    "'a a a b c', n1 n4 n5",
    "'a a a b b c', n1 n2 n4 n5 n6",
    "'a a b c d e f', n1 n3 n4 n5 n6",
    "'- - - -', n1 n2 n3",
    "'- - - - - -', n1 n2 n3 n4 n5"
  })
  void keepersOfTheMapSurviveTheLossOfAnyZone(String zones, String expected) {
    List<MapNode> nodes = SampleMap.nodes(zones.replace("-", "").split(" ", -1));
    List<NodeId> keepers = Placement.keepers(nodes);
    assertThat(keepers).extracting(NodeId::text).containsExactly(expected.split(" "));
    assertThat(Placement.zoneWithKeeperMajority(keptBy(nodes, keepers))).isEmpty();
  }

  @Test
  void namesTheZoneWithoutWhichAnEarlierMapHasNoMajority() {
    List<MapNode> nodes = SampleMap.nodes("a", "a", "b", "c");
    List<NodeId> firstThree = nodes.stream().limit(3).map(MapNode::id).toList();
    assertThat(Placement.zoneWithKeeperMajority(keptBy(nodes, firstThree))).isEqualTo("a");
  }

  @Test
  void refusesNodesThatWouldFailTogether() {
    assertThatThrownBy(() -> Placement.of(SampleMap.nodes(2), 1, 2))
        .hasMessage("a shard has its members on three nodes, and there are 2");
    assertThatThrownBy(() -> Placement.of(SampleMap.nodes("a", "b", "a", "b"), 1, 2))
        .hasMessage("a shard has its members in three zones, and there are only a, b");
    assertThatThrownBy(() -> Placement.of(SampleMap.nodes("a", "b", "", "c"), 1, 2))
        .hasMessage("some nodes name their zone, and not n3");
  }

  @ParameterizedTest
  @CsvSource({"1, '[n2]', '[n3, n1]'", "3, '[n2, n3, n1]', '[]'"})
  void theCopyCountOnlyChangesWhichMembersHaveData(int count, String copies, String voters)
      throws PlacementException {
    MapShard second = Placement.of(SampleMap.nodes(3), 3, count).get(1);
    assertThat(second.copies()).hasToString(copies);
    assertThat(second.voters()).hasToString(voters);
    assertThatThrownBy(() -> Placement.of(SampleMap.nodes(3), 3, 4))
        .hasMessage("a shard has from 1 to 3 copies, not 4");
  }

  private static NodeId standby(MapShard shard) {
    return shard.copies().getLast();
  }

  private static ClusterMap keptBy(List<MapNode> nodes, List<NodeId> keepers) {
    return new ClusterMap("", 1, keepers, nodes, List.of(), new TreeMap<>());
  }

  private static Collection<Integer> counts(
      List<MapShard> shards, Function<MapShard, NodeId> member) {
    Map<NodeId, Integer> counts = new HashMap<>();
    shards.forEach(shard -> counts.merge(member.apply(shard), 1, Integer::sum));
    return counts.values();
  }

  /// The difference between the node that has most and the one that has least.
  private static int spread(List<MapNode> nodes, Collection<Integer> counts) {
    int least = counts.size() < nodes.size() ? 0 : Collections.min(counts);
    return Collections.max(counts) - least;
  }
}
