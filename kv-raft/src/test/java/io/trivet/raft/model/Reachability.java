package io.trivet.raft.model;

import io.trivet.raft.model.StateSpace.Goal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// Finds the states of a finished search from which a goal cannot be reached. States are known by
/// their numbers, from 1.
final class Reachability<S, T> {
  private final Goal<S, T> goal;
  private final BitSet reaches = new BitSet();

  /// The steps that the goal allows, as pairs of source and target, in the order of the search.
  private int[] edges = new int[1 << 12];

  private int length;

  Reachability(Goal<S, T> goal) {
    this.goal = goal;
  }

  String name() {
    return goal.name();
  }

  void addState(int number, S state) {
    reaches.set(number, goal.isReached().test(state));
  }

  void addStep(int from, T step, int to) {
    if (goal.steps().contains(step)) {
      if (length == edges.length) {
        edges = Arrays.copyOf(edges, length * 2);
      }
      edges[length++] = from;
      edges[length++] = to;
    }
  }

  /// The first state that cannot reach the goal, then the states through which the allowed steps
  /// lead from it to a dead end or a cycle. Empty if all states reach the goal.
  List<Integer> deadEnd(int states) {
    propagate();
    List<Integer> path = new ArrayList<>();
    int number = reaches.nextClearBit(1);
    while (number <= states && !path.contains(number)) {
      path.add(number);
      number = successor(number);
    }
    return path;
  }

  /// Most steps lead to a state that was found later, so few backward passes are needed.
  private void propagate() {
    boolean hasChanged = true;
    while (hasChanged) {
      hasChanged = false;
      for (int i = length - 2; i >= 0; i -= 2) {
        if (reaches.get(edges[i + 1]) && !reaches.get(edges[i])) {
          reaches.set(edges[i]);
          hasChanged = true;
        }
      }
    }
  }

  /// The state itself if no step leaves it.
  private int successor(int number) {
    for (int i = 0; i < length; i += 2) {
      if (edges[i] == number) {
        return edges[i + 1];
      }
    }
    return number;
  }
}
