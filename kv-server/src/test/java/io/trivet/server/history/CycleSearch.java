package io.trivet.server.history;

import static io.trivet.server.history.Dependency.READ_WRITE;
import static io.trivet.server.history.Dependency.REAL_TIME;
import static io.trivet.server.history.Dependency.WRITE_READ;
import static io.trivet.server.history.Dependency.WRITE_WRITE;

import io.trivet.server.history.DependencyGraph.Edge;
import io.trivet.server.history.Violation.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Explains each strongly connected component of a [DependencyGraph] with one short cycle.
///
/// It looks for the most severe class first: for an edge that the class requires, it searches the
/// shortest path back. Trying every edge would be quadratic, so it tries a few per component. That
/// may yield a longer cycle, or a G2 where a G-single also exists, but never misses a component.
final class CycleSearch {
  private static final int ATTEMPTS_PER_COMPONENT = 16;

  /// A class of cycles: one edge of the first dependency, and a path back of the others.
  private record Shape(Dependency first, Set<Dependency> back) {}

  private static final List<Shape> SHAPES =
      List.of(
          new Shape(WRITE_WRITE, EnumSet.of(WRITE_WRITE)),
          new Shape(WRITE_READ, EnumSet.of(WRITE_WRITE, WRITE_READ)),
          new Shape(READ_WRITE, EnumSet.of(WRITE_WRITE, WRITE_READ)),
          new Shape(READ_WRITE, EnumSet.of(WRITE_WRITE, WRITE_READ, READ_WRITE)),
          new Shape(WRITE_WRITE, EnumSet.of(WRITE_WRITE, REAL_TIME)),
          new Shape(WRITE_READ, EnumSet.of(WRITE_WRITE, WRITE_READ, REAL_TIME)),
          new Shape(READ_WRITE, EnumSet.of(WRITE_WRITE, WRITE_READ, REAL_TIME)),
          new Shape(READ_WRITE, EnumSet.allOf(Dependency.class)));

  private final DependencyGraph graph;
  private final List<TransactionNode> transactions;
  private final StrongComponents components;

  /// By component. A cycle lists only the edges that leave transactions.
  private final Map<Integer, List<Edge>> cycles = new LinkedHashMap<>();

  CycleSearch(DependencyGraph graph, List<TransactionNode> transactions) {
    this.graph = graph;
    this.transactions = transactions;
    this.components = new StrongComponents(graph, EnumSet.allOf(Dependency.class));
  }

  List<Violation> violations() {
    if (components.hasCycle()) {
      SHAPES.forEach(shape -> cycles.putAll(search(shape)));
    }
    return cycles.values().stream()
        .map(cycle -> new Violation(classify(cycle), explain(cycle)))
        .toList();
  }

  /// The cycles of one shape in the components that have none yet.
  private Map<Integer, List<Edge>> search(Shape shape) {
    Set<Dependency> used = EnumSet.copyOf(shape.back);
    used.add(shape.first);
    StrongComponents within = new StrongComponents(graph, used);
    Map<Integer, Integer> attempts = new HashMap<>();
    Map<Integer, List<Edge>> found = new LinkedHashMap<>();
    for (int node = 0; node < transactions.size(); node++) {
      int component = components.of(node);
      for (Edge edge = graph.firstEdge(node); edge != null; edge = edge.next) {
        if (edge.dependency == shape.first
            && within.contains(edge)
            && !cycles.containsKey(component)
            && attempts.merge(component, 1, Integer::sum) <= ATTEMPTS_PER_COMPONENT) {
          List<Edge> cycle = shortestCycle(edge, shape.back, within);
          if (!cycle.isEmpty()) {
            found.merge(component, cycle, CycleSearch::shorter);
          }
        }
      }
    }
    found.replaceAll((_, cycle) -> shorten(cycle, shape, within));
    return found;
  }

  /// One wrong dependency can put many correct ones on cycles. The search may have begun at any of
  /// them, so it is repeated from the other edges of the cycle, which include the wrong one.
  private List<Edge> shorten(List<Edge> cycle, Shape shape, StrongComponents within) {
    return cycle.stream()
        .skip(1)
        .filter(edge -> edge.dependency == shape.first)
        .limit(ATTEMPTS_PER_COMPONENT)
        .map(edge -> shortestCycle(edge, shape.back, within))
        .reduce(cycle, CycleSearch::shorter);
  }

  private static List<Edge> shorter(List<Edge> first, List<Edge> second) {
    return second.size() < first.size() ? second : first;
  }

  /// A breadth-first search in which leaving a junction costs nothing. Empty if there is no cycle.
  private List<Edge> shortestCycle(Edge first, Set<Dependency> back, StrongComponents within) {
    Map<Integer, Edge> reachedBy = new HashMap<>();
    Deque<Edge> queue = new ArrayDeque<>(List.of(first));
    while (!queue.isEmpty()) {
      Edge arrival = queue.removeFirst();
      if (reachedBy.putIfAbsent(arrival.to, arrival) != null) {
        continue;
      }
      if (arrival.to == first.from) {
        return trace(first, reachedBy);
      }
      for (Edge edge = graph.firstEdge(arrival.to); edge != null; edge = edge.next) {
        if (edge.isIn(back) && within.contains(edge)) {
          if (graph.isJunction(edge.from)) {
            queue.addFirst(edge);
          } else {
            queue.addLast(edge);
          }
        }
      }
    }
    return List.of();
  }

  private List<Edge> trace(Edge first, Map<Integer, Edge> reachedBy) {
    List<Edge> backwards = new ArrayList<>();
    int node = first.from;
    do {
      Edge edge = reachedBy.get(node);
      node = edge.from;
      if (!graph.isJunction(node)) {
        backwards.add(edge);
      }
    } while (node != first.from);
    return backwards.reversed();
  }

  private static Type classify(List<Edge> cycle) {
    boolean isRealTime = count(cycle, REAL_TIME) > 0;
    long readWrites = count(cycle, READ_WRITE);
    if (readWrites > 1) {
      return isRealTime ? Type.G2_REALTIME : Type.G2;
    }
    if (readWrites == 1) {
      return isRealTime ? Type.G_SINGLE_REALTIME : Type.G_SINGLE;
    }
    if (count(cycle, WRITE_READ) > 0) {
      return isRealTime ? Type.G1C_REALTIME : Type.G1C;
    }
    return isRealTime ? Type.G0_REALTIME : Type.G0;
  }

  private static long count(List<Edge> cycle, Dependency dependency) {
    return cycle.stream().filter(edge -> edge.dependency == dependency).count();
  }

  /// For example `a -rw(x)-> b -rt-> a`.
  private String explain(List<Edge> cycle) {
    StringBuilder text = new StringBuilder();
    for (Edge edge : cycle) {
      text.append(transactions.get(edge.from)).append(" -").append(edge.dependency.label());
      text.append(edge.key.isEmpty() ? "" : "(" + edge.key + ")").append("-> ");
    }
    return text.append(transactions.get(cycle.getFirst().from)).toString();
  }
}
