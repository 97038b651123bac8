package io.trivet.storage.value;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// What takes changes of a stream back, put together.
final class Undo {
  /// Nothing was changed.
  static final Runnable NOTHING = () -> {};

  private Undo() {}

  /// Makes a change for each item; returns what takes them all back, the last first.
  static <T> Runnable each(List<T> items, Function<T, Runnable> change) {
    if (items.size() == 1) {
      return change.apply(items.getFirst());
    }
    List<Runnable> steps = new ArrayList<>(items.size());
    for (T item : items) {
      steps.add(change.apply(item));
    }
    return () -> steps.reversed().forEach(Runnable::run);
  }
}
