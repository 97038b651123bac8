package io.trivet.raft.map;

import io.trivet.raft.NodeId;

/// What an operator asked for. The queued moves can be planned again from it.
public sealed interface Goal {

  /// The `kv cluster` command without its addresses. Persistent: never change, never reuse.
  default String command() {
    return switch (this) {
      case Rebalance _ -> "rebalance";
      case RemoveNode(NodeId node) -> "remove-node " + node;
      case ReplaceNode(NodeId node, NodeId successor) -> "replace-node " + node + " " + successor;
      case Reshard(int shards) -> "reshard --shards " + shards;
      case SplitShard(int shard) -> "reshard --shard " + shard;
      case SetCopies(int copies) -> "set-copies " + copies;
    };
  }

  /// Even out copies and primaries.
  record Rebalance() implements Goal {}

  /// Drain a node and remove it.
  record RemoveNode(NodeId node) implements Goal {}

  /// Drain a node onto its successor and remove it.
  record ReplaceNode(NodeId node, NodeId successor) implements Goal {}

  /// Split until there are so many shards.
  record Reshard(int shards) implements Goal {}

  /// Split one shard in halves.
  record SplitShard(int shard) implements Goal {}

  /// Give every shard so many copies.
  record SetCopies(int copies) implements Goal {}
}
