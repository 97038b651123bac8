package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import java.util.List;

/// A shard: its slots, and the three nodes that are to hold it.
///
/// @param number from 1; it never is another shard's
/// @param slots in order
/// @param first the data member that is primary when nothing speaks against it
/// @param second the other data member
/// @param voter the member without data
public record MapShard(
    int number, List<SlotRange> slots, NodeId first, NodeId second, NodeId voter) {

  public MapShard {
    slots = List.copyOf(slots);
  }

  /// All members, those with data first.
  public List<NodeId> members() {
    return List.of(first, second, voter);
  }

  /// Whether that node is to hold the data.
  public boolean isCopy(NodeId node) {
    return node.equals(first) || node.equals(second);
  }
}
