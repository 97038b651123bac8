package io.trivet.it.nemesis;

import io.trivet.it.history.Call;
import io.trivet.it.history.KeyGroup;
import io.trivet.it.history.Outcome;
import io.trivet.it.history.Verb;
import io.trivet.it.history.Workload;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/// Chooses the next request of each client, and changes keys before a checker would be asked too
/// much.
///
/// Each workload has two keys at a time, half of the clients on each: at most 8 of 16. A key is
/// left after so many requests, after one of unknown outcome, and after each fault; at most those
/// that are under way then can still become unknown.
///
/// Threads: any, by its lock.
final class KeyWindows {
  private static final int LANES = 2;
  private static final int MOST_OPERATIONS = 280;
  private static final int LONGEST_LIST = 200;
  private static final int LONGEST_TTL_MS = 1500;
  private static final int SHORTEST_TTL_MS = 100;

  private static final Set<Workload> LISTS =
      Set.of(Workload.LIST, Workload.PAIR, Workload.ACCOUNTS, Workload.TXN);

  /// The relative frequencies of the workloads.
  private static final Map<Workload, Integer> SHARES =
      new EnumMap<>(
          Map.ofEntries(
              Map.entry(Workload.LIST, 24),
              Map.entry(Workload.PAIR, 7),
              Map.entry(Workload.REGISTER, 11),
              Map.entry(Workload.COUNTER, 10),
              Map.entry(Workload.DELETE, 8),
              Map.entry(Workload.FLUSH, 3),
              Map.entry(Workload.EXPIRY, 5),
              Map.entry(Workload.FIELD, 5),
              Map.entry(Workload.QUEUE, 15),
              Map.entry(Workload.ACCOUNTS, 9),
              Map.entry(Workload.SKETCH, 3),
              Map.entry(Workload.TXN, 20),
              Map.entry(Workload.MSET, 7),
              Map.entry(Workload.BANK, 8)));

  private static final int ALL_SHARES = SHARES.values().stream().mapToInt(Integer::intValue).sum();

  private final Set<Workload> workloads;
  private final boolean isTagged;
  private final GroupCalls groupCalls = new GroupCalls();
  private final Map<Workload, Window[]> windows = new EnumMap<>(Workload.class);
  private final Map<Workload, Long> numbers = new EnumMap<>(Workload.class);
  private final Map<String, Window> byKey = new LinkedHashMap<>();
  private boolean hasLibrary;
  private long values;

  /// @param workloads from which requests are chosen
  /// @param isTagged whether the keys of a [KeyGroup] share a hash tag
  KeyWindows(Set<Workload> workloads, boolean isTagged) {
    this.workloads = Set.copyOf(workloads);
    this.isTagged = isTagged;
    for (Workload workload : Workload.values()) {
      windows.put(workload, new Window[LANES]);
    }
  }

  /// The next request of a client.
  ///
  /// @param lane the client's number
  /// @param usesShardPorts if so, it gets no request that spans slots
  synchronized Call next(int lane, boolean usesShardPorts, Random random) {
    boolean isSingleKey = usesShardPorts && !isTagged;
    Workload workload;
    do {
      workload = workload(random);
    } while (!workloads.contains(workload) || (isSingleKey && workload == Workload.BANK));
    return window(workload, lane).next(random, isSingleKey);
  }

  /// Calls on groups that a client of a node port can send as one pipeline.
  synchronized List<Call> nextPipeline(int lane, int length, Random random) {
    return Stream.generate(() -> workload(random))
        .filter(Workload::usesGroups)
        .map(workload -> window(workload, lane).next(random, false))
        .filter(GroupRequests::canBePipelined)
        .limit(length)
        .toList();
  }

  private Window window(Workload workload, int lane) {
    Window[] lanes = windows.get(workload);
    int index = lane % LANES;
    Window window = lanes[index];
    if (window == null || window.isFull()) {
      window = new Window(workload, newKey(workload));
      byKey.put(window.key, window);
      lanes[index] = window;
    }
    return window;
  }

  private String newKey(Workload workload) {
    long number = numbers.merge(workload, 1L, Long::sum);
    return workload.usesGroups()
        ? KeyGroup.of(workload, number, isTagged).name()
        : workload.key(number);
  }

  /// Tells what a request was answered.
  synchronized void acknowledged(Call call, String reply) {
    if (call.verb() == Verb.OBSERVE) {
      byKey.get(call.key()).known.add(call.value());
    } else if (call.verb() == Verb.TAKE && reply.contains("=")) {
      byKey.get(call.key()).known.add(reply.substring(0, reply.indexOf('=')));
    }
  }

  /// Tells how a request ended that was not acknowledged.
  synchronized void ended(Call call, Outcome outcome) {
    if (outcome == Outcome.INFO || call.verb() == Verb.MORTAL) {
      Optional.ofNullable(byKey.get(call.key())).ifPresent(window -> window.isDone = true);
    }
  }

  /// Leaves all keys.
  synchronized void renew() {
    windows.replaceAll((_, _) -> new Window[LANES]);
  }

  /// Tells whether functions may be called.
  synchronized void hasLibrary(boolean isLoaded) {
    hasLibrary = isLoaded;
  }

  /// Reads of all lists, streams, sketches and groups that were ever written.
  synchronized List<Call> lastReads() {
    return byKey.values().stream().flatMap(Window::lastRead).toList();
  }

  private static Workload workload(Random random) {
    int dice = random.nextInt(ALL_SHARES);
    for (Map.Entry<Workload, Integer> share : SHARES.entrySet()) {
      dice -= share.getValue();
      if (dice < 0) {
        return share.getKey();
      }
    }
    throw new IllegalStateException("shares do not add up to " + ALL_SHARES);
  }

  /// One key in use.
  private final class Window {
    private final Workload workload;
    private final String key;
    private final int limit;
    private final long beginNs = System.nanoTime();
    private int operations;
    private int ttlMs;
    private boolean isDone;

    /// Ids that were delivered and are still to be acknowledged, or elements that a sketch has
    /// seen.
    private final List<String> known = new ArrayList<>();

    Window(Workload workload, String key) {
      this.workload = workload;
      this.key = key;
      this.limit = LISTS.contains(workload) ? LONGEST_LIST : MOST_OPERATIONS;
    }

    boolean isFull() {
      long ageMs = (System.nanoTime() - beginNs) / 1_000_000;
      boolean isOver = ttlMs > 0 && ageMs > 2L * LONGEST_TTL_MS;
      return isDone || isOver || operations >= limit;
    }

    Call next(Random random, boolean isSingleKey) {
      operations++;
      int dice = random.nextInt(10);
      return switch (workload) {
        case LIST -> dice == 0 ? Call.of(Verb.READ, key) : write(Verb.APPEND);
        case PAIR -> dice < 2 ? Call.of(Verb.READ_BOTH, key) : write(Verb.APPEND_BOTH);
        case REGISTER -> dice < 4 ? Call.of(Verb.GET, key) : write(Verb.SWAP);
        case COUNTER -> Call.of(dice < 2 ? Verb.GET : Verb.INCR, key);
        case DELETE -> dice < 5 ? write(Verb.SWAP) : Call.of(dice < 8 ? Verb.DEL : Verb.GET, key);
        case FLUSH -> dice < 6 ? write(Verb.SWAP) : Call.of(dice < 8 ? Verb.GET : Verb.FLUSH, key);
        case EXPIRY, FIELD -> ttlMs > 0 ? Call.of(Verb.GET, key) : mortal(random);
        case QUEUE -> dice == 0 ? Call.of(Verb.READ_QUEUE, key) : ofQueue(dice);
        case ACCOUNTS -> dice < 2 ? Call.of(Verb.READ_ACCOUNTS, key) : transfer(dice);
        case SKETCH -> dice == 0 && !known.isEmpty() ? observeAgain() : write(Verb.OBSERVE);
        case TXN -> groupCalls.txn(key, random, isSingleKey);
        case MSET -> groupCalls.mset(key, random, isSingleKey);
        case BANK -> GroupCalls.bank(key, random);
      };
    }

    Stream<Call> lastRead() {
      return switch (workload) {
        case LIST -> Stream.of(Call.of(Verb.READ, key));
        case PAIR -> Stream.of(Call.of(Verb.READ_BOTH, key));
        case QUEUE -> Stream.of(Call.of(Verb.READ_QUEUE, key));
        case ACCOUNTS -> Stream.of(Call.of(Verb.READ_ACCOUNTS, key));
        case SKETCH -> known.isEmpty() ? Stream.of() : Stream.of(observeAgain());
        case TXN -> Stream.of(GroupCalls.readLists(key));
        case MSET, BANK -> Stream.of(Call.of(Verb.MGET, key));
        case REGISTER, COUNTER, DELETE, FLUSH, EXPIRY, FIELD -> Stream.of();
      };
    }

    private Call ofQueue(int dice) {
      if (dice < 3 && !known.isEmpty()) {
        return new Call(Verb.SETTLE, key, known.removeFirst());
      }
      return dice < 6 ? Call.of(Verb.TAKE, key) : write(Verb.ENQUEUE);
    }

    private Call transfer(int amount) {
      Verb verb = hasLibrary && amount % 2 == 0 ? Verb.TRANSFER_BY_FUNCTION : Verb.TRANSFER;
      return new Call(verb, key, "v" + ++values + ":" + amount);
    }

    private Call observeAgain() {
      return new Call(Verb.OBSERVE_AGAIN, key, String.join(",", known));
    }

    private Call write(Verb verb) {
      return new Call(verb, key, "v" + ++values);
    }

    private Call mortal(Random random) {
      ttlMs = random.nextInt(SHORTEST_TTL_MS, LONGEST_TTL_MS);
      return new Call(Verb.MORTAL, key, "v" + ++values + ":" + ttlMs);
    }
  }
}
