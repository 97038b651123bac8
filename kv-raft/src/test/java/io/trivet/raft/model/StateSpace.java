package io.trivet.raft.model;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A model and its properties, as [Search] explores them.
///
/// @param <S> a state
/// @param <T> a kind of step
interface StateSpace<S, T> {

  S initial();

  void forEachNext(S state, Sink<S, T> out);

  /// Equal for equal states, and almost surely different for others; never 0.
  long fingerprint(S state);

  /// The invariant that the state violates; null if there is none.
  @Nullable String brokenIn(S state);

  /// One line of a counterexample.
  String describe(S reached, T step, int actor);

  /// What must stay reachable from every state.
  default List<Goal<S, T>> goals() {
    return List.of();
  }

  /// Receives the successors of a state, and owns them.
  @FunctionalInterface
  interface Sink<S, T> {
    void add(S next, T step, int actor);
  }

  /// A condition that every state must be able to reach.
  ///
  /// @param steps the only ones that may be used on the way
  record Goal<S, T>(String name, Predicate<S> isReached, Set<T> steps) {}
}
