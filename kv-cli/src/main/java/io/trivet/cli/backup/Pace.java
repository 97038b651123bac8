package io.trivet.cli.backup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.storage.time.Clock;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;

/// Keeps a backup from taking what the servers need for their clients.
///
/// Threads: any; all shards share one.
final class Pace {
  /// The rate of a backup for which none is given.
  static final long USUAL_BYTES_A_SECOND = 64 << 20;

  /// Work of a primary gets a fifth of the time. One that is busy answers later, so is asked less.
  /// Who allows a higher rate is in a hurry, and has rests as much shorter.
  private static final int RESTS_A_WORK = 4;

  /// What looks like work may have been a pause of this process.
  private static final long LONGEST_REST_NS = TimeUnit.SECONDS.toNanos(30);

  private final long bytesPerSecond;
  private final Clock clock;

  @GuardedBy("this")
  private long nextNs;

  /// @param bytesPerSecond 0: no limit, and no rest
  Pace(long bytesPerSecond, Clock clock) {
    this.bytesPerSecond = bytesPerSecond;
    this.clock = clock;
    this.nextNs = clock.monotonicNs();
  }

  /// Waits until so many bytes may be fetched. Time in which none were is not made up for.
  void take(int bytes) throws InterruptedIOException {
    if (bytesPerSecond > 0) {
      sleep(reserve(bytes));
    }
  }

  /// The time, for [#restSince].
  long nowNs() {
    return clock.monotonicNs();
  }

  /// Rests after a primary has worked.
  void restSince(long startNs) throws InterruptedIOException {
    if (bytesPerSecond > 0) {
      sleep(restNs(startNs));
    }
  }

  long restNs(long startNs) {
    double haste = Math.max(1, (double) bytesPerSecond / USUAL_BYTES_A_SECOND);
    return Math.min((long) ((nowNs() - startNs) * RESTS_A_WORK / haste), LONGEST_REST_NS);
  }

  /// Returns how long to wait.
  synchronized long reserve(int bytes) {
    long nowNs = nowNs();
    long waitNs = Math.max(0, nextNs - nowNs);
    nextNs = nowNs + waitNs + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
    return waitNs;
  }

  static void sleep(long ns) throws InterruptedIOException {
    try {
      TimeUnit.NANOSECONDS.sleep(ns);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }
}
