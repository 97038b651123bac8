package io.trivet.server.crossshard.branch;

import io.trivet.server.crossshard.host.FrameRunner;
import io.trivet.server.execute.BlockedClients;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.execute.TxnRunner;
import io.trivet.server.session.BlockedCall;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.memory.PinnedData;
import io.trivet.storage.txn.OwnedTxn;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Commits the frames of transactions across shards as a command's are committed, so that they
/// raise events, invalidate caches and serve blocked clients.
///
/// Threads: the event loop's.
public final class FrameCommits implements FrameRunner {
  private final ExecutionServices services;
  private final TxnRunner runner;
  private final BlockedClients blocking;

  public FrameCommits(ExecutionServices services, TxnRunner runner, BlockedClients blocking) {
    this.services = services;
    this.runner = runner;
    this.blocking = blocking;
  }

  @Override
  public boolean isHeld() {
    return services.clientPause().holdsFrames();
  }

  @Override
  public long commit(Consumer<OwnedTxn> work) {
    OwnedTxn txn = runner.txn();
    runner.beginWritable(services.clock().wallMs());
    Collection<BlockedCall> concerned =
        runner.runAndServe(
            blocking,
            () -> {
              work.accept(txn);
              return txn.holdsAll() ? blocking.concernedBy(txn) : List.of();
            });
    concerned.forEach(call -> call.waiter().retry(call));
    return runner.changedBytes() == 0 ? 0 : txn.observedSequence();
  }

  @Override
  public void awaitRoom(
      NoRoomException need, boolean isPinning, Consumer<@Nullable IOException> done) {
    PinnedData pinned = isPinning ? PinnedData.MUCH : PinnedData.NONE;
    services.memoryRoom().await(need.bytes(), need.isCollection(), pinned, done::accept);
  }

  @Override
  public void load(List<ColdKey> keys, Consumer<@Nullable IOException> done) {
    services.coldLoader().load(keys, done::accept);
  }
}
