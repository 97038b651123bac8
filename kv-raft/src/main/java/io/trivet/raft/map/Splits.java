package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;

/// Plans splits. Shards never merge, so the best that can be done is to cut each one into equal
/// parts, and to give the next part to the shard whose parts are widest.
final class Splits {
  private record Parts(MapShard shard, int count) {
    double width() {
      return (double) shard.range().count() / count;
    }
  }

  private Splits() {}

  /// The splits that lead to so many shards, which is more than there are.
  static List<Move> toCount(List<MapShard> shards, int count) throws PlacementException {
    if (count > SlotRange.SLOTS) {
      throw new PlacementException("from 1 to " + SlotRange.SLOTS + " shards, not " + count);
    }
    Comparator<Parts> byNumber = Comparator.comparingInt(parts -> parts.shard().number());
    PriorityQueue<Parts> widest =
        new PriorityQueue<>(
            Comparator.comparingDouble(Parts::width).reversed().thenComparing(byNumber));
    shards.forEach(shard -> widest.add(new Parts(shard, 1)));
    for (int total = shards.size(); total < count; total++) {
      Parts parts = widest.remove();
      widest.add(new Parts(parts.shard(), parts.count() + 1));
    }
    List<Move> moves = new ArrayList<>();
    for (Parts parts : widest.stream().sorted(byNumber).toList()) {
      moves.addAll(into(parts.shard(), parts.count()));
    }
    return moves;
  }

  /// The splits that cut one shard into equal parts. A child takes the upper slots, so the highest
  /// part goes first.
  static List<Move> into(MapShard shard, int parts) throws PlacementException {
    SlotRange range = shard.range();
    if (range.count() < parts) {
      throw new PlacementException("shard " + shard.number() + " has too few slots to split");
    }
    List<Move> moves = new ArrayList<>();
    for (int part = parts - 1; part > 0; part--) {
      moves.add(new Move.Split(shard.number(), range.first() + range.count() * part / parts));
    }
    return moves;
  }

  /// Refuses splits for whose children the parents' nodes have no room.
  static void checkRoom(MapEdit map, Observations seen, List<Move> splits)
      throws PlacementException {
    NodeLoads loads = new NodeLoads(map, seen);
    Map<NodeId, Integer> members = new HashMap<>();
    Map<NodeId, Integer> copies = new HashMap<>();
    for (Move split : splits) {
      MapShard parent = map.shard(split.shard());
      parent.wanted().forEach(node -> members.merge(node, 1, Integer::sum));
      for (NodeId node : parent.wantedCopies()) {
        copies.merge(node, 1, Integer::sum);
        long free = Objects.requireNonNull(seen.up(node)).freeDiskBytes();
        GoalPlan.requireDisk(node, NodeLoads.diskFor(seen.bytes(parent.number())), free);
      }
    }
    for (MapNode node : map.nodes()) {
      int ports = loads.members(node.id()) + members.getOrDefault(node.id(), 0);
      if (ports > node.shardPorts()) {
        throw new PlacementException(
            "%s would need %d shard ports and has %d. Raise its shard-ports, or add nodes and rebalance first"
                .formatted(node.id(), ports, node.shardPorts()));
      }
      int added = copies.getOrDefault(node.id(), 0);
      NodeStatus.Up up = seen.up(node.id());
      if (added > 0 && up != null && loads.copies(node.id()) + added > up.maxCopies()) {
        throw new PlacementException(
            "%s would hold %d copies and has memory for %d. Add nodes and rebalance first"
                .formatted(node.id(), loads.copies(node.id()) + added, up.maxCopies()));
      }
    }
  }
}
