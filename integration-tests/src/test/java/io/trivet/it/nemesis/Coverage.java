package io.trivet.it.nemesis;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The operations that have ended in a run, and the faults that fell into moves and splits.
///
/// Threads: any, by its lock.
final class Coverage {
  private final Map<String, Integer> finished = new TreeMap<>();
  private final Map<ChangeStep, Integer> hits = new EnumMap<>(ChangeStep.class);
  private int cancelled;

  /// The cluster has completed an operation of that name.
  synchronized void finished(String operation) {
    finished.merge(operation, 1, Integer::sum);
  }

  synchronized void cancelled() {
    cancelled++;
  }

  /// A fault fell into that step.
  synchronized void hit(ChangeStep step) {
    hits.merge(step, 1, Integer::sum);
  }

  /// How many faults fell into splits, or into moves.
  synchronized int faults(boolean isOfSplits) {
    return ChangeStep.of(isOfSplits).stream().mapToInt(step -> hits.getOrDefault(step, 0)).sum();
  }

  /// What a run needs in order to prove anything, and lacks so far.
  synchronized List<String> gaps() {
    List<String> gaps = new ArrayList<>();
    if (finished.isEmpty()) {
      gaps.add("no operation finished");
    }
    if (faults(false) == 0) {
      gaps.add("no fault fell during a move");
    }
    if (faults(true) == 0) {
      gaps.add("no fault fell during a split");
    }
    return gaps;
  }

  @Override
  public synchronized String toString() {
    return "%d operations finished (%s), %d cancelled; %d faults during moves, %d during splits (%s)"
        .formatted(
            finished.values().stream().mapToInt(Integer::intValue).sum(),
            finished.entrySet().stream()
                .map(each -> each.getValue() + " " + each.getKey())
                .collect(Collectors.joining(", ")),
            cancelled,
            faults(false),
            faults(true),
            hits.entrySet().stream()
                .map(each -> each.getValue() + " " + each.getKey().word())
                .collect(Collectors.joining(", ")));
  }
}
