package io.trivet.raft.group;

import io.trivet.raft.NodeId;
import io.trivet.raft.RosterChange;
import io.trivet.raft.SlotRange;
import org.jspecify.annotations.Nullable;

/// What a shard's primary does next to follow the cluster map; the result of [RosterRule].
public sealed interface RosterStep {

  /// Nothing: the shard is as the map wants it, and every copy is in sync.
  record Done() implements RosterStep {}

  /// It proposes this change.
  record Change(RosterChange change) implements RosterStep {}

  /// It starts a planned failover, because its own copy is to be dropped.
  record MovePrimary(NodeId to) implements RosterStep {}

  /// The copies make their clones, and the primary then proposes the split.
  ///
  /// @param range the child's slots
  record PrepareSplit(int child, SlotRange range) implements RosterStep {}

  /// It waits.
  ///
  /// @param node the member that it waits for; null if the reason concerns the whole shard
  record Wait(Reason reason, @Nullable NodeId node) implements RosterStep {}

  /// Why a primary waits.
  enum Reason {
    /// A member runs a release without rosters.
    OLD_PEER_VERSION,
    /// This node's cluster map is older than the one that the shard follows (E2).
    STALE_MAP,
    /// The map contradicts the shard's slots, copies or peer addresses.
    MAP_CONFLICT,
    /// Raft's membership does not match the roster yet, or its leader has not reported.
    RAFT_MEMBERSHIP,
    /// The member's Raft log is behind, or the member does not answer.
    MEMBER_BEHIND,
    /// The member's copy is not in sync.
    COPY_BEHIND,
    /// The member's copy is in sync, but has a backlog to apply.
    UNAPPLIED_WAL,
    /// The map wants fewer copies than `min-in-sync`, which only an operator lowers (E13).
    MIN_IN_SYNC,
    /// Only the member's copy has WAL that is not archived yet.
    UNARCHIVED_WAL,
    /// The member's vote was revoked a short time ago.
    BACKOFF,
    /// The split is committed, and the map has not activated the child yet.
    CHILD_PENDING
  }
}
