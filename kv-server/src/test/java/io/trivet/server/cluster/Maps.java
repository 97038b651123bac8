package io.trivet.server.cluster;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FreedPort;
import io.trivet.raft.map.MapMember;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MemberRole;
import io.trivet.raft.map.Placement;
import io.trivet.raft.map.PlacementException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// Maps for tests: nodes n1, n2, ..., whose own client ports are 7000, 7100, ..., and the first of
/// which prefers to be primary of shard 1.
public final class Maps {
  public static final String CLUSTER = "c0ffee".repeat(6) + "0123";

  private Maps() {}

  /// Gives a table the next map, which has the newest peer version. First maps have the oldest.
  public static void raisePeerVersion(ClusterTable table) {
    String newest = Integer.toString(PeerVersions.KNOWN.newest());
    table.adopt(
        Objects.requireNonNull(table.facts().map()).nextWith(ClusterMap.PEER_VERSION, newest));
  }

  /// Gives a table's map format 2, with which requests may use several shards.
  public static void allowCrossShard(ClusterTable table) {
    table.adopt(active(Objects.requireNonNull(table.facts().map())));
  }

  /// A first map in format 2 whose shards have all reported their initial rosters.
  public static ClusterMap active(ClusterMap first) {
    ClusterMap map = upgraded(first).edit().elastic().build();
    for (MapShard shard : first.shards()) {
      map = reported(map, shard.number(), 0);
    }
    return map;
  }

  /// The same map of a cluster that was created with the newest peer version.
  public static ClusterMap upgraded(ClusterMap first) {
    String newest = Integer.toString(PeerVersions.KNOWN.newest());
    return first.nextWith(ClusterMap.PEER_VERSION, newest).withVersion(first.version());
  }

  /// The next map, in which a node is to have the role of another one, and that one the node's: a
  /// move, if one of them has none. A member's port offset is the number of its shard.
  public static ClusterMap exchanged(ClusterMap map, int number, NodeId one, NodeId other) {
    MapShard shard = Objects.requireNonNull(map.shard(number));
    List<MapMember> placement = new ArrayList<>(shard.placement());
    for (NodeId node : List.of(one, other)) {
      if (shard.member(node) == null) {
        placement.add(new MapMember(node, number, MemberRole.NONE, MemberRole.NONE));
      }
    }
    placement.replaceAll(member ->
        member.node().equals(one)
            ? member.wanting(shard.wantedRole(other))
            : member.node().equals(other) ? member.wanting(shard.wantedRole(one)) : member);
    MapShard next = shard.withPlacement(placement);
    List<FreedPort> freed = new ArrayList<>(map.freedPorts());
    freed.removeIf(port -> port.shard() == number && next.member(port.node()) != null);
    return withFreedPorts(map.edit().intend(next).build(), freed);
  }

  /// The next map, which records that a shard has carried out its intent.
  public static ClusterMap reported(ClusterMap map, int number, long rosterVersion) {
    MapShard shard = Objects.requireNonNull(map.shard(number));
    List<MapMember> placement = new ArrayList<>();
    List<FreedPort> freed = new ArrayList<>(map.freedPorts());
    for (MapMember was : shard.placement()) {
      if (was.wanted() == MemberRole.NONE) {
        freed.add(new FreedPort(was.node(), was.portOffset(), number, Long.MAX_VALUE));
      } else {
        placement.add(new MapMember(was.node(), was.portOffset(), was.wanted(), was.wanted()));
      }
    }
    MapShard.Versions at = shard.versions();
    MapShard next =
        shard
            .withPreferred(shard.wantedPrimary())
            .withPlacement(placement)
            .withState(MapShard.State.ACTIVE)
            .withVersions(
                new MapShard.Versions(at.intent(), at.intent(), rosterVersion, at.preferred()));
    return withFreedPorts(map.edit().put(next).build(), freed);
  }

  private static ClusterMap withFreedPorts(ClusterMap map, List<FreedPort> freed) {
    return new ClusterMap(
        map.clusterId(),
        map.version(),
        map.isElastic(),
        map.keepers(),
        map.wantedKeepers(),
        map.nodes(),
        map.removed(),
        map.copies(),
        map.lastShard(),
        map.shards(),
        map.pending(),
        freed,
        map.repairs(),
        map.operation(),
        map.settings());
  }

  /// A cluster's first map.
  public static ClusterMap of(int nodes, int shards) {
    return of(CLUSTER, 1, nodes, shards);
  }

  public static ClusterMap of(String cluster, long version, int nodes, int shards) {
    List<MapNode> all = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      all.add(
          new MapNode(
              new NodeId("n" + (i + 1)),
              "",
              new NodeAddress("127.0.0.1", 7000 + 100 * i),
              new NodeAddress("127.0.0.1", 17000 + i)));
    }
    return of(cluster, version, all, shards);
  }

  /// @param nodes three at least, which keep the map
  public static ClusterMap of(String cluster, long version, List<MapNode> nodes, int shards) {
    try {
      return new ClusterMap(
          cluster,
          version,
          nodes.subList(0, 3).stream().map(MapNode::id).toList(),
          nodes,
          Placement.of(nodes, shards, 2),
          new TreeMap<>());
    } catch (PlacementException e) {
      throw new IllegalArgumentException(e);
    }
  }
}
