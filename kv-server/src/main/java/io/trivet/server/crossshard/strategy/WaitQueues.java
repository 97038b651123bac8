package io.trivet.server.crossshard.strategy;

import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.crossshard.protocol.ShardTransactions;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The blocking commands of one home, by key and in the order of their arrival. It decides which of
/// them attempts next.
///
/// A logical clock orders changes and attempts: a command is due if one of its keys was reported as
/// changed after its last attempt began. Commands of one *group* compete for the same data. Only
/// the oldest of them is woken, and the next follows if that one leaves. If it finds nothing, the
/// others would not either, and sleep on.
///
/// A command joins before its first attempt, so no report falls between an attempt and the sleep.
///
/// Threads: the shard's. Bounded by the clients, each of which waits for one command.
final class WaitQueues {

  /// The scheduler cannot cancel a timer, so none is set further ahead.
  private static final long LONGEST_TIMER_NS = TimeUnit.SECONDS.toNanos(1);

  private record Key(int database, Bytes key) {}

  private static final class Queue {
    /// Each waiter, with the time up to which the key is known to have nothing for it.
    final Map<Waiter, Long> emptyAt = new LinkedHashMap<>();

    long changedAt;
  }

  private static final class Waiter {
    final BlockingCommand command;
    final List<Key> keys;
    final @Nullable Object group;
    final long arrivedAt;
    long attemptedAt;

    /// Counted from [WaitQueues#originNs]; constant while the waiter is among the alarms.
    long alarmNs;

    Waiter(BlockingCommand command, List<Key> keys, @Nullable Object group, long now) {
      this.command = command;
      this.keys = keys;
      this.group = group;
      this.arrivedAt = now;
      this.attemptedAt = now;
    }
  }

  private final ShardTransactions transactions;
  private final AgentScheduler scheduler;
  private final long originNs;
  private final Map<Key, Queue> queues = new HashMap<>();
  private final Map<BlockingCommand, Waiter> waiters = new LinkedHashMap<>();
  private final TreeSet<Waiter> alarms =
      new TreeSet<>(
          Comparator.<Waiter>comparingLong(waiter -> waiter.alarmNs)
              .thenComparingLong(waiter -> waiter.arrivedAt));
  private long clock;

  /// When the earliest timer that is set runs, counted from [#originNs].
  private long timerNs = Long.MAX_VALUE;

  private boolean isClosed;

  WaitQueues(ShardTransactions transactions, AgentScheduler scheduler) {
    this.transactions = transactions;
    this.scheduler = scheduler;
    this.originNs = scheduler.nowNs();
  }

  long nowNs() {
    return scheduler.nowNs() - originNs;
  }

  /// A command is about to make its first attempt.
  ///
  /// @param group null if it competes with no other command
  void add(BlockingCommand command, List<UsedKey> awaited, @Nullable Object group) {
    List<Key> keys =
        awaited.stream().map(key -> new Key(key.database(), key.key())).distinct().toList();
    Waiter waiter = new Waiter(command, keys, group, ++clock);
    waiters.put(command, waiter);
    keys.forEach(key -> queues.computeIfAbsent(key, _ -> new Queue()).emptyAt.put(waiter, 0L));
  }

  /// A command that has slept is about to make another attempt.
  void attempting(BlockingCommand command) {
    Waiter waiter = Objects.requireNonNull(waiters.get(command));
    alarms.remove(waiter);
    waiter.attemptedAt = ++clock;
  }

  /// A command's attempt has found nothing, and it sleeps.
  ///
  /// @param delayNs after which it is woken in any case; `Long.MAX_VALUE` for never
  void foundNothing(BlockingCommand command, long delayNs) {
    Waiter waiter = Objects.requireNonNull(waiters.get(command));
    if (delayNs != Long.MAX_VALUE) {
      waiter.alarmNs = nowNs() + delayNs;
      alarms.add(waiter);
      setTimer();
    }
    for (Key key : waiter.keys) {
      queue(key)
          .emptyAt
          .replaceAll(
              (other, at) -> competes(waiter, other) ? Math.max(at, waiter.attemptedAt) : at);
    }
    waiter.keys.forEach(this::serve);
  }

  private static boolean competes(Waiter one, Waiter other) {
    return one.equals(other) || (one.group != null && one.group.equals(other.group));
  }

  private Queue queue(Key key) {
    return Objects.requireNonNull(queues.get(key));
  }

  void remove(BlockingCommand command) {
    Waiter waiter = Objects.requireNonNull(waiters.remove(command));
    alarms.remove(waiter);
    for (Key key : waiter.keys) {
      Queue queue = queue(key);
      queue.emptyAt.remove(waiter);
      if (queue.emptyAt.isEmpty()) {
        queues.remove(key);
        transactions.cancelAwait(key.database(), key.key());
      }
    }
    waiter.keys.forEach(this::serve);
  }

  private void changed(Key key) {
    Queue queue = queues.get(key);
    if (queue != null) {
      queue.changedAt = ++clock;
      serve(key);
    }
  }

  /// Wakes the commands that are due. If others sleep on, it asks for the key's next change.
  private void serve(Key key) {
    Queue queue = queues.get(key);
    if (queue == null || isClosed) {
      return;
    }
    List<Waiter> due = new ArrayList<>();
    Set<Object> attemptingGroups = new HashSet<>();
    boolean awaitsChange = false;
    for (Map.Entry<Waiter, Long> entry : queue.emptyAt.entrySet()) {
      Waiter waiter = entry.getKey();
      if (waiter.command.isSleeping() && entry.getValue() >= queue.changedAt) {
        awaitsChange = true;
      } else if ((waiter.group == null || attemptingGroups.add(waiter.group))
          && waiter.command.isSleeping()) {
        due.add(waiter);
      }
    }
    if (awaitsChange) {
      transactions.awaitChange(key.database(), key.key(), () -> changed(key));
    }
    due.forEach(WaitQueues::wake);
  }

  /// An attempt may end within the call that starts it, and have woken this waiter already.
  private static void wake(Waiter waiter) {
    if (waiter.command.isSleeping()) {
      waiter.command.wake();
    }
  }

  private void setTimer() {
    if (alarms.isEmpty()) {
      return;
    }
    long nowNs = nowNs();
    long atNs = Math.min(alarms.first().alarmNs, nowNs + LONGEST_TIMER_NS);
    if (atNs < timerNs) {
      timerNs = atNs;
      scheduler.after(Math.max(0, atNs - nowNs), () -> ring(atNs));
    }
  }

  private void ring(long setForNs) {
    if (setForNs == timerNs) {
      timerNs = Long.MAX_VALUE;
    }
    while (!alarms.isEmpty() && alarms.first().alarmNs <= nowNs()) {
      wake(alarms.removeFirst());
    }
    setTimer();
  }

  void close() {
    isClosed = true;
    for (BlockingCommand command : List.copyOf(waiters.keySet())) {
      if (command.isSleeping()) {
        command.reroute();
      }
    }
  }
}
