package io.trivet.server.crossshard.branch;

import io.trivet.server.command.ChunkLimits;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.Refusal;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.thread.RootTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Lets a branch stage its next chunk only when that will not make other clients' writes wait: the
/// standbys and checkpoints keep up, the WAL has room, and memory has more room than a client
/// needs.
///
/// Threads: the shard's. The time limit of the step bounds each wait.
final class StagingThrottle {
  private static final long POLL_MS = 1;
  private static final int FRAME_BYTES = 1 << 20;

  /// Clients wait at an eighth above the memory limit. Half of that eighth stays theirs.
  private static final int HEADROOM_DIVISOR = 16;

  private static final long MAX_HEADROOM_BYTES = 1L << 30;

  /// A checkpoint can outlast the time limit of a step, so it only delays each chunk by so many
  /// polls.
  private static final int CHECKPOINT_POLLS = 100;

  private static final long CHECKPOINT_POLL_MS = 10;

  private final KeyspaceBranches branches;
  private final BooleanSupplier isReleased;

  /// The end of the WAL before the previous chunk, so that two can be in flight.
  private long awaitedSequence;

  StagingThrottle(KeyspaceBranches branches, BooleanSupplier isReleased) {
    this.branches = branches;
    this.isReleased = isReleased;
  }

  /// Calls one of the two, unless the branch is released first.
  void await(Runnable ready, Consumer<Refusal> refused) {
    if (!branches.reservations.coversShard() || !ChunkLimits.isCache(branches.server)) {
      awaitCheckpoint(CHECKPOINT_POLLS, () -> awaitMemory(ready, refused));
    } else if (branches.services.memoryRoom().isFor(0, false)) {
      awaitLog(ready, refused);
    } else { // nothing can be evicted, and all other writes would wait too
      refused.accept(KeyspaceBranches.rejected(ErrorText.OUT_OF_MEMORY));
    }
  }

  private void awaitCheckpoint(int polls, Runnable next) {
    if (isReleased.getAsBoolean()) {
      return;
    }
    if (polls > 0 && branches.runner.txn().keyspace().stagingBacklog().isFull()) {
      schedule(() -> awaitCheckpoint(polls - 1, next), CHECKPOINT_POLL_MS);
    } else {
      next.run();
    }
  }

  private void awaitMemory(Runnable ready, Consumer<Refusal> refused) {
    long headroomBytes =
        Math.min(MAX_HEADROOM_BYTES, ChunkLimits.memoryBytes(branches.server) / HEADROOM_DIVISOR);
    branches
        .services
        .memoryRoom()
        .await(
            headroomBytes,
            false,
            failure ->
                branches.onLoop(() -> {
                  if (failure == null) {
                    awaitLog(ready, refused);
                  } else if (!isReleased.getAsBoolean()) {
                    refused.accept(KeyspaceBranches.rejected(ErrorText.OUT_OF_MEMORY));
                  }
                }));
  }

  /// A lapsed lease is awaited too, because a new attempt would start from the first chunk.
  private void awaitLog(Runnable ready, Consumer<Refusal> refused) {
    if (isReleased.getAsBoolean()) {
      return;
    }
    Refusal refusal = branches.writeRefusal(false);
    if (refusal instanceof Outcome) {
      refused.accept(refusal);
    } else if (refusal == null
        && branches.server.storage().committedSequence() >= awaitedSequence
        && branches.services.logRoom().isFor(FRAME_BYTES)) {
      awaitedSequence = branches.services.endOfLog();
      ready.run();
    } else {
      schedule(() -> awaitLog(ready, refused), POLL_MS);
    }
  }

  private void schedule(Runnable task, long delayMs) {
    var _ = branches.site.loop().schedule(RootTask.of(task), delayMs, TimeUnit.MILLISECONDS);
  }
}
