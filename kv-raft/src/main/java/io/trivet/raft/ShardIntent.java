package io.trivet.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the cluster map wants of one shard. Immutable.
///
/// @param mapVersion the version of the map that last changed this intent. The shard commits each
///   new value, so a change elsewhere in the map must not raise it
/// @param members three, of which one to three have a copy; sorted by node
/// @param range the shard's slots according to the map, including those of a pending child
/// @param preferredPrimary one of the copies; null if there is no preference
/// @param split null if the map lists no pending child of this shard
public record ShardIntent(
    long mapVersion,
    List<ShardMember> members,
    SlotRange range,
    @Nullable NodeId preferredPrimary,
    @Nullable PendingSplit split) {

  public ShardIntent {
    members = ShardMember.sorted(members);
    if (mapVersion < 0) {
      throw new IllegalArgumentException("map version " + mapVersion);
    }
  }

  /// Whether the node is to be a member.
  public boolean wants(NodeId node) {
    return members.stream().anyMatch(member -> member.node().equals(node));
  }

  /// The nodes that are to have a copy, sorted.
  public List<NodeId> copies() {
    return members.stream().filter(ShardMember::hasCopy).map(ShardMember::node).toList();
  }

  /// A child that the map has planned and not activated.
  ///
  /// @param range the upper part of the parent's slots
  /// @param isCancelled whether the parent is to abort. The map keeps the child until the parent
  ///   reports the outcome, because the split may have been committed first
  public record PendingSplit(int child, SlotRange range, boolean isCancelled) {}
}
