package io.trivet.server.execute;

import io.trivet.server.command.CommandTable;
import io.trivet.server.session.BlockedCalls;
import io.trivet.server.session.ClientPause;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.time.Clock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// The services of a member that commands need, on all event loops and workers.
public record ExecutionServices(
    CommandTable commands,
    BlockedCalls blockedCalls,
    WorkerPool workers,
    ColdLoader coldLoader,
    LogRoom logRoom,
    MemoryRoom memoryRoom,
    RequestBudget requestBudget,
    ClientPause clientPause,
    CommandObserver observer,
    LongSupplier appendedSequence,
    BooleanSupplier mayWrite,
    Clock clock) {

  /// The sequence that an answer needs which may depend on anything.
  public long endOfLog() {
    return appendedSequence.getAsLong();
  }

  /// Whether a write should [wait before it loads][MemoryRoom#awaitBeforeLoad] a value now. Not on
  /// a short disk, where checkpoints may depend on what it removes.
  public boolean delaysLoadingWrites() {
    return !logRoom.isDiskShort() && !memoryRoom.isFor(0, false);
  }
}
