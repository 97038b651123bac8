package io.trivet.it.nemesis;

import io.trivet.it.history.Event;
import io.trivet.it.history.History;
import io.trivet.it.history.Operation;
import io.trivet.it.history.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// How long clients waited, after each fault, for the first acknowledged write that was sent after
/// it, to each shard: per kind of fault and victim, over all runs.
///
/// One row a kind is for the faults that came alone. Those that met a group which was not whole, or
/// another fault before that write, have a row of their own: two faults at once may stop a group
/// for as long as they last.
///
/// A fault that no acknowledged write followed before the end of the history counts with the time
/// until then. A timeline of the longest gap follows the table, because a clean run leaves no
/// history.
///
/// Threads: the test thread.
final class GapTable {
  private static final double MS = 1e6;
  private static final String AMONG_OTHERS = ", among others";

  private final Map<String, List<Long>> gapsNs = new TreeMap<>();
  private long longestNs;
  private String longestTimeline = "";

  /// Adds the gaps of one run.
  void add(History history, List<Scene.GapStart> starts, Target target) {
    List<Operation> writes =
        history.operations().stream()
            .filter(o -> o.outcome() == Outcome.OK && LoggedClient.provesWrite(o.call()))
            .toList();
    long endNs = history.events().isEmpty() ? 0 : history.events().getLast().atNs();
    for (int i = 0; i < starts.size(); i++) {
      Scene.GapStart start = starts.get(i);
      long firstNs =
          target.shards().stream()
              .mapToLong(shard ->
                  writes.stream()
                      .filter(o -> o.invokedNs() > start.atNs())
                      .filter(o -> target.shard(o.call().routingKey()) == shard)
                      .mapToLong(Operation::endedNs)
                      .min()
                      .orElse(endNs))
              .max()
              .orElse(endNs);
      boolean isAlone =
          start.isAlone() && (i + 1 == starts.size() || starts.get(i + 1).atNs() > firstNs);
      String name = isAlone ? start.name() : start.name() + AMONG_OTHERS;
      gapsNs.computeIfAbsent(name, _ -> new ArrayList<>()).add(firstNs - start.atNs());
      if (firstNs - start.atNs() > longestNs) {
        longestNs = firstNs - start.atNs();
        longestTimeline = timeline(history, start.atNs(), firstNs);
      }
    }
  }

  private static String timeline(History history, long fromNs, long toNs) {
    StringBuilder text =
        new StringBuilder("\nThe longest gap, with seed " + history.seed() + ":\n");
    for (Event event : history.events()) {
      if (event instanceof Event.Fault(long atNs, String fault) && atNs >= fromNs && atNs < toNs) {
        text.append("%7.0f ms %s\n".formatted((atNs - fromNs) / MS, fault));
      }
    }
    return text + "%7.0f ms end of the gap\n".formatted((toNs - fromNs) / MS);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("| fault | times | p50 ms | p99 ms | max ms |\n");
    text.append("|---|---|---|---|---|\n");
    gapsNs.forEach((name, gaps) -> {
      Collections.sort(gaps);
      text.append(
          "| %s | %d | %.0f | %.0f | %.0f |\n"
              .formatted(name, gaps.size(), at(gaps, 0.5), at(gaps, 0.99), gaps.getLast() / MS));
    });
    return text + longestTimeline;
  }

  private static double at(List<Long> sorted, double share) {
    int index = (int) Math.ceil(share * sorted.size()) - 1;
    return sorted.get(Math.max(0, index)) / MS;
  }
}
