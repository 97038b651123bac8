package io.trivet.server.session;

import io.trivet.raft.SlotRange;

/// What another node has routed its requests by. A member executes them only if both still hold.
///
/// @param slots of the member's shard
/// @param rulesId of the placement rules
public record AssumedLayout(SlotRange slots, long rulesId) {}
