package io.trivet.raft.model;

import java.util.ArrayList;
import java.util.List;

/// A small model whose states are immutable values, and whose steps are named by strings.
interface ValueModel<S> extends StateSpace<S, String> {

  /// Holds every state of one search, so memory limits a model to a few million.
  Interner<S> states();

  @Override
  default long fingerprint(S state) {
    return Long.rotateLeft(states().of(state).id() * 0x9E3779B97F4A7C15L, 32);
  }

  @Override
  default String describe(S reached, String step, int actor) {
    return step + " " + actor + "  " + reached;
  }

  /// A copy of the list with one element replaced.
  static <T> List<T> replaced(List<T> list, int index, T element) {
    List<T> next = new ArrayList<>(list);
    next.set(index, element);
    return List.copyOf(next);
  }

  /// A copy of the list with one more element.
  static <T> List<T> appended(List<T> list, T element) {
    List<T> next = new ArrayList<>(list);
    next.add(element);
    return List.copyOf(next);
  }
}
