package io.trivet.storage.repository;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Gatherers;

/// Runs requests to a store in parallel. An archive gains an object every few seconds, so reading
/// or deleting it one object at a time is limited by round trips.
///
/// Threads: any. Each request has a virtual thread; what it throws goes to whoever awaits it.
final class Requests {

  /// The most that one caller has in flight.
  static final int PARALLEL = 16;

  private static final ExecutorService THREADS = Executors.newVirtualThreadPerTaskExecutor();

  /// A request without a result.
  @FunctionalInterface
  interface Action<T> {
    void run(T item) throws IOException;
  }

  private Requests() {}

  /// Splits items into batches for [#runAll].
  static <T> List<List<T>> batches(List<T> items) {
    return items.stream().gather(Gatherers.windowFixed(PARALLEL)).toList();
  }

  /// Runs an action on all items at once. None is in flight on return, even after a failure.
  static <T> void runAll(List<T> batch, Action<T> action) throws IOException {
    List<Future<T>> started = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (T item : batch) {
        started.add(
            threads.submit(() -> {
              action.run(item);
              return item;
            }));
      }
    }
    for (Future<T> request : started) {
      await(request);
    }
  }

  /// Runs an action to its end even if the caller is interrupted, and keeps the interrupt status.
  static <T> void runUninterruptibly(T item, Action<T> action) throws IOException {
    FutureTask<T> request =
        new FutureTask<>(() -> {
          action.run(item);
          return item;
        });
    CompletableFuture.runAsync(request, THREADS).join();
    await(request);
  }

  /// Starts a request.
  static <T> Future<T> start(Callable<T> request) {
    return THREADS.submit(request);
  }

  /// Waits for a request, and throws what it threw.
  static <T> T await(Future<T> request) throws IOException {
    try {
      return request.get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the backup repository");
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException failure -> throw failure;
        case RuntimeException bug -> throw bug;
        case Error error -> throw error;
        case null, default -> throw new IllegalStateException(e);
      }
    }
  }
}
