package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the map's leader has observed of the cluster. A stale observation delays a decision or
/// wastes a move; it never loses data, because each shard checks its own steps.
///
/// @param nodes a node that is left out has just gone missing
/// @param shards by number, children included; a shard without a primary or a roster is left out
/// @param keepers the committed members of the map's quorum; null while they change or are unknown
/// @param isImporting whether an import is in progress
public record Observations(
    Map<NodeId, NodeStatus> nodes,
    Map<Integer, ShardStatus> shards,
    @Nullable List<NodeId> keepers,
    boolean isImporting) {

  public Observations {
    nodes = Map.copyOf(nodes);
    shards = Map.copyOf(shards);
    keepers = keepers == null ? null : List.copyOf(keepers);
  }

  /// Null if the node is missing.
  NodeStatus.@Nullable Up up(NodeId node) {
    return nodes.get(node) instanceof NodeStatus.Up up ? up : null;
  }

  /// Whether the leader has a fresh report of the node.
  public boolean isUp(NodeId node) {
    return up(node) != null;
  }

  /// False if the node reports that it does not replace a failed primary.
  boolean isPromotable(NodeId node) {
    NodeStatus.Up up = up(node);
    return up == null || up.takesPrimaries();
  }

  /// Whether the node has been missing for at least so long.
  boolean isMissing(NodeId node, long leastMs) {
    return nodes.get(node) instanceof NodeStatus.Missing(long forMs) && forMs >= leastMs;
  }

  /// Null if no running primary has reported.
  @Nullable ShardStatus shard(int number) {
    ShardStatus status = shards.get(number);
    return status != null && isUp(status.primary()) ? status : null;
  }

  /// 0 if the size is unknown.
  long bytes(int shard) {
    ShardStatus status = shards.get(shard);
    return status == null ? 0 : status.bytes();
  }

  Observations with(NodeId node, NodeStatus status) {
    Map<NodeId, NodeStatus> all = new HashMap<>(nodes);
    all.put(node, status);
    return new Observations(all, shards, keepers, isImporting);
  }
}
