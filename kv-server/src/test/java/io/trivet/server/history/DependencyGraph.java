package io.trivet.server.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The dependencies between transactions.
///
/// The first nodes are the transactions. The others are junctions, through which m transactions
/// precede n others with m + n edges.
final class DependencyGraph {
  private final int transactions;
  private final List<@Nullable Edge> firstEdges = new ArrayList<>();

  /// An edge with the key that causes it, if any, chained to the next edge from the same node.
  static final class Edge {
    final int from;
    final int to;
    final Dependency dependency;
    final String key;
    final @Nullable Edge next;

    private Edge(int from, int to, Dependency dependency, String key, @Nullable Edge next) {
      this.from = from;
      this.to = to;
      this.dependency = dependency;
      this.key = key;
      this.next = next;
    }

    /// Whether a path of these dependencies may use it.
    boolean isIn(Set<Dependency> dependencies) {
      return dependency == Dependency.CONTINUED || dependencies.contains(dependency);
    }
  }

  DependencyGraph(int transactions) {
    this.transactions = transactions;
    firstEdges.addAll(Arrays.asList(new Edge[transactions]));
  }

  /// The number of nodes, including junctions.
  int size() {
    return firstEdges.size();
  }

  boolean isJunction(int node) {
    return node >= transactions;
  }

  /// Returns the new node.
  int addJunction() {
    firstEdges.add(null);
    return size() - 1;
  }

  /// Adds an edge, unless a transaction would depend on itself.
  void add(int from, int to, Dependency dependency, String key) {
    if (from != to) {
      firstEdges.set(from, new Edge(from, to, dependency, key, firstEdges.get(from)));
    }
  }

  /// Makes everything that precedes a junction precede a node.
  void extend(int junction, int to) {
    add(junction, to, Dependency.CONTINUED, "");
  }

  /// The head of the chain of edges that leave a node.
  @Nullable Edge firstEdge(int node) {
    return firstEdges.get(node);
  }
}
