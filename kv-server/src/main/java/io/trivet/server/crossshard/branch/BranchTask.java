package io.trivet.server.crossshard.branch;

import io.trivet.server.command.ChunkLimits;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.Refusal;
import io.trivet.server.execute.Abort;
import io.trivet.server.execute.ColdLoader;
import io.trivet.server.execute.ColdReads;
import io.trivet.server.execute.ErrorReplies;
import io.trivet.server.execute.RetryPolicy;
import io.trivet.server.execute.RollbackException;
import io.trivet.server.execute.Scratch;
import io.trivet.server.execute.TxnRunner;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.script.LongRun;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.store.TierException;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.OwnedTxn;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Runs the transactions of a branch's [Work], and waits between them for whatever they lack: cold
/// keys, memory, or the slots of a long script. So neither the event loop nor a worker waits.
///
/// Work starts on the event loop. It moves to a worker if it asks for one, and becomes the lasting
/// transaction there if it misses many pages.
///
/// Threads: the shard's; `runAll` also on a worker, while the shard's only calls [#cancel].
final class BranchTask {
  /// After a longer wait, the times that the attempt has read on any shard are too old.
  private static final long STALE_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /// The limit of a load for work that [expects small values][Work#expectsSmallValues].
  private static final long SMALL_VALUES_BYTES = 128 << 10;

  /// A sequence of transactions. One that throws has had no effect, and is repeated.
  interface Work {
    /// Whether no transaction is left.
    boolean isDone();

    /// Whether the next one may take too long for an event loop.
    boolean needsWorker();

    /// Begins the next one.
    void begin(TxnRunner runner, long nowMs);

    /// Locks its slots and runs it.
    void run(TxnRunner runner, Scratch scratch);

    /// Makes the next ones smaller if this miss names too many values; returns whether it did.
    default boolean divideFor(ColdMissException miss) {
      return false;
    }

    /// Whether the next one has so many commands that their cold values must be small.
    default boolean expectsSmallValues() {
      return false;
    }

    /// Makes the next ones smaller, because they are not; returns whether it did.
    default boolean divideForLargeValues() {
      return false;
    }

    /// Whether [#divide] would succeed.
    default boolean isDivisible() {
      return false;
    }

    /// Makes the next ones as small as possible; returns false if they already are.
    default boolean divide() {
      return false;
    }
  }

  private final KeyspaceBranches branches;
  private final Work work;
  private final AttemptId attempt;
  private final BranchClock clock;
  private final LongConsumer done;
  private final Consumer<Refusal> refused;
  private final ColdReads reads;
  private final LongRun turn;
  private long seed;
  private long longRunWaitNs;
  private long observedSequence;
  private RetryPolicy policy = RetryPolicy.INITIAL;
  private boolean isLasting;
  private boolean isOnWorker;
  private boolean hasLoaded;
  private @Nullable Claims conflict;
  private volatile @Nullable Runnable afterCancel;

  /// @param done gets the sequence on which the results depend
  BranchTask(
      KeyspaceBranches branches,
      Work work,
      AttemptId attempt,
      BranchClock clock,
      LongConsumer done,
      Consumer<Refusal> refused) {
    this.branches = branches;
    this.work = work;
    this.attempt = attempt;
    this.clock = clock;
    this.done = done;
    this.refused = refused;
    this.reads = new ColdReads(branches.residence);
    this.turn = branches.server.scripts().longRun();
    this.seed = branches.runner.txn().random().nextLong();
  }

  /// Runs the work, or what is left of it. One of the callbacks follows, within the call or later.
  void start() {
    if (afterCancel != null) {
      return;
    }
    if (work.isDone()) {
      reads.end();
      done.accept(observedSequence);
    } else if (!isLasting && !work.needsWorker()) {
      long startedNs = branches.services.clock().monotonicNs();
      RuntimeException failure = runAll(branches.runner, branches.scratch, false);
      branches.heldLoopSince(startedNs);
      ended(failure);
    } else if (isLasting ? turn.tryBegin() : !turn.isTaken()) {
      isOnWorker = true;
      branches.services.workers().submit(this::runOnWorker);
    } else {
      awaitLongRun();
    }
  }

  private void runOnWorker(OwnedTxn txn) {
    TxnRunner runner = new TxnRunner(branches.services, txn);
    RuntimeException failure = runAll(runner, new Scratch(), true);
    runner.begin(0, 0); // or an idle worker keeps the reservation, and with it the branch
    if (isLasting) {
      turn.end();
    }
    branches.onLoop(() -> {
      isOnWorker = false;
      Runnable cancelled = afterCancel;
      if (cancelled == null) {
        ended(failure);
      } else {
        cancel(cancelled);
      }
    });
  }

  /// Runs transactions while this thread may; returns what ended one early, or null.
  private @Nullable RuntimeException runAll(TxnRunner runner, Scratch scratch, boolean isWorker) {
    runner.account().belongTo(attempt);
    try {
      while (!work.isDone() && afterCancel == null && (isWorker || !work.needsWorker())) {
        work.begin(runner, clock.nowMs());
        runner.txn().random().seed(seed); // a repetition draws the same, or it would miss anew
        runner.run(() -> runOne(runner, scratch));
        observedSequence = Math.max(observedSequence, runner.txn().observedSequence());
        seed++;
        policy = RetryPolicy.INITIAL;
        reads.end();
      }
      return null;
    } catch (RuntimeException e) {
      return e;
    } finally {
      runner.account().belongTo(null);
    }
  }

  private boolean runOne(TxnRunner runner, Scratch scratch) {
    if (isLasting) {
      runner.txn().lasting();
      ColdPages.checkBeforeReads(runner.txn(), this::requireWanted);
    }
    work.run(runner, scratch);
    return true;
  }

  private void requireWanted() {
    if (afterCancel != null || branches.services.workers().isAwaited()) {
      throw RollbackException.withError(ErrorText.LONG_READ_IN_THE_WAY);
    }
  }

  private void ended(@Nullable RuntimeException failure) {
    if (failure == null) {
      start();
    } else if (failure instanceof FrameTooLargeException
        || (failure instanceof NoRoomException need && need.isRequestTooLarge())) {
      refuse(new Outcome.TooLarge());
    } else {
      aborted(Abort.of(failure, "step"));
    }
  }

  private void aborted(Abort abort) {
    policy = policy.after(abort, isLasting);
    CommandError refusal = policy.refusal();
    if (refusal != null) {
      if (divide()) { // the changes of its earlier commands may be what fills memory
        startDivided();
      } else if (abort instanceof Abort.Cold) { // home may run the command in chunks
        refuse(KeyspaceBranches.rejected(ErrorText.OVER_MEMORY_LIMIT));
      } else {
        refuse(KeyspaceBranches.rejected(refusal.reply()));
      }
      return;
    }
    switch (abort) {
      case Abort.Cold(ColdMissException miss) -> load(miss);
      case Abort.NoRoom(NoRoomException need) ->
          branches
              .services
              .memoryRoom()
              .await(policy.bytesToAwait(), need.isCollection(), reads.pinned(), this::waited);
      case Abort.Contended _ -> refuse(new Outcome.HeapShort());
      case Abort.SlotTaken _ -> awaitLongRun();
      case Abort.Reserved(Claims claims) -> {
        conflict = claims;
        refuse(new Refusal.Conflict());
      }
      case Abort.ReadOnly _ -> refuse(new Refusal.Unavailable(branches.site.shard()));
      case Abort.OtherShard _ -> throw new IllegalStateException("a step runs no script");
      case Abort.Rejected(Reply reply) -> refuse(KeyspaceBranches.rejected(reply));
      case Abort.Failed(Reply reply) -> refuse(KeyspaceBranches.rejected(reply));
    }
  }

  private void load(ColdMissException miss) {
    if (miss.isTooMany() && branches.hasPeerVersion4() && !ChunkLimits.isCache(branches.server)) {
      refuse(KeyspaceBranches.rejected(ErrorText.TOO_MANY_COLD_KEYS)); // home reads them in batches
    } else if (work.divideFor(miss)) {
      startDivided();
    } else if (!reads.add(miss)) {
      refuse(KeyspaceBranches.rejected(ErrorText.COLD_KEYS_DO_NOT_STAY));
    } else if (!isLasting && reads.isLong(1)) {
      isLasting = true;
      reads.end();
      start();
    } else if (policy.waitsBeforeLoad(miss)) {
      branches.services.memoryRoom().await(0, false, _ -> branches.onLoop(() -> startLoad(miss)));
    } else {
      startLoad(miss);
    }
  }

  private void startLoad(ColdMissException miss) {
    hasLoaded = true;
    long limitBytes = ChunkLimits.memoryBytes(branches.server);
    long maxBytes = work.isDivisible() ? limitBytes / 2 : ColdLoader.maxBytes(branches.server);
    if (work.expectsSmallValues()) {
      maxBytes = Math.min(maxBytes, SMALL_VALUES_BYTES);
    }
    branches.services.coldLoader().load(miss.keys(), maxBytes, this::waited);
  }

  private void waited(@Nullable IOException failure) {
    branches.onLoop(() -> {
      if (failure == null) {
        start();
      } else if (afterCancel == null
          && (failure instanceof TierException ? work.divide() : divide())) {
        startDivided();
      } else if (afterCancel == null) {
        refuse(KeyspaceBranches.rejected(ErrorReplies.coldRead(failure).reply()));
      }
    });
  }

  /// Stepwise, unlike for an outage of the object store, which every attempt would wait for.
  private boolean divide() {
    return work.expectsSmallValues() ? work.divideForLargeValues() : work.divide();
  }

  private void startDivided() {
    isLasting = false;
    reads.end();
    policy = RetryPolicy.INITIAL;
    branches.services.memoryRoom().await(0, false, _ -> waited(null)); // memory may be full of them
  }

  private void awaitLongRun() {
    CommandError busy = turn.busy();
    if (busy == null) {
      long sinceNs = branches.services.clock().monotonicNs();
      turn.await(branches.site.loop(), () -> branches.onLoop(() -> longRunAwaited(sinceNs)));
    } else {
      refuse(KeyspaceBranches.rejected(busy.reply()));
    }
  }

  /// A conflict makes home start again with new times. That attempt queues, and is not restarted.
  private void longRunAwaited(long sinceNs) {
    longRunWaitNs += branches.services.clock().monotonicNs() - sinceNs;
    if (afterCancel == null && longRunWaitNs >= STALE_NS && !clock.hasQueued()) {
      refuse(new Refusal.Conflict());
    } else {
      start();
    }
  }

  private void refuse(Refusal refusal) {
    reads.end();
    refused.accept(refusal);
  }

  /// Whether it has had keys read from disk.
  boolean hasLoaded() {
    return hasLoaded;
  }

  /// What another branch holds, if that is why the work was refused; else null.
  @Nullable Claims conflict() {
    return conflict;
  }

  /// Calls no callback any more.
  ///
  /// @param next runs once no transaction of the work is running
  void cancel(Runnable next) {
    afterCancel = next;
    if (!isOnWorker) {
      reads.end();
      next.run();
    }
  }
}
