package io.trivet.raft.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Remembers the results of a pure rule, which a search asks the same question in many states.
final class Memo<V> {
  private final Map<List<Object>, V> results = new HashMap<>();

  /// @param arguments everything that the result depends on
  V get(Supplier<V> rule, Object... arguments) {
    return results.computeIfAbsent(List.of(arguments), _ -> rule.get());
  }
}
