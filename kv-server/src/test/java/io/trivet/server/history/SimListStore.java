package io.trivet.server.history;

import io.trivet.server.history.RecordedTransaction.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Generates histories by running random transactions one at a time, with optional faults. A fault
/// may or may not make the history invalid.
final class SimListStore {
  private static final int KEYS_IN_USE = 3;
  private static final int TRANSACTIONS_PER_KEY = 16;
  private static final int MAX_ACCESSES = 4;
  private static final int MAX_LATENCY = 6;

  private final SplittableRandom random;
  private final double faultRate;
  private final Map<String, List<String>> lists = new HashMap<>();
  private int elements;

  /// @param faultRate the probability of a fault at each opportunity; with 0 the history is valid
  SimListStore(long seed, double faultRate) {
    this.random = new SplittableRandom(seed);
    this.faultRate = faultRate;
  }

  /// Returns the transactions in execution order. Transaction n executes at time n.
  List<RecordedTransaction> run(int transactions) {
    List<RecordedTransaction> history = new ArrayList<>();
    for (int time = 0; time < transactions; time++) {
      history.add(transaction(time));
    }
    return history;
  }

  private RecordedTransaction transaction(int time) {
    int dice = random.nextInt(10);
    Result result = dice == 0 ? Result.REFUSED : dice < 3 ? Result.UNKNOWN : Result.ACKNOWLEDGED;
    boolean commits = dice > 1;
    Map<String, List<String>> views = new HashMap<>();
    List<ListAccess> accesses = new ArrayList<>();
    for (int count = 1 + random.nextInt(MAX_ACCESSES); count > 0; count--) {
      String key = "k" + (time / TRANSACTIONS_PER_KEY + random.nextInt(KEYS_IN_USE));
      List<String> view = views.computeIfAbsent(key, this::snapshot);
      if (random.nextBoolean()) {
        accesses.add(new ListAccess.Read(key, isRareFault() ? corrupt(view) : List.copyOf(view)));
      } else {
        String element = Integer.toString(++elements);
        accesses.add(new ListAccess.Append(key, element));
        view.add(element);
        if (commits != isRareFault()) {
          store(key, element);
        }
      }
    }
    int reported = isFault() ? time + random.nextInt(-MAX_LATENCY, MAX_LATENCY + 1) : time;
    long invokedAt = reported - random.nextInt(MAX_LATENCY);
    long completedAt = reported + random.nextInt(MAX_LATENCY);
    return new RecordedTransaction("t" + time, invokedAt, completedAt, result, accesses);
  }

  /// A faulty snapshot is stale, or has the element that will be appended next.
  private List<String> snapshot(String key) {
    List<String> list = lists.getOrDefault(key, List.of());
    List<String> view =
        new ArrayList<>(isFault() ? list.subList(0, random.nextInt(list.size() + 1)) : list);
    if (isRareFault()) {
      view.add(Integer.toString(elements + 1 + random.nextInt(2)));
    }
    return view;
  }

  private void store(String key, String element) {
    List<String> list = lists.computeIfAbsent(key, _ -> new ArrayList<>());
    list.add(isFault() ? random.nextInt(list.size() + 1) : list.size(), element);
  }

  private List<String> corrupt(List<String> view) {
    List<String> reply = new ArrayList<>(view);
    if (!reply.isEmpty()) {
      int index = random.nextInt(reply.size());
      switch (random.nextInt(3)) {
        case 0 -> reply.remove(index);
        case 1 -> reply.add(reply.get(index));
        default -> Collections.swap(reply, index, 0);
      }
    }
    return reply;
  }

  private boolean isFault() {
    return random.nextDouble() < faultRate;
  }

  /// These faults are easy to find and would hide the cycles.
  private boolean isRareFault() {
    return random.nextDouble() < faultRate / 8;
  }
}
