package io.trivet.raft.jraft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;

/// Detects a pause of this process, such as a garbage collection, from a periodic check that comes
/// late. Peers could not be heard during the pause, and need a moment to answer after it.
///
/// Threads: any.
final class OwnPause {

  /// A check may come this much later than planned without a pause.
  private static final int JITTER_PERCENT = 20;

  /// For so many periods after a pause, the checks do not count it.
  private static final int GRACE_PERIODS = 2;

  private static final int MAX_PAUSE_MS = Integer.MAX_VALUE / 2;

  @GuardedBy("this")
  private long checkedNs;

  @GuardedBy("this")
  private long resumedNs;

  @GuardedBy("this")
  private int pauseMs;

  OwnPause(long nowNs) {
    this.checkedNs = nowNs;
    this.resumedNs = nowNs;
  }

  /// Records a check, and returns how much of the peers' silence it must not count. The pause may
  /// have begun right after the previous check, so that is the whole time between the two.
  ///
  /// @param periodMs the planned time between two checks
  synchronized int check(int periodMs, long nowNs) {
    long gapMs = TimeUnit.NANOSECONDS.toMillis(nowNs - checkedNs);
    checkedNs = nowNs;
    if (100 * gapMs > (100L + JITTER_PERCENT) * periodMs) {
      pauseMs = (int) Math.min(gapMs, MAX_PAUSE_MS);
      resumedNs = nowNs;
    }
    long sinceMs = TimeUnit.NANOSECONDS.toMillis(nowNs - resumedNs);
    return sinceMs < (long) GRACE_PERIODS * periodMs ? pauseMs : 0;
  }
}
