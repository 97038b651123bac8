package io.trivet.server.crossshard.protocol;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/// Holds answers until an empty frame that was appended after them is durable.
///
/// An answer that rests on the absence of a record needs this (T8, T11). A deposed primary also
/// lacks the records of later epochs, but it cannot make a new frame durable.
///
/// Threads: the shard's. Invariants: one frame is in flight at most, and equal answers merge, so
/// repeated questions do not pile up while the WAL is stuck.
final class Barrier<T> {
  private final ShardContext context;
  private final BiConsumer<List<T>, LogPosition> passed;
  private final Set<T> waiting = new LinkedHashSet<>();
  private boolean isInFlight;

  /// @param passed gets a batch of answers and the position of their frame
  Barrier(ShardContext context, BiConsumer<List<T>, LogPosition> passed) {
    this.context = context;
    this.passed = passed;
  }

  /// Holds an answer for the frame of a later [#flush].
  void add(T answer) {
    waiting.add(answer);
  }

  /// Whether no answer waits for a [#flush].
  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /// Appends a frame for the waiting answers, unless one is in flight.
  void flush() {
    if (isInFlight || waiting.isEmpty()) {
      return;
    }
    List<T> batch = List.copyOf(waiting);
    waiting.clear();
    isInFlight = true;
    context.append(
        TransactionFrame.deleting(List.of(), List.of()),
        position -> context.whenDurable(position, () -> pass(batch, position)));
  }

  private void pass(List<T> batch, LogPosition position) {
    isInFlight = false;
    passed.accept(batch, position);
  }
}
