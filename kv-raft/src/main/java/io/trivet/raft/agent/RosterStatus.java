package io.trivet.raft.agent;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.ShardState;
import io.trivet.raft.group.RosterStep;

/// How far a shard has followed the cluster map, according to its primary. Immutable.
///
/// @param shard committed
/// @param isSettled whether no move is open and Raft's membership matches the roster. Only then may
///   the members that it lacks delete their votes (E7)
/// @param step what the primary is doing or waiting for
/// @param preferredInSyncMs for how long, in this epoch, the preferred copy has been in sync
/// @param configVersion of `shard`; it orders the reports of different primaries
/// @param policy committed
public record RosterStatus(
    ShardState shard,
    boolean isSettled,
    RosterStep step,
    long preferredInSyncMs,
    long configVersion,
    CommitPolicy policy) {}
