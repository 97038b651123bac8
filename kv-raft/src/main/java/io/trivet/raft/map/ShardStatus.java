package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import io.trivet.raft.Roster;
import io.trivet.raft.ShardState;
import java.util.Map;
import java.util.Set;

/// A recent report of a shard's primary, which need not be serving.
///
/// @param state committed in the shard's quorum
/// @param isSettled whether no move is open and Raft's membership matches the roster
/// @param minInSync of the shard's policy
/// @param bytes on the primary's disk
/// @param missingMs for how long the primary's node has not heard each node that the map lists in
///   the shard; those that it hears are left out
/// @param multiSlotCommands how many commands have used keys of several slots, which a split may
///   turn into transactions across shards
public record ShardStatus(
    NodeId primary,
    ShardState state,
    boolean isSettled,
    Set<NodeId> inSync,
    int minInSync,
    long bytes,
    Map<NodeId, Long> missingMs,
    long multiSlotCommands) {

  public ShardStatus {
    inSync = Set.copyOf(inSync);
    missingMs = Map.copyOf(missingMs);
  }

  Roster roster() {
    return state.roster();
  }

  /// The role that the committed roster gives a node.
  MemberRole role(NodeId node) {
    if (roster().find(node) == null) {
      return MemberRole.NONE;
    }
    return roster().hasCopy(node) ? MemberRole.COPY : MemberRole.VOTER;
  }
}
