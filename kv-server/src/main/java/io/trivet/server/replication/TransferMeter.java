package io.trivet.server.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;

/// Counts the bytes of one transfer, and measures its rate over the last three to six seconds.
///
/// Threads: any.
final class TransferMeter {
  private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(3);
  private static final double NS_PER_SECOND = 1e9;

  @GuardedBy("this")
  private long totalBytes;

  @GuardedBy("this")
  private long doneBytes;

  @GuardedBy("this")
  private Sample older = new Sample(0, 0);

  @GuardedBy("this")
  private Sample newer = older;

  private record Sample(long atNs, long doneBytes) {}

  /// The transfer begins, or resumes with `done` bytes that do not count for the rate.
  synchronized void begin(long done, long total, long nowNs) {
    doneBytes = done;
    totalBytes = total;
    older = new Sample(nowNs, done);
    newer = older;
  }

  /// More bytes are done. To be called also with none, so that the rate falls during a stall.
  synchronized void add(int bytes, long nowNs) {
    doneBytes += bytes;
    if (nowNs - newer.atNs >= PERIOD_NS) {
      older = newer;
      newer = new Sample(nowNs, doneBytes);
    }
  }

  synchronized TransferProgress progress(boolean isQueued, long nowNs) {
    double seconds = Math.max(1, nowNs - older.atNs) / NS_PER_SECOND;
    long rate = isQueued ? 0 : Math.round((doneBytes - older.doneBytes) / seconds);
    return new TransferProgress(isQueued, doneBytes, totalBytes, rate);
  }
}
