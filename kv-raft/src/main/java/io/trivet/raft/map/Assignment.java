package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/// Chooses nodes for shards at the least total cost, with at most one node per zone for a shard.
///
/// Moving greedily from the fullest node to the emptiest fails with zones: the only way to even out
/// two nodes may lead through a third. So this is a minimum-cost flow, solved by successive
/// shortest paths with Dijkstra's algorithm and vertex potentials. One unit flows from a shard
/// through one of its zones and a node to the sink. Each further unit on a node costs no less than
/// the one before, so the cheapest flow is the most even one.
///
/// Threads: confined to its caller. All nodes are added before the first shard.
final class Assignment {

  /// A node that a shard may choose.
  ///
  /// @param cost not negative
  /// @param needsPort whether the node has no member of the shard yet
  record Option(MapNode node, long cost, boolean needsPort) {}

  private static final class Vertex {
    final List<Arc> arcs = new ArrayList<>();
    long potential;
    long distance;
    int search;
    @Nullable Arc reachedBy;
  }

  private static final class Arc {
    final Vertex head;
    final long cost;
    int capacity;
    Arc reverse = this;

    Arc(Vertex head, int capacity, long cost) {
      this.head = head;
      this.capacity = capacity;
      this.cost = cost;
    }
  }

  private record Reached(Vertex vertex, long distance) {}

  /// The two ways into a node.
  ///
  /// @param viaPort leads to `direct`, for as many units as the node has free ports
  private record Entrances(Vertex direct, Vertex viaPort) {}

  private final Vertex sink = new Vertex();
  private final Map<NodeId, Entrances> nodes = new HashMap<>();
  private final Map<Integer, Vertex> shards = new LinkedHashMap<>();
  private final Map<Integer, Integer> demands = new HashMap<>();
  private final Map<Integer, Map<NodeId, Arc>> choices = new HashMap<>();
  private int search;

  /// Adds a node that can be chosen so often.
  ///
  /// @param costOfNth of choosing it for the nth time, from 1; it never falls
  void addNode(NodeId node, int capacity, int freePorts, IntToLongFunction costOfNth) {
    Entrances entrances = new Entrances(new Vertex(), new Vertex());
    nodes.put(node, entrances);
    connect(entrances.viaPort(), entrances.direct(), freePorts, 0);
    for (int n = 1; n <= capacity; n++) {
      connect(entrances.direct(), sink, 1, costOfNth.applyAsLong(n));
    }
  }

  /// Adds a shard that needs so many of these nodes.
  void addShard(int number, int demand, List<Option> options) {
    Vertex shard = new Vertex();
    Map<String, Vertex> zones = new HashMap<>();
    Map<NodeId, Arc> arcs = new LinkedHashMap<>();
    for (Option option : options) {
      String name = option.node().zone();
      Vertex from = name.isEmpty() ? shard : zones.computeIfAbsent(name, _ -> zoneOf(shard));
      Entrances node = Objects.requireNonNull(nodes.get(option.node().id()));
      Vertex to = option.needsPort() ? node.viaPort() : node.direct();
      arcs.put(option.node().id(), connect(from, to, 1, option.cost()));
    }
    shards.put(number, shard);
    demands.put(number, demand);
    choices.put(number, arcs);
  }

  private static Vertex zoneOf(Vertex shard) {
    Vertex zone = new Vertex();
    connect(shard, zone, 1, 0);
    return zone;
  }

  private static Arc connect(Vertex from, Vertex to, int capacity, long cost) {
    Arc arc = new Arc(to, capacity, cost);
    arc.reverse = new Arc(from, 0, -cost);
    arc.reverse.reverse = arc;
    from.arcs.add(arc);
    to.arcs.add(arc.reverse);
    return arc;
  }

  /// Assigns all shards.
  ///
  /// @param need what a node must have, for the message
  /// @throws PlacementException if there is no assignment
  void solve(String need) throws PlacementException {
    for (Map.Entry<Integer, Vertex> shard : shards.entrySet()) {
      for (int left = demands.getOrDefault(shard.getKey(), 0); left > 0; left--) {
        if (!augment(shard.getValue())) {
          throw new PlacementException(
              "no running node in a suitable zone has %s for shard %d. Add a node, or make room"
                  .formatted(need, shard.getKey()));
        }
      }
    }
  }

  /// The nodes that [#solve] chose for a shard.
  List<NodeId> chosen(int shard) {
    return choices.getOrDefault(shard, Map.of()).entrySet().stream()
        .filter(choice -> choice.getValue().capacity == 0)
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Sends one unit along the cheapest path; false if there is none.
  private boolean augment(Vertex source) {
    search++;
    PriorityQueue<Reached> queue = new PriorityQueue<>(Comparator.comparingLong(Reached::distance));
    List<Vertex> closed = new ArrayList<>();
    reach(source, null, 0, queue);
    for (Reached next = queue.poll(); next != null; next = queue.poll()) {
      if (sink.search == search && sink.distance <= next.distance()) {
        break;
      }
      Vertex vertex = next.vertex();
      if (next.distance() == vertex.distance) {
        closed.add(vertex);
        for (Arc arc : vertex.arcs) {
          if (arc.capacity > 0) {
            long reduced = arc.cost + vertex.potential - arc.head.potential;
            reach(arc.head, arc, vertex.distance + reduced, queue);
          }
        }
      }
    }
    if (sink.search != search) {
      return false;
    }
    closed.forEach(vertex -> vertex.potential += vertex.distance - sink.distance);
    for (Arc arc = sink.reachedBy; arc != null; arc = arc.reverse.head.reachedBy) {
      arc.capacity--;
      arc.reverse.capacity++;
    }
    return true;
  }

  private void reach(Vertex vertex, @Nullable Arc by, long distance, PriorityQueue<Reached> queue) {
    if (vertex.search != search || distance < vertex.distance) {
      vertex.search = search;
      vertex.distance = distance;
      vertex.reachedBy = by;
      queue.add(new Reached(vertex, distance));
    }
  }
}
