package io.trivet.server.crossshard.host;

import io.netty.channel.EventLoop;
import io.trivet.raft.SlotRange;
import io.trivet.server.commit.ReplyGate;
import io.trivet.server.commit.WriteStalls;
import io.trivet.server.crossshard.protocol.ShardBranches;
import io.trivet.server.crossshard.protocol.TransactionLimits;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.member.Storage;
import io.trivet.storage.time.Clock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// What a member of a shard provides to the commit protocol, in each epoch in which it is primary.
///
/// @param slotsInMap the shard's slots while its configuration has none, as before its first roster
/// @param initialRules the placement rules for a shard that has neither rules nor data
/// @param loop the shard's thread
/// @param gate releases on that thread
/// @param branches called on that thread, once per epoch
/// @param timeoutMs see [TransactionLimits#timeoutMs]
/// @param random seeds the attempt ids
public record TransactionHost(
    int shard,
    Supplier<SlotRange> slotsInMap,
    Supplier<PlacementRules> initialRules,
    RunningShards registry,
    EventLoop loop,
    Storage storage,
    ReplyGate gate,
    WriteStalls stalls,
    FrameRunner frames,
    Function<RunningShard, ShardBranches> branches,
    LinkService.Factory links,
    LongSupplier timeoutMs,
    Clock clock,
    RandomGenerator random) {

  private static final long MAX_EXECUTION_MS = 30_000;
  private static final long MAX_BYTES = 256L << 20;

  /// Half a frame leaves room for the rest of a record, and for a draft that grows when it is
  /// applied.
  TransactionLimits limits() {
    long bytes = Math.min(MAX_BYTES, storage.options().log().maxFrameBytes() / 2);
    return new TransactionLimits(timeoutMs.getAsLong(), MAX_EXECUTION_MS, bytes);
  }
}
