package io.trivet.raft.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Breadth first through all states of a model, so that the first counter-example is a shortest
/// one. If all invariants hold, it checks that every state can reach the model's goals.
final class Search<S, T> {
  private final StateSpace<S, T> model;
  private final List<Reachability<S, T>> goals = new ArrayList<>();
  private final FingerprintSet seen = new FingerprintSet();

  /// By the number of a state: its fingerprint, and the number of the state it was reached from.
  private long[] fingerprints = new long[1 << 12];

  private int[] parents = new int[1 << 12];
  private final Set<T> steps = new HashSet<>();
  private int depth;
  private @Nullable Found found;

  Search(StateSpace<S, T> model) {
    this.model = model;
    model.goals().forEach(goal -> goals.add(new Reachability<>(goal)));
  }

  /// A state on the frontier, and its number.
  private record Numbered<S>(S state, int number) {}

  /// @param numbers of the state in which the property fails, and of any that illustrate it
  private record Found(List<Integer> numbers, String broken) {}

  /// What came out.
  ///
  /// @param states different ones
  /// @param depth steps to the last of them
  /// @param steps that were ever taken
  /// @param counterExample the steps to a broken invariant, and which; empty if none is
  record Result<T>(int states, int depth, Set<T> steps, List<String> counterExample) {}

  Result<T> run() {
    List<Numbered<S>> frontier = new ArrayList<>();
    meet(model.initial(), 0, frontier);
    while (!frontier.isEmpty() && found == null) {
      List<Numbered<S>> next = new ArrayList<>();
      for (Numbered<S> from : frontier) {
        expand(from, next);
        if (found != null) {
          break;
        }
      }
      frontier = next;
      depth++;
    }
    for (int i = 0; i < goals.size() && found == null; i++) {
      List<Integer> deadEnd = goals.get(i).deadEnd(seen.size());
      found = deadEnd.isEmpty() ? null : new Found(deadEnd, goals.get(i).name());
    }
    return new Result<>(seen.size(), depth, steps, found == null ? List.of() : trace(found));
  }

  private void expand(Numbered<S> from, List<Numbered<S>> frontier) {
    model.forEachNext(
        from.state,
        (state, step, _) -> {
          steps.add(step);
          int number = meet(state, from.number, frontier);
          for (Reachability<S, T> goal : goals) {
            goal.addStep(from.number, step, number);
          }
        });
  }

  /// Returns the number of the state, which may be known already.
  private int meet(S state, int parent, List<Numbered<S>> frontier) {
    long fingerprint = model.fingerprint(state);
    int known = seen.size();
    int number = seen.add(fingerprint);
    if (number <= known) {
      return number;
    }
    remember(number, fingerprint, parent);
    String broken = model.brokenIn(state);
    if (broken != null && found == null) {
      found = new Found(List.of(number), broken);
    }
    goals.forEach(goal -> goal.addState(number, state));
    frontier.add(new Numbered<>(state, number));
    return number;
  }

  private void remember(int number, long fingerprint, int parent) {
    if (number >= parents.length) {
      parents = Arrays.copyOf(parents, parents.length * 2);
      fingerprints = Arrays.copyOf(fingerprints, fingerprints.length * 2);
    }
    parents[number] = parent;
    fingerprints[number] = fingerprint;
  }

  /// Goes the way again, choosing at each state the step that leads to the next known fingerprint.
  private List<String> trace(Found end) {
    List<Integer> way = new ArrayList<>(end.numbers);
    for (int number = parents[way.getFirst()]; number != 0; number = parents[number]) {
      way.addFirst(number);
    }
    List<S> states = new ArrayList<>(List.of(model.initial()));
    List<String> lines = new ArrayList<>(List.of("start  " + states.getFirst()));
    for (int number : way.subList(1, way.size())) {
      int before = states.size();
      model.forEachNext(
          states.getLast(),
          (next, step, actor) -> {
            if (states.size() == before && model.fingerprint(next) == fingerprints[number]) {
              states.add(next);
              lines.add(model.describe(next, step, actor));
            }
          });
    }
    lines.add(end.broken);
    return lines;
  }
}
