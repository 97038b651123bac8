package io.trivet.server.crossshard.protocol;

import java.util.List;

/// A shard's prepare record, as an operator sees it.
///
/// @param ageMs by the wall clock
/// @param isOverdue whether home has been silent for [TransactionLimits#timeoutMs]
/// @param claims what it keeps reserved on this shard
public record PreparedTransaction(
    AttemptId attempt, int shard, long ageMs, boolean isOverdue, List<Claim> claims) {}
