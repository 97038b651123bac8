package io.trivet.server.member;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.server.view.Checkpoints;
import io.trivet.server.view.SaveControl;
import io.trivet.storage.member.Storage;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.Visitor;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/// Checkpoints that clients ask for, and who waits for the log to be on disk.
///
/// Threads: any. Bounded by the number of connections: each waits once.
final class NodeSaves implements SaveControl {

  private static final double MS_PER_SECOND = 1e3;

  private record Waiter(long sequence, Runnable action) {}

  private final Storage storage;
  private final Clock clock;
  private final Checkpoints ofNode;
  private final NodeSnapshots snapshots;
  private final LongAdder completed = new LongAdder();
  private final AtomicInteger failures = new AtomicInteger();
  private volatile long lastSaveMs;

  @GuardedBy("this")
  private int running;

  @GuardedBy("this")
  private long runningSinceNs;

  @GuardedBy("this")
  private final PriorityQueue<Waiter> waiters =
      new PriorityQueue<>(Comparator.comparingLong(Waiter::sequence));

  NodeSaves(Storage storage, Clock clock, Checkpoints ofNode, NodeSnapshots snapshots) {
    this.ofNode = ofNode;
    this.snapshots = snapshots;
    this.storage = storage;
    this.clock = clock;
    this.lastSaveMs = clock.wallMs();
  }

  @Override
  public CompletionStage<?> save() {
    if (storage.log().appendedSequence() < storage.consistentFromSequence()) {
      return CompletableFuture.failedFuture(new IOException("the full resync is not complete yet"));
    }
    long before = completed();
    began();
    return storage.checkpoint().whenComplete((_, failure) -> ended(failure == null, before));
  }

  private synchronized void began() {
    if (running++ == 0) {
      runningSinceNs = clock.monotonicNs();
    }
  }

  /// Where nothing had changed no checkpoint was made, and yet all is saved: clients wait for
  /// LASTSAVE to say so.
  private synchronized void ended(boolean isSaved, long completedBefore) {
    running--;
    if (isSaved) {
      lastSaveMs = clock.wallMs();
      failures.set(0);
      completed.add(completed() == completedBefore ? 1 : 0);
    }
  }

  @Override
  public Checkpoints ofNode() {
    return ofNode;
  }

  @Override
  public CompletionStage<?> snapshot(BooleanSupplier isWanted, Visitor<Snapshot> reader) {
    return snapshots.take(isWanted, reader);
  }

  @Override
  public long changedKeys() {
    // A checkpoint that has not ended has taken keys, and has not saved them: 0 would say it had.
    boolean isUnfinished = isSaving() || failuresInARow() > 0;
    boolean isBehind = storage.redoSequence() < appendedSequence();
    return Math.max(storage.keyspace().dirtyEntries(), isUnfinished && isBehind ? 1 : 0);
  }

  @Override
  public long failuresInARow() {
    return failures.get();
  }

  @Override
  public synchronized long savingMs() {
    return running == 0 ? -1 : (clock.monotonicNs() - runningSinceNs) / Clock.NS_PER_MS;
  }

  @Override
  public long completed() {
    return completed.sum();
  }

  @Override
  public long lastSaveMs() {
    return lastSaveMs;
  }

  /// Seconds since the last checkpoint, or since the start if there was none; NaN if none are made.
  double ageSeconds() {
    if (storage.keyspace().isVolatile()) {
      return Double.NaN;
    }
    return Math.max(0, clock.wallMs() - lastSaveMs) / MS_PER_SECOND;
  }

  @Override
  public long durableSequence() {
    return storage.log().durableSequence();
  }

  @Override
  public long appendedSequence() {
    return storage.log().appendedSequence();
  }

  @Override
  public void whenDurable(long sequence, Runnable action) {
    synchronized (this) {
      waiters.add(new Waiter(sequence, action));
    }
    storage.log().requestSync();
    durable(durableSequence());
  }

  /// The log is on disk up to a sequence.
  void durable(long sequence) {
    for (Waiter waiter : reached(sequence)) {
      waiter.action().run();
    }
  }

  /// A checkpoint is complete. It may have begun before one was asked for that is still to come.
  synchronized void checkpointed() {
    if (running == 0) {
      lastSaveMs = clock.wallMs();
    }
    completed.increment();
    failures.set(0);
  }

  /// A checkpoint lacked space.
  void failed() {
    failures.incrementAndGet();
  }

  private synchronized List<Waiter> reached(long sequence) {
    List<Waiter> reached = new ArrayList<>(0);
    for (Waiter first = waiters.peek();
        first != null && first.sequence() <= sequence;
        first = waiters.peek()) {
      reached.add(waiters.remove());
    }
    return reached;
  }
}
