package io.trivet.server.replication;

import io.trivet.server.replication.SessionProgress.Backlog;
import java.util.concurrent.TimeUnit;

/// Judges a standby's unapplied frames by its own apply rate, which differs by orders of magnitude
/// between data in memory and on disk (ADR 0092).
///
/// Threads: [#sample] the event loop of the session; [#judge] any.
final class BacklogWatch {
  private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(1);

  /// A standby that has come no closer to the primary for so long will not catch up unaided.
  private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(5);

  private static final long NO_SAMPLE = Long.MAX_VALUE;

  private volatile long periodApplied = NO_SAMPLE;
  private volatile long lastPeriodBytes;
  private volatile boolean isPersistent;
  private long periodStartNs;
  private long lowestLagBytes = Long.MAX_VALUE;
  private long lowestLagNs;

  /// Records the standby's latest acknowledgement; called a few times per second.
  ///
  /// @param primaryEnd the end of the primary's WAL
  void sample(long primaryEnd, long written, long applied, long nowNs) {
    if (periodApplied == NO_SAMPLE || nowNs - periodStartNs >= PERIOD_NS) {
      double periods = Math.max(1, (double) (nowNs - periodStartNs) / PERIOD_NS);
      lastPeriodBytes = (long) (Math.max(0, applied - periodApplied) / periods);
      periodApplied = applied;
      periodStartNs = nowNs;
    }
    if (primaryEnd - applied < lowestLagBytes || isSmall(written, applied)) {
      lowestLagBytes = primaryEnd - applied;
      lowestLagNs = nowNs;
    }
    isPersistent = nowNs - lowestLagNs >= PATIENCE_NS;
  }

  /// The backlog of a standby that has acknowledged these sequences.
  Backlog judge(long written, long applied) {
    if (isSmall(written, applied)) {
      return Backlog.SMALL;
    }
    return isPersistent ? Backlog.PERSISTENT : Backlog.LARGE;
  }

  private boolean isSmall(long written, long applied) {
    long recentBytes = Math.max(lastPeriodBytes, applied - periodApplied);
    return written - applied < Math.max(Backlog.NEGLIGIBLE_BYTES, recentBytes);
  }
}
