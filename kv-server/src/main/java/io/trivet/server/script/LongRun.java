package io.trivet.server.script;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.thread.RootTask;
import io.trivet.storage.time.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The turn of the one transaction with scripts that runs on a worker, and the clients that wait
/// for it to end: for its slots, or for a turn of their own.
///
/// Threads: any. Bounded by the number of connections, each of which waits once.
public final class LongRun {
  /// Longer than any process lives, and short enough to be added to a time.
  private static final long NEVER_NS = Long.MAX_VALUE / 2;

  private final Clock clock;
  private final LongSupplier busyAfterMs;
  private final Map<Runnable, Future<?>> waiting =
      new LinkedHashMap<>(); // Threads: under this lock
  private volatile boolean isTaken;
  private volatile long takenNs;
  private volatile @Nullable RunningScript script;

  /// @param busyAfterMs after which nobody waits any more; 0 is never
  LongRun(Clock clock, LongSupplier busyAfterMs) {
    this.clock = clock;
    this.busyAfterMs = busyAfterMs;
  }

  /// Takes the turn until [#end], if it is free.
  public synchronized boolean tryBegin() {
    if (isTaken) {
      return false;
    }
    takenNs = clock.monotonicNs();
    isTaken = true;
    return true;
  }

  /// Whether somebody has the turn.
  public boolean isTaken() {
    return isTaken;
  }

  /// Says which script runs in this turn; null between two.
  public void script(@Nullable RunningScript running) {
    script = running;
  }

  /// The script that runs in this turn, or null.
  public @Nullable RunningScript script() {
    return script;
  }

  /// Ends the turn, whose slots are free again.
  public synchronized void end() {
    isTaken = false;
    waiting.values().forEach(timer -> timer.cancel(false));
    waiting.keySet().forEach(Runnable::run);
    waiting.clear();
  }

  /// What is answered in place of waiting, if the turn has lasted too long; else null.
  public @Nullable CommandError busy() {
    if (!isTaken || leftNs() > 0) {
      return null;
    }
    RunningScript running = script;
    return running == null ? new CommandError(ErrorText.BUSY, "SCRIPT") : running.busy();
  }

  /// Calls `resume` once, on any thread: when the turn is over or [#busy], which may be now.
  ///
  /// @param loop keeps the time
  /// @param resume an object of its own, which only hands a task to a loop
  public synchronized void await(ScheduledExecutorService loop, Runnable resume) {
    if (isTaken) {
      Runnable timeOut = RootTask.of(() -> timeOut(resume));
      waiting.put(resume, loop.schedule(timeOut, leftNs(), TimeUnit.NANOSECONDS));
    } else {
      resume.run();
    }
  }

  private synchronized void timeOut(Runnable resume) {
    if (waiting.remove(resume) != null) {
      resume.run();
    }
  }

  private long leftNs() {
    long afterMs = busyAfterMs.getAsLong();
    long afterNs = afterMs == 0 ? NEVER_NS : TimeUnit.MILLISECONDS.toNanos(afterMs);
    return Math.min(afterNs, NEVER_NS) - (clock.monotonicNs() - takenNs);
  }
}
