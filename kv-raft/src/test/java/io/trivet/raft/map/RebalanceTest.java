package io.trivet.raft.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.testing.TestSeeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// `-Dtrivet.seeds=N` tries more layouts.
final class RebalanceTest {
  private static final TestSeeds SEEDS = TestSeeds.required(40);

  /// In the brute-force search, evenness counts before any number of moves.
  private static final int UNEVEN = 100;

  @Test
  void isAsEvenAsPossibleWithTheFewestTransfersAndFailovers() throws PlacementException {
    int withMoves = 0;
    int runs = 0;
    for (long seed : SEEDS) {
      runs++;
      SimCluster cluster = new SimCluster(randomLayout(new Random(seed)), seed);
      ClusterMap before = cluster.map;
      PlanResult result = cluster.planner().rebalance();
      List<Move> moves =
          result instanceof PlanResult.Unchanged
              ? List.of()
              : cluster.run(Planner::rebalance).moves();
      long transfers = moves.stream().filter(Move.Copy.class::isInstance).count();
      withMoves += transfers > 0 ? 1 : 0;

      assertThat(UNEVEN * squares(cluster.count(MapShard::copies)) + transfers)
          .as("copies, seed %d", seed)
          .isEqualTo(bestCopies(before, 0, new int[before.nodes().size()]));
      long failovers =
          before.shards().stream()
              .filter(s -> !cluster.shards.get(s.number()).config().isPrimary(s.preferred()))
              .count();
      assertThat(UNEVEN * squares(cluster.primaries()) + failovers)
          .as("primaries, seed %d", seed)
          .isEqualTo(bestPrimaries(before, cluster.map, 0, new int[before.nodes().size()]));
      assertThat(cluster.planner().rebalance()).isInstanceOf(PlanResult.Unchanged.class);
    }
    assertThat(withMoves).isGreaterThan(runs / 2);
  }

  @Test
  void movesAllPrimariesIntoThePrimaryZone() throws PlacementException {
    for (long seed : SEEDS) {
      SimCluster cluster = new SimCluster(randomLayout(new Random(seed)), seed);
      String zone = cluster.map.nodes().getFirst().zone();
      cluster.commit(cluster.map.nextWith("config-primary-zone", "2:" + zone));
      if (!(cluster.planner().rebalance() instanceof PlanResult.Unchanged)) {
        cluster.run(Planner::rebalance);
      }

      assertThat(cluster.shards.values())
          .as("seed %d", seed)
          .allMatch(shard -> cluster.map.node(shard.config().primary()).zone().equals(zone));
      assertThat(cluster.planner().rebalance()).isInstanceOf(PlanResult.Unchanged.class);
    }
  }

  /// In format 1, as an upgraded cluster has it.
  private static ClusterMap randomLayout(Random random) throws PlacementException {
    boolean hasZones = random.nextInt(4) > 0;
    List<String> zones = new ArrayList<>(List.of("a", "b", "c"));
    for (int extra = 1 + random.nextInt(2); extra > 0; extra--) {
      zones.add(String.valueOf("aabd".charAt(random.nextInt(4))));
    }
    zones.replaceAll(zone -> hasZones ? zone : "");
    List<MapNode> nodes = SampleMap.nodes(zones.toArray(String[]::new));
    List<MapShard> shards = new ArrayList<>();
    for (MapShard even : Placement.of(nodes, 4, 2)) {
      List<MapNode> shuffled = new ArrayList<>(nodes);
      Collections.shuffle(shuffled, random);
      List<MapNode> chosen = new ArrayList<>();
      for (MapNode node : shuffled) {
        if (chosen.stream().allMatch(node::isApartFrom)) {
          chosen.add(node);
        }
      }
      List<NodeId> ids = chosen.stream().map(MapNode::id).toList();
      shards.add(MapShard.of(even.number(), even.slots(), ids.subList(0, 2), ids.subList(2, 3)));
    }
    return new ClusterMap(
        SampleMap.CLUSTER,
        1,
        Placement.keepers(nodes),
        nodes,
        shards,
        new TreeMap<>(Map.of(ClusterMap.PEER_VERSION, "3")));
  }

  private static long bestCopies(ClusterMap map, int index, int[] counts) {
    if (index == map.shards().size()) {
      return UNEVEN * squares(counts);
    }
    List<NodeId> present = map.shards().get(index).copies();
    long best = Long.MAX_VALUE;
    for (int i = 0; i < counts.length; i++) {
      for (int j = i + 1; j < counts.length; j++) {
        MapNode one = map.nodes().get(i);
        MapNode other = map.nodes().get(j);
        if (one.zone().isEmpty() || !one.zone().equals(other.zone())) {
          int moves = (present.contains(one.id()) ? 0 : 1) + (present.contains(other.id()) ? 0 : 1);
          counts[i]++;
          counts[j]++;
          best = Math.min(best, moves + bestCopies(map, index + 1, counts));
          counts[i]--;
          counts[j]--;
        }
      }
    }
    return best;
  }

  private static long bestPrimaries(ClusterMap before, ClusterMap after, int index, int[] counts) {
    if (index == after.shards().size()) {
      return UNEVEN * squares(counts);
    }
    long best = Long.MAX_VALUE;
    for (NodeId copy : after.shards().get(index).copies()) {
      int node = after.nodes().indexOf(after.node(copy));
      int failovers = copy.equals(before.shards().get(index).preferred()) ? 0 : 1;
      counts[node]++;
      best = Math.min(best, failovers + bestPrimaries(before, after, index + 1, counts));
      counts[node]--;
    }
    return best;
  }

  private static long squares(int[] counts) {
    long sum = 0;
    for (int count : counts) {
      sum += (long) count * count;
    }
    return sum;
  }

  private static long squares(List<Integer> counts) {
    return squares(counts.stream().mapToInt(Integer::intValue).toArray());
  }

  @Test
  void neverTakesAutomaticFailoverFromAShard() throws PlacementException {
    for (long seed : SEEDS) {
      Random random = new Random(seed);
      SimCluster cluster = new SimCluster(randomLayout(random), seed);
      if (random.nextBoolean()) {
        cluster.run(planner -> planner.setCopies(3));
      }
      random.ints(1 + random.nextInt(5), 1, 6).forEach(cluster::refusePromotion);
      List<Integer> before = withFailover(cluster);
      if (!(cluster.planner().rebalance() instanceof PlanResult.Unchanged)) {
        cluster.run(Planner::rebalance);
      }
      assertThat(before).as("seed %d", seed).isSubsetOf(withFailover(cluster));
    }
  }

  private static List<Integer> withFailover(SimCluster cluster) {
    Observations seen = cluster.observe();
    return cluster.map.shards().stream()
        .filter(shard ->
            shard.copies().stream()
                .filter(seen::isPromotable)
                .anyMatch(node -> !node.equals(seen.shard(shard.number()).primary())))
        .map(MapShard::number)
        .toList();
  }

  @Test
  void aFourthNodeGetsOneCopyAndNoVoterMoves() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 3, 1);
    cluster.add(4, "");
    PlanResult.Accepted plan = cluster.run(Planner::rebalance);
    assertThat(plan.moves()).filteredOn(move -> !(move instanceof Move.Primary)).hasSize(1);
    assertThat(SimCluster.bytes(plan)).isEqualTo(SimCluster.GIGABYTE);
    assertThat(cluster.map.operation().doneBytes()).isEqualTo(SimCluster.GIGABYTE);
    assertThat(cluster.count(MapShard::copies)).containsExactlyInAnyOrder(2, 2, 1, 1);
  }

  @Test
  void crowdedNodesAlsoShedVoters() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 16, 1);
    for (int node = 4; node <= 6; node++) {
      cluster.add(node, "");
    }
    cluster.run(Planner::rebalance);
    assertThat(cluster.count(MapShard::members)).containsOnly(8);
  }

  @Test
  void plansAFifthZoneForEightyNodesWith400Shards() throws PlacementException {
    String[] zones = new String[80];
    Arrays.setAll(zones, i -> "z" + i % 4);
    List<MapNode> nodes = SampleMap.nodes(zones).stream().map(n -> n.withShardPorts(16)).toList();
    SimCluster cluster = SimCluster.of(nodes, 400, 1);
    MapEdit edit = cluster.map.edit();
    for (int i = 81; i <= 100; i++) {
      NodeStatus.Up up = cluster.boot(i);
      edit.put(
          new MapNode(SimCluster.node(i), "z4", up.client(), up.peerAddress()).withShardPorts(16));
    }
    cluster.commit(edit.build());
    assertThat(SimCluster.bytes(cluster.request(Planner::rebalance)))
        .isEqualTo(20 * 8 * SimCluster.GIGABYTE);
  }

  @Test
  void aNodeGetsNoMoreThanItsPortsAndMemoryAllow() throws PlacementException {
    SimCluster cluster = SimCluster.of(SampleMap.nodes(3), 8, 1);
    long disk = 100 * SimCluster.GIGABYTE;
    cluster.machines.put(SimCluster.node(4), SimCluster.machine("10.0.0.4", 2, disk, 100));
    cluster.machines.put(SimCluster.node(5), SimCluster.machine("10.0.0.5", 16, disk, 1));
    cluster.add(4, "");
    cluster.add(5, "");
    cluster.run(Planner::rebalance);
    assertThat(cluster.count(MapShard::copies).subList(3, 5)).containsExactly(2, 1);
    assertThat(cluster.map.shardsOf(SimCluster.node(4)))
        .extracting(shard -> shard.portOffset(SimCluster.node(4)))
        .containsExactlyInAnyOrder(1, 2);
  }
}
