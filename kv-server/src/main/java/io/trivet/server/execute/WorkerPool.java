package io.trivet.server.execute;

import io.trivet.server.thread.RootTask;
import io.trivet.storage.txn.OwnedTxn;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The threads on which commands run that walk over the whole keyspace or read the disk.
///
/// Bounded by the number of connections: each waits for one piece of work.
///
/// Threads: [#submit] from any; each worker has its own transaction.
public final class WorkerPool implements AutoCloseable {

  /// Something to do; nothing means that a worker ends.
  private record Work(@Nullable Consumer<OwnedTxn> action) {}

  private final LinkedBlockingQueue<Work> queue = new LinkedBlockingQueue<>();
  private final List<Thread> threads = new ArrayList<>();
  private final ThreadFactory factory;
  private final AtomicInteger awaiting = new AtomicInteger();

  private final @Nullable Serial serial;

  /// One worker without a thread of its own.
  private record Serial(Executor executor, OwnedTxn txn) {}

  /// One worker on an executor that runs its tasks in order, and none after [#close].
  public WorkerPool(Executor executor, ThreadFactory factory, OwnedTxn txn) {
    this.factory = factory;
    this.serial = new Serial(executor, txn);
  }

  /// So many workers, each on a thread of its own.
  public WorkerPool(int count, ThreadFactory factory, Supplier<OwnedTxn> transactions) {
    this.serial = null;
    this.factory = factory;
    for (int i = 0; i < count; i++) {
      OwnedTxn txn = transactions.get();
      Thread thread = factory.newThread(() -> work(txn));
      thread.setName("worker-" + i);
      threads.add(thread);
      thread.start();
    }
  }

  /// Runs `work` on a worker, with its transaction. It must not throw.
  public void submit(Consumer<OwnedTxn> work) {
    if (serial == null) {
      queue.add(new Work(work));
    } else {
      OwnedTxn txn = serial.txn();
      serial.executor().execute(() -> run(work, txn));
    }
  }

  /// Runs something that needs no data and may wait for long, on a thread that is no worker.
  public Thread startApart(String name, Runnable work) {
    Thread thread = factory.newThread(work);
    thread.setName(name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  /// Has everything done that was submitted before; the stage ends then, on a worker. One call at a
  /// time: workers that meet for different ones would wait for each other for ever.
  public synchronized CompletionStage<?> finishSubmitted() {
    int count = serial == null ? threads.size() : 1;
    CyclicBarrier all = new CyclicBarrier(count);
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    awaiting.incrementAndGet();
    for (int i = 0; i < count; i++) {
      submit(_ -> {
        meet(all);
        done.complete(true);
      });
    }
    return done.thenRun(awaiting::decrementAndGet);
  }

  /// Whether somebody waits for all work to end: what could go on for ever should give up.
  public boolean isAwaited() {
    return awaiting.get() > 0;
  }

  private static void meet(CyclicBarrier all) {
    try {
      all.await();
    } catch (InterruptedException | BrokenBarrierException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Lets the workers finish what is queued, and waits until they have ended: they work on memory
  /// that goes after them.
  @Override
  public void close() {
    awaiting.incrementAndGet();
    if (serial != null) {
      serial.txn().close();
    }
    threads.forEach(_ -> queue.add(new Work(null)));
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// What is thrown here must not wait for the transaction to be closed.
  private static void run(Consumer<OwnedTxn> action, OwnedTxn txn) {
    RootTask.of(() -> action.accept(txn)).run();
  }

  private void work(OwnedTxn txn) {
    try (txn) {
      Consumer<OwnedTxn> action = queue.take().action();
      while (action != null) {
        run(action, txn);
        action = queue.take().action();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
