package io.trivet.raft.map;

import io.trivet.raft.NodeId;

/// A port that a member has left. It answers MOVED, and no other shard gets it, while the map lists
/// it: clients may still take it for that shard.
///
/// @param untilEpochMs when the map's leader drops it, by the wall clock
public record FreedPort(NodeId node, int portOffset, int shard, long untilEpochMs) {}
