package io.trivet.server.crossshard.host;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.crossshard.protocol.TransactionFrame;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.log.LogFailedException;
import io.trivet.storage.member.Storage;
import io.trivet.storage.txn.SlotTakenException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends the protocol's frames in one epoch. A frame that cannot be appended now is tried again
/// until the epoch ends, and never refused (T10).
///
/// Threads: the shard's, except for [#open] and [#stop]. Bounded by the attempts in progress, each
/// of which has one frame at a time.
final class FrameAppender {
  private static final Logger LOG = LoggerFactory.getLogger(FrameAppender.class);

  private static final long FIRST_RETRY_NS = MILLISECONDS.toNanos(1);
  private static final long LONGEST_RETRY_NS = MILLISECONDS.toNanos(16);
  private static final long FAILED_LOAD_RETRY_NS = MILLISECONDS.toNanos(1_000);

  private static final class Pending {
    final FrameContent content;
    final LongConsumer appended;

    /// The keys that were loaded for it, which stay in memory until it is appended.
    final Set<ColdKey> kept = new LinkedHashSet<>();

    Pending(TransactionFrame frame, LongConsumer appended) {
      this.content = new FrameContent(frame);
      this.appended = appended;
    }
  }

  private final int shard;
  private final int epoch;
  private final Storage storage;
  private final FrameRunner runner;
  private final AgentScheduler thread;
  private final Residence residence;
  private final List<Pending> waiting = new ArrayList<>();
  private final Set<Pending> pinning = new LinkedHashSet<>();
  private long retryNs = FIRST_RETRY_NS;
  private boolean isWriteScheduled;
  private volatile boolean isOpen;
  private volatile boolean isStopped;

  FrameAppender(int shard, int epoch, Storage storage, FrameRunner runner, AgentScheduler thread) {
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
    attempt(new Pending(frame, appended));
  }

  private void attempt(Pending frame) {
    if (isStopped) {
      return;
    }
    if (isHeld() || !storage.log().hasRoom(frame.content.bytes())) {
      retryLater(frame);
      return;
    }
    long sequence;
    try {
      sequence = runner.commit(frame.content::write);
    } catch (ColdMissException miss) {
      load(frame, miss.keys());
      return;
    } catch (NoRoomException need) {
      runner.awaitRoom(need, failure -> thread.after(FIRST_RETRY_NS, () -> loaded(frame, failure)));
      return;
    } catch (SlotTakenException _) {
      retryLater(frame);
      return;
    }
    releaseKept(frame);
    long end = sequence == 0 ? storage.appendEmptyFrame(epoch) : sequence;
    writeSoon();
    frame.appended.accept(end);
  }

  /// A standby before peer version 3 could not apply the frame (ADR 0028).
  private boolean isHeld() {
    return !isOpen || runner.isHeld() || storage.keyspace().hasOlderPeers();
  }

  private void retryLater(Pending frame) {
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
    pinning.add(frame);
    runner.load(keys, failure -> thread.execute(() -> loaded(frame, failure)));
  }

  private void loaded(Pending frame, @Nullable IOException failure) {
    if (failure == null || isStopped) {
      attempt(frame);
      return;
    }
    LOG.error(
        "cannot load the keys of a transaction across shards; they stay reserved, and the load is"
            + " repeated every second shard={} reason={}",
        shard,
        failure.getMessage());
    releaseKept(frame);
    thread.after(FAILED_LOAD_RETRY_NS, () -> attempt(frame));
  }

  private void releaseKept(Pending frame) {
    if (!frame.kept.isEmpty()) {
      frame.kept.forEach(residence::release);
      frame.kept.clear();
      pinning.remove(frame);
    }
  }

  /// Lets the keys of frames that will never be appended leave memory again; after [#stop].
  void close() {
    List.copyOf(pinning).forEach(this::releaseKept);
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
