package io.trivet.storage.tier;

import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.store.StoreFullException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A thread that repeats a step, also after it has failed.
final class TierLoop {
  private static final Logger LOG = LoggerFactory.getLogger(TierLoop.class);
  private static final long RETRY_MS = 1_000;

  /// RocksDB recovers from a full disk only while it is left alone.
  private static final long FULL_DISK_RETRY_MS = 12_000;

  private static final int FAILURES_PER_WARNING = 60;

  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile @Nullable Thread thread;
  private volatile String problem = "";

  /// Returns the milliseconds until the next step.
  @FunctionalInterface
  interface Step {
    long run() throws IOException;
  }

  void start(String name, ThreadFactory threads, Step step) {
    Thread made = threads.newThread(() -> run(step));
    made.setName(name);
    thread = made;
    made.start();
  }

  private void run(Step step) {
    int failures = 0;
    for (long pauseMs = 0; isRunning(); ) {
      try {
        pause(pauseMs);
        pauseMs = step.run();
        failures = 0;
        problem = "";
      } catch (IOException e) {
        problem = FileFailure.text(e);
        if (isRunning() && failures++ % FAILURES_PER_WARNING == 0) {
          LOG.warn("tiering is delayed and will try again reason={}", problem);
        }
        pauseMs = e instanceof StoreFullException ? FULL_DISK_RETRY_MS : RETRY_MS;
      }
    }
  }

  /// Why the last step has failed; empty if it has not.
  String problem() {
    return problem;
  }

  boolean isRunning() {
    return stopped.getCount() > 0;
  }

  /// @throws InterruptedIOException if the loop is to end
  void pause(long ms) throws InterruptedIOException {
    try {
      if (!stopped.await(ms, TimeUnit.MILLISECONDS)) {
        return;
      }
    } catch (InterruptedException _) {
      stopped.countDown();
    }
    throw new InterruptedIOException("the node is stopping");
  }

  /// Waits for other threads' work.
  static <T> T await(Future<T> work) throws IOException {
    try {
      return work.get();
    } catch (InterruptedException _) {
      throw new InterruptedIOException("the node is stopping");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    }
  }

  /// Returns when the thread has ended.
  ///
  /// @param interrupts false if it uses the WAL, whose files an interrupt would close
  void stop(boolean interrupts) throws InterruptedException {
    stopped.countDown();
    Thread running = thread;
    while (running != null && running.isAlive()) {
      if (interrupts) {
        running.interrupt();
      }
      running.join(RETRY_MS);
    }
  }
}
