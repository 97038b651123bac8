package io.trivet.storage.tier;

import io.trivet.storage.cold.ReadPool;
import io.trivet.storage.cold.ReaderThreads;
import io.trivet.storage.frame.CorruptFrameException;
import io.trivet.storage.replay.DeferredReplay;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;

/// Replays the changes of a copy's deferred keys whenever their values can be read.
///
/// Threads: one of its own; [#lostKeys] any.
final class DeferredCatchUp {
  private static final long POLL_MS = 100;
  private static final long MIN_PAUSE_MS = 1_000;

  /// During an outage, a pass is followed by a pause of so many times its duration.
  private static final int PAUSES_PER_PASS = 10;

  private final Tier tier;
  private final TieredCopy copy;
  private final TierLoop loop = new TierLoop();
  private final ReadPool loaders;
  private final DeferredReplay replay;

  /// Bounded by [Tier#tryExecute].
  private final Queue<FutureTask<List<LostKey>>> requests = new ConcurrentLinkedQueue<>();

  private long passEndMs;
  private long passDurationMs;

  DeferredCatchUp(Tier tier, TieredCopy copy) {
    this.tier = tier;
    this.copy = copy;
    this.loaders = new ReadPool("deferred-load", tier.clock());
    this.replay =
        new DeferredReplay(copy.keyspace(), copy.store(), copy.log(), loaders, tier.clock());
    this.passEndMs = nowMs() - MIN_PAUSE_MS;
  }

  void start(ThreadFactory threads) {
    loaders.start(new ReaderThreads(2, 32), threads);
    loop.start("tier-replay", threads, this::step);
  }

  /// During an outage it still frees the keys that were overwritten or flushed.
  private long step() throws IOException {
    FutureTask<List<LostKey>> request = requests.poll();
    if (request != null) {
      request.run();
      if (request.state() == Future.State.FAILED
          && !(request.exceptionNow() instanceof IOException)) {
        throw new IllegalStateException("cannot search for lost keys", request.exceptionNow());
      }
      return 0;
    }
    if (copy.keyspace().deferred().isEmpty()
        || (!tier.client().isAvailable()
            && nowMs() - passEndMs < Math.max(MIN_PAUSE_MS, PAUSES_PER_PASS * passDurationMs))) {
      return POLL_MS;
    }
    pass();
    return copy.keyspace().deferred().isEmpty() ? POLL_MS : MIN_PAUSE_MS + passDurationMs;
  }

  private void pass() throws IOException {
    long startMs = nowMs();
    try {
      replay.run(
          copy.checkpointer()::redoSequence,
          Math.min(copy.committedSequence().getAsLong(), copy.log().durableSequence()),
          loop::isRunning);
    } catch (CorruptFrameException e) {
      copy.onCorrupt()
          .accept(
              new CorruptStoreException(
                  copy.store().describe(), "deferred keys need a corrupt frame of " + e.file(), e));
      throw e;
    }
    passEndMs = nowMs();
    passDurationMs = passEndMs - startMs;
  }

  /// Makes a pass first, so that a key whose pack was just repaired is not among them.
  List<LostKey> lostKeys(boolean deletes) throws IOException {
    if (copy.keyspace().deferred().isEmpty()) {
      return List.of();
    }
    FutureTask<List<LostKey>> request =
        new FutureTask<>(() -> {
          pass();
          return new LostKeys(copy, tier.clock(), loop).find(deletes);
        });
    requests.add(request);
    if (!loop.isRunning()) {
      request.cancel(false);
    }
    try {
      return TierLoop.await(request);
    } catch (CancellationException e) {
      throw new IOException("a copy is closing. Try again", e);
    }
  }

  /// Why the last pass has failed; empty if it has not.
  String problem() {
    return loop.problem();
  }

  private long nowMs() {
    return tier.clock().monotonicNs() / Clock.NS_PER_MS;
  }

  void stop() throws InterruptedException {
    loop.stop(false);
    requests.forEach(request -> request.cancel(false));
    loaders.close();
  }
}
