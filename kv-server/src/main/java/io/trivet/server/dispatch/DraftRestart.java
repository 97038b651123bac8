package io.trivet.server.dispatch;

import io.trivet.server.command.ChunkLimits;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.ScriptRunner;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.execute.ColdReads;
import io.trivet.server.route.CrossShardRules;
import io.trivet.server.session.Session;
import io.trivet.server.view.StorageFacts;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.memory.PinnedData;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A script or EXEC whose cold values do not fit in memory together, or leave no room for its
/// writes, starts again as a coordinated transaction, which needs only a few of them at a time (ADR
/// 0102). So does a command that can store its result in chunks (ADR 0115).
final class DraftRestart {
  private DraftRestart() {}

  /// Whether a request that has had no effect can do so.
  static boolean isPossible(Session session, CommandSpec spec, Keyspace keyspace) {
    return (spec.handler() instanceof ScriptRunner
            || spec.handler() == FlowHandler.EXEC
            || storesInChunks(spec))
        && keyspace.allowsFormat4()
        && WorkerExecution.isRepeatable(session, spec)
        && CrossShardRules.mayRestartInOwnShard(session);
  }

  /// Not SORT, which with patterns would reserve whole shards.
  private static boolean storesInChunks(CommandSpec spec) {
    return ChunkedHandler.isDeclaredBy(spec)
        && spec.has(CommandFlag.WRITE)
        && !(spec.strategy() instanceof ShardStrategy.BorrowByPatterns);
  }

  /// Whether a result that is within the limit of a write has been refused, because each attempt
  /// also needs memory for its sources.
  static boolean isCrowdedOut(
      NoRoomException need, StorageFacts storage, @Nullable IOException failure) {
    return failure instanceof MemoryFullException full
        && full.isOverLimit()
        && need.isCollection()
        && !need.endsTransaction()
        && need.bytes() <= storage.collectionLimitBytes() / 2;
  }

  /// Whether a wait for memory may have failed because of the data that the request itself pins.
  /// Never in a cache, where the restart could stop eviction.
  static boolean isBlockedByOwnReads(
      Session session, ColdReads reads, @Nullable IOException failure) {
    return failure instanceof MemoryFullException full
        && !full.isOverLimit()
        && reads.pinned() != PinnedData.NONE
        && !ChunkLimits.isCache(session.server());
  }

  /// Whether a load has failed for lack of memory.
  static boolean lacksMemory(@Nullable IOException failure) {
    return failure != null && failure.getCause() instanceof MemoryFullException;
  }
}
