package io.trivet.it.nemesis;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the clients see, for the thread that makes the faults: which member acknowledged the last
/// write, when each shard did, how many requests were acknowledged, and answers that nobody
/// understands.
///
/// Threads: any, by its lock.
final class Pulse {
  private static final int STRANGE_KEPT = 20;
  private static final String UNREADABLE = "ERR reading the key from disk failed";

  private final Target target;
  private final Map<String, Integer> refusals = new LinkedHashMap<>();
  private final List<String> strange = new ArrayList<>();
  private final Map<Integer, Long> lastWritesInvokedNs = new HashMap<>();
  private final Map<Integer, String> firstErrors = new HashMap<>();
  private boolean isCorrupt;
  private long acknowledged;
  private long ended;
  private int lastWriter = 1;

  Pulse(Target target) {
    this.target = target;
  }

  /// @param shard that has the key
  /// @param invokedNs when the request was sent, by System.nanoTime
  synchronized void acknowledged(int member, int shard, boolean isWrite, long invokedNs) {
    acknowledged++;
    ended++;
    if (isWrite) {
      lastWriter = member;
      lastWritesInvokedNs.merge(shard, invokedNs, Math::max);
      notifyAll();
    }
  }

  /// @param reason the first word of it is counted
  synchronized void notAcknowledged(String reason) {
    ended++;
    refusals.merge(reason.split("[ :]", 2)[0], 1, Integer::sum);
  }

  synchronized void strange(String text) {
    boolean isExpected = isCorrupt && text.contains(UNREADABLE);
    if (!isExpected && strange.size() < STRANGE_KEPT) {
      strange.add(text);
    }
  }

  /// Says whether a copy is corrupt: only then may a key be unreadable.
  synchronized void corrupt(boolean isCorruptNow) {
    isCorrupt = isCorruptNow;
  }

  /// A client of a member's own port got an error, or lost its connection.
  synchronized void errorOnNodePort(int member, String text) {
    firstErrors.putIfAbsent(member, text);
  }

  /// The first such error of each member since the last call.
  synchronized Map<Integer, String> takeNodePortErrors() {
    Map<Integer, String> errors = new HashMap<>(firstErrors);
    firstErrors.clear();
    return errors;
  }

  /// The shards that acknowledge, within this time, a write that was sent from now on.
  synchronized Set<Integer> servedShards(long withinMs) throws InterruptedException {
    long beginNs = System.nanoTime();
    awaitWrite(withinMs);
    return shards().filter(shard -> isWritten(shard, beginNs)).collect(Collectors.toSet());
  }

  /// Waits until every shard has acknowledged a write that was sent from now on.
  ///
  /// @return how long it took in milliseconds, or -1 if there was none in time
  synchronized long awaitWrite(long withinMs) throws InterruptedException {
    long beginNs = System.nanoTime();
    long endNs = beginNs + withinMs * 1_000_000;
    while (!shards().allMatch(shard -> isWritten(shard, beginNs))) {
      long leftMs = (endNs - System.nanoTime()) / 1_000_000;
      if (leftMs <= 0) {
        return -1;
      }
      wait(leftMs);
    }
    return (System.nanoTime() - beginNs) / 1_000_000;
  }

  /// Children first: one that becomes a shard in between is then not missed.
  private Stream<Integer> shards() {
    return Stream.concat(target.children().stream(), target.shards().stream());
  }

  private boolean isWritten(int shard, long sinceNs) {
    return lastWritesInvokedNs.getOrDefault(shard, Long.MIN_VALUE) >= sinceNs;
  }

  /// The member that acknowledged the last write.
  synchronized int primary() {
    return lastWriter;
  }

  synchronized Count count() {
    return new Count(acknowledged, ended);
  }

  synchronized List<String> strange() {
    return List.copyOf(strange);
  }

  /// How often requests were not acknowledged, by the first word of the reason.
  synchronized Map<String, Integer> refusals() {
    return Map.copyOf(refusals);
  }

  /// Requests until some moment.
  record Count(long acknowledged, long ended) {
    Count since(Count before) {
      return new Count(acknowledged - before.acknowledged, ended - before.ended);
    }
  }
}
