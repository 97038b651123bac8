package io.trivet.cli.ingest;

import io.trivet.cli.resp.RespValue;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Waits between the attempts at something that may succeed later, and gives up in the end.
///
/// Threads: one.
final class Patience {
  private static final long FIRST_PAUSE_MS = 10;
  private static final long LONGEST_PAUSE_MS = 500;

  private static final Set<String> PASSING =
      Set.of(
          "MISCONF",
          "TIERDOWN",
          "SHARDDOWN",
          "CLUSTERDOWN",
          "INDOUBT",
          "LOADING",
          "READONLY",
          "MOVED",
          "MASTERDOWN",
          "NOREPLICAS",
          "TRYAGAIN",
          "BUSY");

  private static final String ABORTED = "EXECABORT Transaction discarded because of: ";

  private final long limitMs;
  private final Listener listener;
  private long sinceNs;
  private long pauseMs;

  Patience(long limitMs, Listener listener) {
    this.limitMs = limitMs;
    this.listener = listener;
  }

  /// Whether an error tells of the target's state, and not of the command.
  static boolean mayPass(RespValue.Failure error) {
    RespValue.Failure cause = new RespValue.Failure(error.message().replace(ABORTED, ""));
    return PASSING.contains(cause.code()) || cause.message().startsWith("OOM command not allowed");
  }

  /// An attempt has succeeded.
  void reset() {
    pauseMs = 0;
  }

  /// An attempt has failed.
  ///
  /// @throws IOException if they have done so for too long
  void await(String reason) throws IOException {
    if (pauseMs == 0) {
      sinceNs = System.nanoTime();
    }
    if (System.nanoTime() - sinceNs >= TimeUnit.MILLISECONDS.toNanos(limitMs)) {
      throw new IOException(
          "the target has accepted no writes for %d s: %s".formatted(limitMs / 1000, reason));
    }
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("interrupted");
    }
    listener.waiting(reason);
    pauseMs = Math.clamp(2 * pauseMs, FIRST_PAUSE_MS, LONGEST_PAUSE_MS);
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
  }
}
