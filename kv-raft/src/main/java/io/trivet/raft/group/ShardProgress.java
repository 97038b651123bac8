package io.trivet.raft.group;

import io.trivet.raft.NodeId;
import io.trivet.raft.RaftMembership;
import java.util.Set;

/// What a primary has been told, or has measured, about an open change of its shard.
///
/// @param archiveSources the copies that alone hold WAL that has not been archived yet
/// @param isStalled whether the shard has had four votes for too long
/// @param isBackingOff whether a vote was revoked a short time ago
public record ShardProgress(
    RaftMembership membership,
    Set<NodeId> archiveSources,
    boolean isStalled,
    boolean isBackingOff) {

  public ShardProgress {
    archiveSources = Set.copyOf(archiveSources);
  }
}
