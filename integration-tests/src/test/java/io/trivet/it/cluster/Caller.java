package io.trivet.it.cluster;

import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// A thread of an application: it makes one call after the other, and notes how they went.
///
/// Threads: one of its own, and the test's.
final class Caller {
  /// Leaves a small machine to the nodes, with a hundred callers.
  private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

  private final AtomicInteger answersInRow = new AtomicInteger();
  private final AtomicLong lastAnswerNs = new AtomicLong(System.nanoTime());
  private final AtomicLong longestGapNs = new AtomicLong();
  private final Queue<String> errors = new ConcurrentLinkedQueue<>();
  private final Thread thread;
  private volatile boolean isOver;

  /// @param call throws if it fails
  Caller(String name, Runnable call) {
    this.thread = Thread.ofPlatform().daemon().name(name).unstarted(() -> repeat(call));
  }

  /// Begins to call.
  void start() {
    thread.start();
  }

  /// Counts gaps and errors from now on.
  void countAnew() {
    lastAnswerNs.set(System.nanoTime());
    longestGapNs.set(0);
    errors.clear();
  }

  /// Counts answers from now on.
  void beginRow() {
    answersInRow.set(0);
  }

  /// Calls that succeeded since the last that failed, or since [#beginRow].
  int answersInRow() {
    return answersInRow.get();
  }

  /// The longest time between two calls that succeeded.
  long longestGapMs() {
    return TimeUnit.NANOSECONDS.toMillis(longestGapNs.get());
  }

  /// One text for each call that failed.
  List<String> errors() {
    return List.copyOf(errors);
  }

  /// Makes no further call.
  void stop() {
    isOver = true;
  }

  /// Whether the last call has returned.
  boolean hasEnded() {
    return !thread.isAlive();
  }

  @Override
  public String toString() {
    return thread.getName() + " " + errors.stream().distinct().limit(5).toList();
  }

  private void repeat(Runnable call) {
    while (!isOver) {
      try {
        call.run();
        long nowNs = System.nanoTime();
        longestGapNs.accumulateAndGet(nowNs - lastAnswerNs.getAndSet(nowNs), Math::max);
        answersInRow.incrementAndGet();
      } catch (RuntimeException e) {
        answersInRow.set(0);
        errors.add(Objects.requireNonNullElse(e.getMessage(), e.toString()));
      }
      LockSupport.parkNanos(PAUSE_NS);
    }
  }
}
