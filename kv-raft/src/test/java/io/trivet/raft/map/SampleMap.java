package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Nodes and maps as tests need them.
final class SampleMap {
  static final String CLUSTER = "5b1f0c2d".repeat(5);

  private SampleMap() {}

  /// Nodes n1, n2... of 10.0.0.1, 10.0.0.2..., each in the zone that stands at its place.
  static List<MapNode> nodes(String... zones) {
    List<MapNode> nodes = new ArrayList<>();
    for (int i = 1; i <= zones.length; i++) {
      String host = "10.0.0." + i;
      nodes.add(
          new MapNode(
              new NodeId("n" + i),
              zones[i - 1],
              new NodeAddress(host, 6379),
              new NodeAddress(host, 16379)));
    }
    return nodes;
  }

  static List<MapNode> nodes(int count) {
    return nodes(IntStream.range(0, count).mapToObj(_ -> "").toArray(String[]::new));
  }

  /// A map of three nodes and so many shards.
  static ClusterMap map(long version, int shards) throws PlacementException {
    List<MapNode> nodes = nodes("a", "b", "c");
    return new ClusterMap(
        CLUSTER,
        version,
        nodes.stream().map(MapNode::id).toList(),
        nodes,
        Placement.of(nodes, shards, 2),
        new TreeMap<>());
  }
}
