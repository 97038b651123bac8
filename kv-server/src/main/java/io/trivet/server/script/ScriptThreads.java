package io.trivet.server.script;

import io.trivet.server.thread.RootTask;
import java.util.LinkedHashSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The threads of a member's scripts across shards, which block while their commands travel (ADR
/// 0098). A request leases one before it reserves any key, so no holder of a reservation ever waits
/// for a thread.
///
/// Threads: any. The queue is bounded by the connections, each of which has one request.
public final class ScriptThreads implements AutoCloseable {
  private final ThreadPoolExecutor pool;
  private final LinkedHashSet<Lease> waiting = new LinkedHashSet<>(); // Threads: under this lock
  private int free; // the same

  /// Starts only as many threads as have been leased at the same time, because each keeps its
  /// stack.
  ScriptThreads(int count, ThreadFactory factory) {
    this.pool =
        new ThreadPoolExecutor(1, count, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
    this.free = count;
  }

  /// Queues for a thread, first come, first served.
  ///
  /// @param granted runs on any thread, possibly within this call, and must not block
  public Lease lease(Runnable granted) {
    Lease lease = new Lease(granted);
    synchronized (this) {
      if (free == 0) {
        waiting.add(lease);
        return lease;
      }
      free--;
      int leased = pool.getMaximumPoolSize() - free;
      if (leased > pool.getCorePoolSize()) {
        pool.setCorePoolSize(leased);
      }
    }
    granted.run();
    return lease;
  }

  private void release(Lease lease) {
    Lease next;
    synchronized (this) {
      if (waiting.remove(lease)) {
        return;
      }
      if (waiting.isEmpty()) {
        free++;
        return;
      }
      next = waiting.removeFirst();
    }
    next.granted.run();
  }

  /// Interrupts the scripts that wait for a shard.
  @Override
  public void close() {
    pool.shutdownNow();
  }

  /// One request's right to a thread.
  ///
  /// Threads: one call at a time.
  public final class Lease {
    private final Runnable granted;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(true);

    private Lease(Runnable granted) {
      this.granted = granted;
    }

    /// Runs a task after the earlier ones of this lease, which has been granted.
    public void execute(Runnable task) {
      last = last.thenRunAsync(RootTask.of(task), pool);
    }

    /// Leaves the queue, or frees the thread once the last task has returned. Called once.
    public void end() {
      var _ = last.whenComplete((_, _) -> release(this));
    }
  }
}
