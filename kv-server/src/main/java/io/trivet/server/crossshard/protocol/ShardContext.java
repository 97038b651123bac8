package io.trivet.server.crossshard.protocol;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.trivet.storage.Invariant;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The state machines' access to their [ShardEnvironment].
///
/// Every event passes through [#run], which handles one at a time. The environment may therefore
/// call back within a call, and a shard may send to itself, without reentering a state machine.
///
/// Threads: the shard's. Invariants: no event is handled after [#close].
final class ShardContext {

  /// A peer that says nothing about an attempt for so long is assumed to have lost it.
  static final long SILENCE_NS = MILLISECONDS.toNanos(1_000);

  /// Added while pauses are expected. A retry would repeat the work that has caused them.
  private static final long PAUSE_NS = MILLISECONDS.toNanos(5_000);

  /// After events have used the thread for so long, further rounds let it serve its other clients.
  private static final long SLICE_NS = MILLISECONDS.toNanos(2);

  final ShardEnvironment environment;

  /// Leads from this shard to itself.
  final Transport.Connection loopback =
      new Transport.Connection() {
        @Override
        public void reply(TransactionMessage message) {
          sendToSelf(message);
        }

        @Override
        public boolean isTransferring() {
          return false;
        }
      };

  private final BiConsumer<Transport.Connection, TransactionMessage> receiver;

  /// Bounded by the attempts in progress, each of which causes a few events at a time.
  private final ArrayDeque<Runnable> events = new ArrayDeque<>();

  private boolean isHandling;
  private long handlingSinceNs;
  private boolean isClosed;

  /// @param receiver handles the messages that this shard sends to itself
  ShardContext(
      ShardEnvironment environment, BiConsumer<Transport.Connection, TransactionMessage> receiver) {
    this.environment = environment;
    this.receiver = receiver;
  }

  int shard() {
    return environment.shard();
  }

  long nowNs() {
    return environment.scheduler().nowNs();
  }

  boolean isDue(long deadlineNs) {
    return nowNs() - deadlineNs >= 0;
  }

  /// Whether to give up on a peer that should have been heard by this time.
  boolean isSilent(long deadlineNs) {
    return isDue(deadlineNs + allowanceNs())
        && (!environment.transport().expectsPauses() || isDue(deadlineNs + PAUSE_NS));
  }

  /// See [Transport#allowanceMs].
  long allowanceNs() {
    return MILLISECONDS.toNanos(environment.transport().allowanceMs());
  }

  TransactionLimits limits() {
    return environment.limits().get();
  }

  /// Handles an event now, or after those that are being handled.
  void run(Runnable event) {
    if (isClosed) {
      return;
    }
    events.add(event);
    if (isHandling) {
      return;
    }
    isHandling = true;
    handlingSinceNs = nowNs();
    try {
      for (Runnable next = events.poll(); next != null; next = events.poll()) {
        next.run();
      }
    } finally {
      isHandling = false;
    }
  }

  /// Like [#run], but after the thread's next I/O if the current events have taken long.
  void runOrYield(Runnable event) {
    if (isHandling && isDue(handlingSinceNs + SLICE_NS)) {
      runAfter(0, event); // a plain task would run before the next I/O
    } else {
      run(event);
    }
  }

  /// Handles an event in a later task; from any thread.
  void post(Runnable event) {
    try {
      environment.scheduler().execute(() -> run(event));
    } catch (RejectedExecutionException _) {
      // The node is stopping, and its requests have ended.
    }
  }

  void runAfter(long delayNs, Runnable event) {
    environment.scheduler().after(delayNs, () -> run(event));
  }

  void send(int shard, TransactionMessage message) {
    if (shard == shard()) {
      sendToSelf(message);
    } else {
      environment.transport().send(shard, message);
    }
  }

  private void sendToSelf(TransactionMessage message) {
    run(() -> receiver.accept(loopback, message));
  }

  /// See [ShardLog#append].
  void append(TransactionFrame frame, Consumer<LogPosition> appended) {
    environment
        .log()
        .append(
            frame,
            end -> run(() -> appended.accept(new LogPosition(shard(), environment.epoch(), end))));
  }

  /// See [ShardLog#whenDurable].
  void whenDurable(LogPosition position, Runnable event) {
    environment.log().whenDurable(position.sequence(), () -> run(event));
  }

  /// See [ShardLog#whenConfirmed].
  void whenConfirmed(long sequence, Runnable event) {
    environment.log().whenConfirmed(sequence, () -> run(event));
  }

  boolean isClosed() {
    return isClosed;
  }

  void close() {
    Invariant.check(!isHandling, "not closed from a callback", shard(), environment.epoch());
    isClosed = true;
  }
}
