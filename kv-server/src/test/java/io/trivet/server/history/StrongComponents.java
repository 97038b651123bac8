package io.trivet.server.history;

import io.trivet.server.history.DependencyGraph.Edge;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The strongly connected components of a graph, restricted to some dependencies.
///
/// This is Tarjan's algorithm with an explicit stack, because a path can be as long as the history.
final class StrongComponents {
  private final DependencyGraph graph;
  private final Set<Dependency> dependencies;

  /// Visit numbers begin at 1. A component is named by its root's number; 0 means none yet.
  private final int[] numbers;

  private final int[] lowLinks;
  private final int[] components;
  private final @Nullable Edge[] nextEdges;
  private final int[] path;
  private final int[] unassigned;
  private int visited;
  private int depth;
  private int unassignedCount;
  private boolean hasCycle;

  StrongComponents(DependencyGraph graph, Set<Dependency> dependencies) {
    this.graph = graph;
    this.dependencies = dependencies;
    int size = graph.size();
    numbers = new int[size];
    lowLinks = new int[size];
    components = new int[size];
    nextEdges = new Edge[size];
    path = new int[size];
    unassigned = new int[size];
    for (int node = 0; node < size; node++) {
      if (numbers[node] == 0) {
        search(node);
      }
    }
  }

  boolean hasCycle() {
    return hasCycle;
  }

  /// The number of a node's component.
  int of(int node) {
    return components[node];
  }

  /// Whether both ends of an edge are in one component.
  boolean contains(Edge edge) {
    return components[edge.from] == components[edge.to];
  }

  private void search(int root) {
    enter(root);
    while (depth > 0) {
      int node = path[depth - 1];
      Edge edge = nextEdges[node];
      if (edge == null) {
        leave(node);
      } else {
        nextEdges[node] = edge.next;
        if (edge.isIn(dependencies)) {
          follow(edge);
        }
      }
    }
  }

  private void follow(Edge edge) {
    if (numbers[edge.to] == 0) {
      enter(edge.to);
    } else if (components[edge.to] == 0) {
      hasCycle = true;
      lowLinks[edge.from] = Math.min(lowLinks[edge.from], numbers[edge.to]);
    }
  }

  private void enter(int node) {
    numbers[node] = ++visited;
    lowLinks[node] = visited;
    nextEdges[node] = graph.firstEdge(node);
    path[depth++] = node;
    unassigned[unassignedCount++] = node;
  }

  private void leave(int node) {
    depth--;
    if (lowLinks[node] == numbers[node]) {
      while (components[node] == 0) {
        components[unassigned[--unassignedCount]] = numbers[node];
      }
    } else {
      int parent = path[depth - 1];
      lowLinks[parent] = Math.min(lowLinks[parent], lowLinks[node]);
    }
  }
}
