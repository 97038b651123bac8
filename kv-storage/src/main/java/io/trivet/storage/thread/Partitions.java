package io.trivet.storage.thread;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Runs a task as a fixed number of partitions side by side, and waits for all (ADR 0084).
///
/// The caller works too, and takes each partition that no other thread has begun. So a busy machine
/// makes a task no slower than one thread would.
///
/// Threads: any. What the caller did before is visible to the partitions, and what they did is
/// visible to the caller afterwards.
public final class Partitions implements AutoCloseable {

  /// A single partition, on the caller's thread.
  public static final Partitions ONE = new Partitions(1, Runnable::run);

  private static final long IDLE_SECONDS = 10;

  private final int count;
  private final Executor executor;

  /// @param executor is offered all partitions but one; shut down by [#close] if it is a service
  public Partitions(int count, Executor executor) {
    this.count = count;
    this.executor = executor;
  }

  /// With threads that start on demand and end when they are idle. If they fall behind by a whole
  /// task, they are not told of the next.
  public static Partitions onThreads(int count, ThreadFactory threads) {
    if (count == 1) {
      return ONE;
    }
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            count - 1,
            count - 1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(count - 1),
            threads,
            new ThreadPoolExecutor.DiscardPolicy());
    pool.allowCoreThreadTimeOut(true);
    return new Partitions(count, pool);
  }

  /// How many partitions each task has.
  public int count() {
    return count;
  }

  /// Calls `task` once with each number below [#count]. Throws what one of them has thrown, but
  /// only when all have ended, and ignores interrupts: they may use memory that the caller frees.
  public void run(IntConsumer task) {
    Run run = new Run(task);
    try {
      for (int i = 1; i < count; i++) {
        executor.execute(run);
      }
    } finally {
      run.run();
      run.ended.acquireUninterruptibly(count);
    }
    switch (run.failure) {
      case RuntimeException e -> throw e;
      case Error e -> throw e;
      case null, default -> {}
    }
  }

  /// Ends the threads; a later task runs on its caller's thread.
  @Override
  public void close() {
    if (executor instanceof ExecutorService service) {
      service.shutdown();
    }
  }

  /// One task, whose partitions each thread takes until none is left.
  private final class Run implements Runnable {
    private final IntConsumer task;
    private final AtomicInteger next = new AtomicInteger();
    private final Semaphore ended = new Semaphore(0);
    private volatile @Nullable Throwable failure;

    Run(IntConsumer task) {
      this.task = task;
    }

    @Override
    public void run() {
      for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
        try {
          task.accept(i);
        } catch (RuntimeException | Error e) {
          failure = e;
        } finally {
          ended.release();
        }
      }
    }
  }
}
