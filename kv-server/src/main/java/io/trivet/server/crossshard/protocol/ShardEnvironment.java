package io.trivet.server.crossshard.protocol;

import io.trivet.raft.SlotRange;
import io.trivet.raft.agent.AgentScheduler;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// What [ShardTransactions] needs of a primary in one epoch.
///
/// @param forcedEpoch the newest epoch that may have begun without some durable frames, or 0
/// @param slots from the shard's configuration; constant during the epoch (E9)
/// @param scheduler the shard's thread and its monotonic clock
/// @param random for attempt ids; seeded differently for every instance
/// @param limits asked at each use
public record ShardEnvironment(
    int shard,
    int epoch,
    int forcedEpoch,
    SlotRange slots,
    ShardBranches branches,
    ShardLog log,
    Transport transport,
    AgentScheduler scheduler,
    LongSupplier wallMs,
    RandomGenerator random,
    Supplier<TransactionLimits> limits,
    TransactionMonitor monitor) {}
