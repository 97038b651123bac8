package io.trivet.storage.upkeep;

import io.trivet.storage.Interlude;
import io.trivet.storage.log.LogFailedException;
import io.trivet.storage.store.StoreException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Makes the turns of the housekeeping, and waits between them.
///
/// Threads: [#run] is the housekeeping's, the rest any.
public final class HousekeepingThread implements Runnable {

  /// The wait while memory is nearly full, and something can leave it.
  private static final long HURRIED_TICK_MS = 10;

  /// While clients wait for memory: what a checkpoint has written may go.
  private static final long AWAITED_TICK_MS = 1;

  /// The shortest wait while there is nothing to do: the free space of the disk is looked at.
  private static final long REST_TICK_MS = 250;

  /// After so many turns without a wait others get the processor.
  private static final int TURNS_IN_A_ROW = 16;

  private final Housekeeping housekeeping;
  private final Consumer<Throwable> onFailure;
  private final Semaphore signals = new Semaphore(0);
  private final Object turns = new Object(); // held during each
  private volatile long tickMs;
  private volatile boolean isStopped;
  private long tickNs;
  private @Nullable Thread thread;

  public HousekeepingThread(Housekeeping housekeeping, long tickMs, Consumer<Throwable> onFailure) {
    this.housekeeping = housekeeping;
    this.tickMs = tickMs;
    this.tickNs = housekeeping.nowNs();
    this.onFailure = onFailure;
  }

  public void start(Thread newThread) {
    thread = newThread;
    newThread.setName("housekeeping");
    newThread.start();
  }

  /// Changes the time between two turns.
  public void tickMs(long ms) {
    tickMs = ms;
  }

  /// Ends the wait for the next turn.
  public void wake() {
    if (signals.availablePermits() == 0) {
      signals.release();
    }
  }

  /// Does something between two turns.
  public <X extends Exception> void between(Interlude<X> interlude) throws X {
    synchronized (turns) {
      interlude.run();
    }
  }

  /// Runs the node's demotion between two turns, and discards the work that only a primary resumes.
  public void demote(Runnable demotion) {
    between(() -> {
      demotion.run();
      housekeeping.demoted();
    });
  }

  /// Ends after the turn that runs; returns when it has.
  public void stop() throws InterruptedException {
    isStopped = true;
    wake();
    Thread running = thread;
    if (running != null) {
      running.join();
    }
  }

  @Override
  public void run() {
    try {
      while (!isStopped) {
        int inARow = 1;
        while (turn() && inARow < TURNS_IN_A_ROW) {
          inARow++;
        }
        await();
      }
    } catch (LogFailedException e) {
      // Its listener has been told; nothing can be expired any more.
      return;
    } catch (StoreException | RuntimeException | Error e) {
      onFailure.accept(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean turn() throws StoreException, LogFailedException {
    long nowNs = housekeeping.nowNs();
    boolean isRegular = nowNs - tickNs >= TimeUnit.MILLISECONDS.toNanos(tickMs);
    tickNs = isRegular ? nowNs : tickNs;
    synchronized (turns) {
      return housekeeping.turn(isRegular);
    }
  }

  private void await() throws InterruptedException {
    if (!isStopped && signals.tryAcquire(waitMs(), TimeUnit.MILLISECONDS)) {
      signals.drainPermits();
    }
  }

  private long waitMs() {
    if (housekeeping.isAwaited()) {
      return AWAITED_TICK_MS;
    }
    if (housekeeping.isHurried()) {
      long hurriedMs = Math.min(tickMs, HURRIED_TICK_MS);
      return Math.clamp(housekeeping.restMs(), hurriedMs, REST_TICK_MS);
    }
    if (!housekeeping.isAtRest() || tickMs >= REST_TICK_MS) {
      return tickMs;
    }
    // The timers of an idle node fire together, so that the processor wakes less often.
    return REST_TICK_MS
        - Math.floorMod(TimeUnit.NANOSECONDS.toMillis(housekeeping.nowNs()), REST_TICK_MS);
  }
}
