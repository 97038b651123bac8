package io.trivet.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.view.ClientFacts;
import io.trivet.server.view.ClientKind;
import io.trivet.server.view.ClientLoad;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Sums over the clients of one registry. Each session reports its own changes, so that INFO and
/// the metrics visit no connection.
///
/// Threads: any. Invariants: a session that is gone contributes nothing.
final class ClientTotals {

  private record Key(int database, Bytes key) {}

  /// What one session contributes besides its buffers.
  private record State(
      boolean isWaiting, boolean isSubscriber, int watchedKeys, @Nullable BlockedCall call) {
    static final State NONE = new State(false, false, 0, null);
  }

  private final LongAdder bufferBytes = new LongAdder();
  private final RecentPeak inputPeak = new RecentPeak();
  private final RecentPeak outputPeak = new RecentPeak();
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicInteger waitingClients = new AtomicInteger();
  private final AtomicInteger subscribers = new AtomicInteger();
  private final AtomicInteger watchers = new AtomicInteger();
  private final AtomicLong watchedKeys = new AtomicLong();
  private final AtomicInteger timedWaits = new AtomicInteger();

  /// How many calls wait for each key: all of them, and those of stream consumers.
  private final Map<Key, Integer> awaitedKeys = new ConcurrentHashMap<>();

  private final Map<Key, Integer> consumedKeys = new ConcurrentHashMap<>();

  /// The part of a client that has connected.
  Part newPart() {
    return new Part();
  }

  /// Memory of all buffers, as of the last turn of each client.
  long bufferBytes() {
    return Math.max(0, bufferBytes.sum()); // the sum is not of one moment
  }

  /// Clients that are blocked or held back.
  int waiting() {
    return waiting.get();
  }

  /// The same without the connections of other nodes.
  int waitingClients() {
    return waitingClients.get();
  }

  /// Notes the buffers of a client for the recent peaks.
  void notePeaks(ClientFacts.Memory memory) {
    inputPeak.note(memory.inputBufferBytes());
    outputPeak.note(memory.outputBytes());
  }

  /// Ends a second of the recent peaks.
  void samplePeaks() {
    inputPeak.sample();
    outputPeak.sample();
  }

  /// The load of the clients of several registries together.
  static ClientLoad load(List<ClientTotals> all) {
    return new ClientLoad(
        all.stream().mapToLong(each -> each.inputPeak.largest()).max().orElse(0),
        all.stream().mapToLong(each -> each.outputPeak.largest()).max().orElse(0),
        all.stream().mapToLong(each -> each.subscribers.get()).sum(),
        all.stream().mapToLong(each -> each.watchers.get()).sum(),
        all.stream().mapToLong(each -> each.watchedKeys.get()).sum(),
        all.stream().mapToLong(each -> each.timedWaits.get()).sum(),
        distinct(all.stream().map(each -> each.awaitedKeys.keySet()).toList()),
        distinct(all.stream().map(each -> each.consumedKeys.keySet()).toList()));
  }

  /// Only the first set can overlap with others, because two shards have no key in common. The
  /// smaller set of each pair is visited, which is empty unless clients block on both kinds of
  /// ports.
  private static long distinct(List<Set<Key>> sets) {
    Set<Key> first = sets.getFirst();
    long count = first.size();
    for (Set<Key> other : sets.subList(1, sets.size())) {
      count +=
          other.size()
              - (first.size() < other.size() ? common(first, other) : common(other, first));
    }
    return count;
  }

  private static long common(Set<Key> small, Set<Key> large) {
    return small.isEmpty() ? 0 : small.stream().filter(large::contains).count();
  }

  private void change(State before, State after) {
    waiting.addAndGet(difference(before.isWaiting, after.isWaiting));
    subscribers.addAndGet(difference(before.isSubscriber, after.isSubscriber));
    watchers.addAndGet(difference(before.watchedKeys > 0, after.watchedKeys > 0));
    watchedKeys.addAndGet((long) after.watchedKeys - before.watchedKeys);
    if (!Objects.equals(before.call, after.call)) {
      count(after.call, 1);
      count(before.call, -1);
    }
  }

  private static int difference(boolean before, boolean after) {
    return (after ? 1 : 0) - (before ? 1 : 0);
  }

  private void count(@Nullable BlockedCall call, int sign) {
    if (call == null) {
      return;
    }
    if (call.deadlineNs() != BlockedCall.NEVER) {
      timedWaits.addAndGet(sign);
    }
    for (Bytes name : call.keys()) {
      Key key = new Key(call.databaseIndex(), name);
      count(awaitedKeys, key, sign);
      if (isOfConsumer(call.call().spec())) {
        count(consumedKeys, key, sign);
      }
    }
  }

  private static void count(Map<Key, Integer> calls, Key key, int sign) {
    calls.merge(key, sign, (known, more) -> known + more == 0 ? null : known + more);
  }

  private static boolean isOfConsumer(CommandSpec spec) {
    return spec.group() == CommandGroup.STREAM && spec.has(CommandFlag.WRITE);
  }

  /// What one session contributes.
  final class Part {
    private long ownBytes; // confined to the session's loop

    @GuardedBy("this")
    private State counted = State.NONE;

    private Part() {}

    /// The session's buffers take this now; on its loop.
    void holds(ClientFacts.Memory memory) {
      notePeaks(memory);
      holds(memory.totalBytes());
    }

    /// The session's buffers take so many bytes now; on its loop.
    void holds(long bytes) {
      if (bytes != ownBytes) {
        bufferBytes.add(bytes - ownBytes);
        ownBytes = bytes;
      }
    }

    /// The session has begun or ceased to wait, subscribe or watch, or is gone.
    synchronized void update(Session session) {
      State now =
          session.isGone()
              ? State.NONE
              : new State(
                  session.isWaiting(),
                  session.kind() == ClientKind.PUBSUB,
                  session.transaction().watchedCount(),
                  session.blockedCall());
      change(counted, now);
      if (!session.isOtherNode()) {
        waitingClients.addAndGet(difference(counted.isWaiting, now.isWaiting));
      }
      counted = now;
    }
  }
}
