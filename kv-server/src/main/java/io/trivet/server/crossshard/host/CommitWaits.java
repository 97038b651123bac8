package io.trivet.server.crossshard.host;

import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.commit.ReplyGate;
import io.trivet.server.thread.RootTask;
import io.trivet.storage.txn.KeyspaceTxn;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.LongConsumer;

/// Holds the protocol's actions of one epoch until their sequences are committed or durable.
///
/// A durable sequence passes the gate too, so that a primary without a lease acts on nothing (I22).
///
/// Threads: the shard's, except for [#durable] and [#stop]. Bounded by the attempts in progress.
final class CommitWaits {
  private final ReplyGate gate;
  private final AgentScheduler thread;
  private final LongConsumer requestDurable;
  private final PriorityQueue<Wait> unsynced =
      new PriorityQueue<>(Comparator.comparingLong(Wait::neededSequence));
  private long wantedSequence;
  private long durableSequence;
  private boolean isRequestScheduled;
  private volatile boolean isStopped;

  /// @param requestDurable has every in-sync copy fsync up to a sequence; [#durable] follows
  CommitWaits(ReplyGate gate, AgentScheduler thread, LongConsumer requestDurable) {
    this.gate = gate;
    this.thread = thread;
    this.requestDurable = requestDurable;
  }

  /// See [io.trivet.server.crossshard.protocol.ShardLog#whenConfirmed]. The gate would let sequence
  /// 0 pass without a lease.
  void whenConfirmed(long sequence, Runnable action) {
    pass(new Wait(Math.max(sequence, KeyspaceTxn.INITIAL_STATE), action));
  }

  /// See [io.trivet.server.crossshard.protocol.ShardLog#whenDurable].
  void whenDurable(long sequence, Runnable action) {
    Wait wait = new Wait(sequence, action);
    if (sequence <= durableSequence) {
      pass(wait);
      return;
    }
    unsynced.add(wait);
    wantedSequence = Math.max(wantedSequence, sequence);
    if (!isRequestScheduled) {
      isRequestScheduled = true;
      thread.execute(this::request); // once for all frames of this turn
    }
  }

  private void request() {
    isRequestScheduled = false;
    if (!isStopped) {
      requestDurable.accept(wantedSequence);
    }
  }

  /// Every in-sync copy has fsynced up to a sequence. Calls may come out of order.
  void durable(long sequence) {
    thread.execute(() -> {
      durableSequence = Math.max(durableSequence, sequence);
      while (!unsynced.isEmpty() && unsynced.element().sequence <= durableSequence) {
        pass(unsynced.remove());
      }
    });
  }

  /// Drops all actions. It must come before the gate opens for a standby's replies.
  void stop() {
    isStopped = true;
  }

  private void pass(Wait wait) {
    if (gate.isOpen(wait.sequence, wait.asked)) {
      wait.release();
    } else {
      gate.hold(wait);
    }
  }

  private final class Wait implements ReplyGate.Held {
    private final long sequence;
    private final long asked;
    private final Runnable action;

    Wait(long sequence, Runnable action) {
      this.sequence = sequence;
      this.asked = gate.ask(sequence);
      this.action = RootTask.of(action);
    }

    @Override
    public long neededSequence() {
      return sequence;
    }

    @Override
    public long asked() {
      return asked;
    }

    @Override
    public void release() {
      if (!isStopped) {
        action.run();
      }
    }
  }
}
