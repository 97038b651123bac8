package io.trivet.server.crossshard.host;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.commit.WriteStalls;
import io.trivet.server.commit.WriteStalls.Cause;
import io.trivet.server.crossshard.protocol.TransactionFrame;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.draft.DraftBatches;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.log.LogFailedException;
import io.trivet.storage.member.Storage;
import io.trivet.storage.store.TierException;
import io.trivet.storage.txn.SlotTakenException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends the protocol's frames in one epoch. A frame that cannot be appended now is tried again
/// until the epoch ends, and never refused (T10). Each wait is reported to the [WriteStalls].
///
/// Before each further batch of a large draft, it lets eviction and the standbys catch up, so that
/// no copy has to keep or to replay many batches at once (ADR 0102).
///
/// Threads: the shard's, except for [#open] and [#stop]. Bounded by the attempts in progress, each
/// of which has one frame at a time.
final class FrameAppender {
  private static final Logger LOG = LoggerFactory.getLogger(FrameAppender.class);

  private static final long FIRST_RETRY_NS = MILLISECONDS.toNanos(1);
  private static final long LONGEST_RETRY_NS = MILLISECONDS.toNanos(16);
  private static final long FAILED_LOAD_RETRY_NS = MILLISECONDS.toNanos(1_000);

  /// A standby that is slower holds up a draft for at most so long per batch.
  private static final long STANDBY_WAIT_NS = MILLISECONDS.toNanos(2_000);

  /// A batch whose keys could not be loaded together is tried with this part of its limit.
  private static final int SHRINK_FACTOR = 16;

  private static final class Pending {
    final FrameWork content;
    final LongConsumer appended;

    /// The keys that were loaded for it, which stay in memory until it is appended.
    final Set<ColdKey> kept = new LinkedHashSet<>();

    long maxBatchBytes = DraftBatches.UNLIMITED;

    boolean hasFailedToLoad;
    boolean waitsForTier;

    Pending(FrameWork content, LongConsumer appended) {
      this.content = content;
      this.appended = appended;
    }
  }

  private final int shard;
  private final int epoch;
  private final Storage storage;
  private final FrameRunner runner;
  private final AgentScheduler thread;
  private final Residence residence;
  private final LongSupplier standbysApplied;
  private final WriteStalls stalls;
  private final Runnable draftApplied;
  private final List<Pending> waiting = new ArrayList<>();
  private final Set<Pending> delayed = new LinkedHashSet<>();
  private long retryNs = FIRST_RETRY_NS;

  /// The end of the WAL before the latest batch: the standbys may be one batch behind.
  private long beforeLastBatch;

  private boolean isWriteScheduled;
  private volatile boolean isOpen;
  private volatile boolean isStopped;

  /// @param standbysApplied the sequence that all standbys which follow closely have applied
  /// @param draftApplied runs after the last frame of each draft, while its keys are still reserved
  FrameAppender(
      int shard,
      int epoch,
      Storage storage,
      FrameRunner runner,
      AgentScheduler thread,
      LongSupplier standbysApplied,
      WriteStalls stalls,
      Runnable draftApplied) {
    this.stalls = stalls;
    this.draftApplied = draftApplied;
    this.standbysApplied = standbysApplied;
    this.shard = shard;
    this.epoch = epoch;
    this.storage = storage;
    this.runner = runner;
    this.thread = thread;
    this.residence = new Residence(storage.keyspace());
  }

  /// The primary serves. A frame that came earlier has waited, because its events would be lost.
  void open() {
    isOpen = true;
  }

  /// No append begins after the return; one may still be running on the shard's thread.
  void stop() {
    isStopped = true;
  }

  /// See [io.trivet.server.crossshard.protocol.ShardLog#append].
  void append(TransactionFrame frame, LongConsumer appended) {
    append(new FrameContent(frame), appended);
  }

  /// See [EpochLog#append].
  void append(FrameWork work, LongConsumer appended) {
    Pending pending = new Pending(work, appended);
    if (pending.content.continuesDraft()) {
      long sequence = beforeLastBatch;
      long deadlineNs = thread.nowNs() + STANDBY_WAIT_NS;
      thread.after(0, () -> pace(pending, sequence, deadlineNs));
    } else {
      attempt(pending);
    }
  }

  /// It continues even if eviction gives up: the loads of a batch have their own bound.
  private void pace(Pending frame, long sequence, long deadlineNs) {
    if (isStopped) {
      return;
    }
    if (standbysApplied.getAsLong() < sequence && thread.nowNs() - deadlineNs < 0) {
      thread.after(FIRST_RETRY_NS, () -> pace(frame, sequence, deadlineNs));
    } else if (storage.evictor().policy().deletes()
        && storage.keyspace().reservations().coversShard()) {
      attempt(frame); // a cache can delete no key until this draft is applied
    } else {
      report(frame, Cause.LOAD);
      runner.awaitRoom(
          NoRoomException.ofTransaction(0), false, _ -> thread.execute(() -> attempt(frame)));
    }
  }

  private void attempt(Pending frame) {
    if (isStopped) {
      return;
    }
    Cause obstacle = obstacle(frame);
    if (obstacle != null) {
      retryLater(frame, obstacle);
      return;
    }
    if (storage.keyspace().allowsFormat4() || frame.content.continuesDraft()) {
      frame.maxBatchBytes =
          Math.min(frame.maxBatchBytes, DraftBatches.limitFor(storage.evictor().limitBytes()));
    }
    long before = storage.log().appendedSequence();
    long sequence;
    try {
      sequence = runner.commit(txn -> frame.content.write(txn, frame.maxBatchBytes));
    } catch (ColdMissException miss) {
      load(frame, miss.keys());
      return;
    } catch (NoRoomException need) {
      reportLoad(frame);
      runner.awaitRoom(
          need,
          !frame.kept.isEmpty(),
          failure -> thread.after(FIRST_RETRY_NS, () -> loaded(frame, failure)));
      return;
    } catch (SlotTakenException _) {
      retryLater(frame, Cause.SCRIPT);
      return;
    } catch (RuntimeException e) {
      forget(frame);
      frame.content.failed(e);
      return;
    }
    frame.content.committed();
    if (frame.content.continuesDraft()) {
      beforeLastBatch = before;
    } else if (frame.content.appliesDraft()) {
      draftApplied.run();
    }
    forget(frame);
    long end = sequence == 0 ? storage.appendEmptyFrame(epoch) : sequence;
    writeSoon();
    frame.appended.accept(end);
  }

  /// A standby before peer version 3 could not apply the frame (ADR 0028).
  private @Nullable Cause obstacle(Pending frame) {
    if (!isOpen || runner.isHeld()) {
      return Cause.HOLD;
    }
    if (storage.keyspace().hasOlderPeers()) {
      return Cause.OLD_PEERS;
    }
    return storage.log().hasRoom(frame.content.bytes()) ? null : Cause.WAL_SPACE;
  }

  private void report(Pending frame, Cause cause) {
    delayed.add(frame);
    stalls.waiting(frame, cause);
  }

  private void reportLoad(Pending frame) {
    if (frame.waitsForTier) {
      stalls.ended(frame);
      return;
    }
    Cause failure =
        frame.maxBatchBytes == DraftBatches.UNLIMITED ? Cause.OLD_PEERS : Cause.FAILED_LOAD;
    report(frame, frame.hasFailedToLoad ? failure : Cause.LOAD);
  }

  private void forget(Pending frame) {
    if (delayed.remove(frame)) {
      releaseKept(frame);
      stalls.ended(frame);
    }
  }

  private void retryLater(Pending frame, Cause cause) {
    report(frame, cause);
    if (waiting.isEmpty()) {
      thread.after(retryNs, this::retryAll);
    }
    waiting.add(frame);
  }

  private void retryAll() {
    List<Pending> due = List.copyOf(waiting);
    waiting.clear();
    retryNs = Math.min(2 * retryNs, LONGEST_RETRY_NS);
    due.forEach(this::attempt);
    if (waiting.isEmpty()) {
      retryNs = FIRST_RETRY_NS;
    }
  }

  private void load(Pending frame, List<ColdKey> keys) {
    for (ColdKey key : keys) {
      if (frame.kept.add(key)) {
        residence.keep(key);
      }
    }
    reportLoad(frame);
    runner.load(keys, failure -> thread.execute(() -> loaded(frame, failure)));
  }

  private void loaded(Pending frame, @Nullable IOException failure) {
    if (failure == null || isStopped) {
      attempt(frame);
      return;
    }
    releaseKept(frame);
    if (failure instanceof TierException remote) {
      awaitTier(frame, remote);
      return;
    }
    frame.waitsForTier = false;
    if (frame.maxBatchBytes != DraftBatches.UNLIMITED && frame.maxBatchBytes > 0) {
      frame.maxBatchBytes /= SHRINK_FACTOR;
      attempt(frame);
      return;
    }
    frame.hasFailedToLoad = true;
    reportLoad(frame);
    LOG.error(
        "cannot load the keys of a transaction across shards; they stay reserved, and the load is"
            + " repeated every second shard={} reason={}",
        shard,
        failure.getMessage());
    thread.after(FAILED_LOAD_RETRY_NS, () -> attempt(frame));
  }

  /// That is no stall of the node, which would take it out of service for all other keys.
  private void awaitTier(Pending frame, TierException failure) {
    if (frame.content.mayFail(failure.isCorrupt())) {
      forget(frame);
      frame.content.failed(new UncheckedIOException(failure.getMessage(), failure));
      return;
    }
    if (!frame.waitsForTier) {
      LOG.error(
          "a committed change needs a remote value; its keys stay reserved until that can be read. See kv tier status shard={} reason={}",
          shard,
          failure.getMessage());
    }
    frame.waitsForTier = true;
    reportLoad(frame);
    thread.after(FAILED_LOAD_RETRY_NS, () -> attempt(frame));
  }

  private void releaseKept(Pending frame) {
    frame.kept.forEach(residence::release);
    frame.kept.clear();
  }

  /// Lets the keys of frames that will never be appended leave memory again; after [#stop].
  void close() {
    List.copyOf(delayed).forEach(this::forget);
  }

  /// One write covers the frames of a whole turn of the event loop.
  private void writeSoon() {
    if (!isWriteScheduled) {
      isWriteScheduled = true;
      thread.execute(this::write);
    }
  }

  private void write() {
    isWriteScheduled = false;
    try {
      if (!isStopped) {
        storage.log().endBatch();
      }
    } catch (LogFailedException _) {
      stop(); // the log has reported it, and the process exits (I19)
    }
  }
}
