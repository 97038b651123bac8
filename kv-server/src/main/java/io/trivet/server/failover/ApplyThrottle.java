package io.trivet.server.failover;

import io.trivet.server.replication.SessionProgress.Backlog;
import java.util.concurrent.TimeUnit;

/// Limits the frames that a standby accepts while it applies more slowly than its primary writes,
/// because a promotion must apply the whole backlog first (ADR 0086, ADR 0092).
///
/// The throttle starts when a frame has stayed unapplied for a whole period. It then keeps the
/// backlog below a ceiling, whose target is what the applier does in one period. A higher ceiling
/// falls by a quarter of each applied byte, or by half above one second of work.
///
/// While the applier stalls or crawls, its period does not end, and frames enter at half of its
/// average rate. Without that limit, each stall would add more than the time between two removes.
/// The throttle ends after a period in which it held nothing back, or after a long stall.
///
/// Threads: one.
final class ApplyThrottle {

  /// How soon to ask again about frames that were held back.
  static final int RETRY_MS = 10;

  private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long MAX_STALL_NS = TimeUnit.SECONDS.toNanos(5);
  private static final double AVERAGE_SECONDS = 4;
  private static final double NS_PER_SECOND = 1e9;

  /// A slower applier counts as stalled, or a failing standby could all but stop the writes.
  private static final int MIN_BYTES_PER_SECOND = 16 << 10;

  /// One frame passes this often, or the primary would remove the standby for lack of progress.
  private static final long MAX_HOLD_NS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final double GROWTH = 1.25;
  private static final int DRAIN_DIVISOR = 4;
  private static final int FAST_DRAIN_DIVISOR = 2;

  private boolean isActive;
  private long targetBytes;
  private long ceilingBytes;
  private double averageBytesPerSecond;
  private long periodStartNs;
  private long periodAppended;
  private long periodApplied;
  private long lastApplied;
  private long lastNs;
  private long heldNs;
  private long passedNs;

  /// Whether frames may pass without a call of [#allowedBytes], as they do in a healthy group.
  boolean isIdle(long backlogBytes) {
    return !isActive && backlogBytes < Backlog.NEGLIGIBLE_BYTES;
  }

  /// How many of the offered bytes may be appended now. The caller rounds up to whole frames.
  ///
  /// @param appended the end of the WAL; never falls
  /// @param applied the end of what is applied; never falls
  int allowedBytes(int offeredBytes, long appended, long applied, long nowNs) {
    int divisor = appended - applied > averageBytesPerSecond ? FAST_DRAIN_DIVISOR : DRAIN_DIVISOR;
    ceilingBytes -= Math.ceilDiv(applied - lastApplied, divisor);
    if (periodAppended == 0 || isPeriodOver(appended, applied, nowNs)) {
      startPeriod(appended, applied, nowNs);
    }
    long stalledNs = Math.min(nowNs - lastNs, nowNs - periodStartNs - STALL_NS);
    lastApplied = applied;
    lastNs = nowNs;
    if (!isActive) {
      passedNs = nowNs;
      return offeredBytes;
    }
    ceilingBytes = Math.max(ceilingBytes, targetBytes);
    if (stalledNs > 0) {
      ceilingBytes += (long) (averageBytesPerSecond / 2 * stalledNs / NS_PER_SECOND);
    }
    int minBytes = nowNs - passedNs >= MAX_HOLD_NS ? 1 : 0;
    int allowed = Math.clamp(ceilingBytes - (appended - applied), minBytes, offeredBytes);
    if (allowed > 0) {
      passedNs = nowNs;
    }
    if (allowed < offeredBytes) {
      heldNs = nowNs;
    }
    return allowed;
  }

  private boolean isPeriodOver(long appended, long applied, long nowNs) {
    boolean isStalled =
        isActive && applied < appended && rate(applied, nowNs) < MIN_BYTES_PER_SECOND;
    return nowNs - periodStartNs >= (isStalled ? MAX_STALL_NS : PERIOD_NS);
  }

  /// Bytes applied per second in this period.
  private double rate(long applied, long nowNs) {
    return (applied - periodApplied) * NS_PER_SECOND / Math.max(1, nowNs - periodStartNs);
  }

  private void startPeriod(long appended, long applied, long nowNs) {
    boolean isBehind = applied < periodAppended;
    double rate = rate(applied, nowNs);
    if (rate < MIN_BYTES_PER_SECOND) {
      isActive = false;
    } else if (isActive) {
      isActive = isBehind || nowNs - heldNs < PERIOD_NS;
      double weight = Math.min(1, (nowNs - periodStartNs) / NS_PER_SECOND / AVERAGE_SECONDS);
      averageBytesPerSecond += weight * (rate - averageBytesPerSecond);
    } else if (isBehind) {
      isActive = true;
      averageBytesPerSecond = rate;
      ceilingBytes = 0;
      heldNs = nowNs;
    }
    if (isActive) {
      // What passed above the ceiling must drain gradually too, not stop the writes.
      ceilingBytes = Math.max(ceilingBytes, appended - applied);
      // An applier that has finished may have lacked work, so its rate would only lower the target.
      double workBytes =
          isBehind ? rate * PERIOD_NS / NS_PER_SECOND : GROWTH * (applied - periodApplied);
      targetBytes = Math.max(Backlog.NEGLIGIBLE_BYTES, (long) workBytes);
    }
    periodStartNs = nowNs;
    periodAppended = appended;
    periodApplied = applied;
  }
}
