package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Fits each node's block of shard ports between the other ports on its host.
final class PortBlocks {
  private PortBlocks() {}

  /// Records the configured blocks. A block never shrinks below a port that is in use.
  static void fit(MapEdit edit, Observations seen) {
    Map<NodeId, Integer> highest = highestOffsets(edit);
    List<MapNode> nodes = edit.nodes();
    for (MapNode node : nodes) {
      NodeStatus.Up up = seen.up(node.id());
      int configured = up == null || up.shardPorts() == 0 ? node.shardPorts() : up.shardPorts();
      int block = Math.min(configured, room(node, nodes));
      edit.put(node.withShardPorts(Math.max(block, highest.getOrDefault(node.id(), 1))));
    }
  }

  /// Why these nodes, at these addresses, cannot serve their members; null if they can.
  static @Nullable String conflict(MapEdit edit, List<MapNode> nodes) {
    Map<NodeId, Integer> highest = highestOffsets(edit);
    for (MapNode node : nodes) {
      int needed = highest.getOrDefault(node.id(), 1);
      if (room(node, nodes) < needed) {
        return "%s needs the %d ports above %s for its shards, and they are not all free"
            .formatted(node.id(), needed, node.client());
      }
    }
    return null;
  }

  /// The highest offset that each node has given to a member or holds in quarantine.
  static Map<NodeId, Integer> highestOffsets(MapEdit edit) {
    Map<NodeId, Integer> highest = new HashMap<>();
    for (MapShard shard : edit.shards()) {
      shard.placement().forEach(each -> highest.merge(each.node(), each.portOffset(), Math::max));
    }
    edit.freedPorts().forEach(port -> highest.merge(port.node(), port.portOffset(), Math::max));
    return highest;
  }

  /// How many ports follow a node port before the next node port or peer port.
  private static int room(MapNode node, List<MapNode> nodes) {
    int room = MapRules.LAST_PORT - node.client().port();
    for (MapNode other : nodes) {
      room = Math.min(room, Math.min(gap(node, other.client()), gap(node, other.peerAddress())));
    }
    return room;
  }

  private static int gap(MapNode node, NodeAddress other) {
    NodeAddress client = node.client();
    return other.port() > client.port() && other.host().equals(client.host())
        ? other.port() - client.port() - 1
        : Integer.MAX_VALUE;
  }
}
