package io.trivet.raft.map;

import io.trivet.raft.NodeId;

/// One change of one shard: the unit in which operations and repairs are planned, run and shown.
public sealed interface Move {

  /// The shard's number.
  int shard();

  /// What it sends over the network, by the shard's size when it was planned.
  default long bytes() {
    return 0;
  }

  /// A copy goes to another node. If that is the shard's voter, the two exchange their roles.
  record Copy(int shard, NodeId from, NodeId to, long bytes) implements Move {}

  /// A voter goes to a node that is not a member.
  record Voter(int shard, NodeId from, NodeId to) implements Move {}

  /// A voter becomes an additional copy.
  record AddCopy(int shard, NodeId node, long bytes) implements Move {}

  /// A copy becomes a voter.
  record DropCopy(int shard, NodeId node) implements Move {}

  /// A copy becomes the preferred primary, and takes over.
  record Primary(int shard, NodeId node) implements Move {}

  /// The slots from this one on become a new shard on the same nodes.
  record Split(int shard, int firstSlot) implements Move {}
}
