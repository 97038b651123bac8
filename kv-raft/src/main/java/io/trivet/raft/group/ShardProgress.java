package io.trivet.raft.group;

import io.trivet.raft.NodeId;
import io.trivet.raft.RaftMembership;
import java.util.Set;

/// What a primary has been told, or has measured, about an open change of its shard.
///
/// @param archiveSources the copies that alone hold WAL that has not been archived yet
/// @param backlogged the standbys that need more than about a second to apply their WAL
/// @param isStalled whether the shard has had four votes for too long
/// @param isBackingOff whether a vote was revoked a short time ago
public record ShardProgress(
    RaftMembership membership,
    Set<NodeId> archiveSources,
    Set<NodeId> backlogged,
    boolean isStalled,
    boolean isBackingOff) {

  public ShardProgress {
    archiveSources = Set.copyOf(archiveSources);
    backlogged = Set.copyOf(backlogged);
  }
}
