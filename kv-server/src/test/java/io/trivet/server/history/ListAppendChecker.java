package io.trivet.server.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Decides whether a history of list-append transactions is strictly serializable, by the method of
/// Elle (Kingsbury and Alvaro, VLDB 2020).
///
/// Elements are unique and lists only grow, so the longest read of a key reveals the order of its
/// writes. That order gives the dependencies between transactions, and no search for a serial order
/// is needed: one exists exactly if every key is consistent ([KeyHistory]) and the dependencies,
/// together with the real-time order, have no cycle ([CycleSearch]). Apart from one sort, the time
/// is linear in the size of the history.
///
/// An append that no read follows cannot be checked, so end a history with a read of every key.
public final class ListAppendChecker {
  private ListAppendChecker() {}

  /// Returns the violations, which are empty if and only if the history is strictly serializable.
  /// To omit mere consequences, it reports one per key and one per group of connected cycles.
  ///
  /// @param history in any order
  /// @throws IllegalArgumentException if an element is appended to the same key twice
  public static List<Violation> check(List<RecordedTransaction> history) {
    List<TransactionNode> nodes = new ArrayList<>();
    history.forEach(recorded -> nodes.add(new TransactionNode(nodes.size(), recorded)));
    Collection<KeyHistory> keys = byKey(nodes);
    keys.forEach(KeyHistory::observeWriters);

    List<Violation> violations = new ArrayList<>();
    DependencyGraph graph = new DependencyGraph(nodes.size());
    for (KeyHistory key : keys) {
      key.violation().ifPresentOrElse(violations::add, () -> key.addDependencies(graph));
    }
    addRealTimeOrder(nodes, graph);
    violations.addAll(new CycleSearch(graph, nodes).violations());
    return violations;
  }

  private static Collection<KeyHistory> byKey(List<TransactionNode> nodes) {
    Map<String, KeyHistory> keys = new LinkedHashMap<>();
    for (TransactionNode node : nodes) {
      for (ListAccess access : node.recorded().accesses()) {
        keys.computeIfAbsent(access.key(), KeyHistory::new).add(node, access);
      }
    }
    return keys.values();
  }

  /// An edge for every ordered pair would be quadratic. Instead each acknowledgement is a junction
  /// in one chain, and a transaction follows the last junction before its invocation.
  private static void addRealTimeOrder(List<TransactionNode> nodes, DependencyGraph graph) {
    List<TransactionNode> acknowledged =
        nodes.stream()
            .filter(TransactionNode::isAcknowledged)
            .sorted(Comparator.comparingLong(node -> node.recorded().completedAt()))
            .toList();
    long[] times = acknowledged.stream().mapToLong(node -> node.recorded().completedAt()).toArray();
    int[] junctions = new int[times.length];
    for (int i = 0; i < times.length; i++) {
      junctions[i] = graph.addJunction();
      graph.add(acknowledged.get(i).id(), junctions[i], Dependency.REAL_TIME, "");
      if (i > 0) {
        graph.extend(junctions[i - 1], junctions[i]);
      }
    }
    for (TransactionNode node : nodes) {
      int earlier = countBelow(times, node.recorded().invokedAt());
      if (node.isCommitted() && earlier > 0) {
        graph.extend(junctions[earlier - 1], node.id());
      }
    }
  }

  private static int countBelow(long[] sorted, long limit) {
    int from = 0;
    int to = sorted.length;
    while (from < to) {
      int middle = (from + to) >>> 1;
      if (sorted[middle] < limit) {
        from = middle + 1;
      } else {
        to = middle;
      }
    }
    return from;
  }
}
