package io.trivet.storage.digest;

import io.trivet.storage.effect.DigestRange;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.StateDigest;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Makes the steps of a [Verification]: takes digests of a few ranges, each at a mark in the log,
/// and puts them into the log.
///
/// Threads: the housekeeping's; [#begin] and [#progress] any.
public final class VerificationStep implements AutoCloseable {

  /// How long a step takes, if no single range takes longer.
  private static final long STEP_NS = 2 * Clock.NS_PER_MS;

  private static final int FRAME_BYTES = 1 << 10;

  private final OwnedTxn txn;
  private final GroupLog log;
  private final Clock clock;
  private final boolean isTiered;
  private final SlotDigester digester;
  private final Queue<Verification> wanted = new ConcurrentLinkedQueue<>();
  private final AtomicLong progress = new AtomicLong();
  private @Nullable OpenRange open;

  /// A range whose mark is in the log, and whose sum is not yet.
  private record OpenRange(Verification owner, long toOrder, long mark, SlotDigester.Begun begun) {}

  public VerificationStep(
      Keyspace keyspace, OwnedTxn txn, GroupLog log, CheckpointStore store, Clock clock) {
    this.txn = txn;
    this.log = log;
    this.clock = clock;
    this.isTiered = store.isTiered();
    this.digester = new SlotDigester(keyspace, store);
  }

  /// Works on this one when those before it have ended. Each caller has one at a time.
  public void begin(Verification next) {
    if (isTiered) {
      next.fail(
          "digests would read all remote values, so they are off with tier-to. Use kv tier verify");
    } else {
      wanted.add(next);
    }
  }

  /// Whether there is something to do.
  public boolean isActive() {
    return current() != null;
  }

  /// Grows with each range and each part of a large collection, of whichever verification.
  public long progress() {
    return progress.get();
  }

  /// Digests some ranges, if there is something to do.
  ///
  /// @param goesOn is asked between the parts of a large collection, and may use the transaction.
  ///   If it says no, a later step resumes there
  public void step(long nowMs, BooleanSupplier goesOn) {
    Verification current = current();
    discardCancelled();
    if (current == null) {
      return;
    }
    long startNs = clock.monotonicNs();
    while (current.isActive()
        && log.hasRoom(FRAME_BYTES)
        && clock.monotonicNs() - startNs < STEP_NS) {
      try {
        if (!digest(current, nowMs, goesOn)) {
          return;
        }
      } catch (StoreException e) {
        discardRange();
        current.fail(String.valueOf(e.getMessage()));
      }
    }
  }

  /// Releases the snapshot of a paused range if its verification was cancelled. Writes nothing.
  public void discardCancelled() {
    if (open != null && !open.owner.isActive()) {
      discardRange();
    }
  }

  /// Releases the snapshot of a paused range; a later step starts that range again. Required before
  /// the log is truncated, which may remove the mark. Call it between two steps.
  public void discardRange() {
    if (open != null) {
      open.begun.close();
      open = null;
    }
  }

  @Override
  public void close() {
    discardRange();
    digester.close();
  }

  private @Nullable Verification current() {
    wanted.removeIf(each -> !each.isActive());
    return wanted.peek();
  }

  /// Returns false if the range has to wait.
  private boolean digest(Verification current, long nowMs, BooleanSupplier goesOn)
      throws StoreException {
    OpenRange range = open == null ? mark(current, nowMs) : open;
    if (range == null) {
      return false;
    }
    StateDigest digest =
        range.begun.finish(() -> {
          progress.incrementAndGet();
          return current.isActive() && goesOn.getAsBoolean();
        });
    if (digest == null) {
      return false;
    }
    discardRange();
    txn.begin(0, nowMs);
    txn.digestSum(range.mark, digest);
    long end = txn.commit();
    txn.unlock();
    progress.incrementAndGet();
    current.digested(range.toOrder, range.toOrder == DigestRange.ORDER_END, digest.keys(), end);
    return true;
  }

  /// Opens the next range and logs its mark; returns null if a long transaction holds its slot.
  private @Nullable OpenRange mark(Verification current, long nowMs) throws StoreException {
    DigestRange range;
    SlotDigester.Begun begun;
    long mark;
    txn.begin(0, nowMs);
    if (!txn.lockUnlessLasting(current.slot())) {
      return null;
    }
    try {
      range = digester.range(current.slot(), current.fromOrder());
      begun = digester.begin(range);
      txn.digestMark(range);
    } finally {
      mark = txn.commit();
      txn.unlock();
    }
    open = new OpenRange(current, range.toOrder(), mark, begun);
    return open;
  }
}
