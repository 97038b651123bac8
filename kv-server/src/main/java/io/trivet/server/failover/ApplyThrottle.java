package io.trivet.server.failover;

import java.util.concurrent.TimeUnit;

/// Limits the frames that a standby accepts while it applies more slowly than its primary writes,
/// because a promotion must apply the whole backlog first (ADR 0086).
///
/// The throttle starts when a frame has stayed unapplied for a whole period. It then keeps the
/// backlog below a ceiling, whose target is what the applier does in one period. A higher ceiling
/// falls by a quarter of each applied byte, so frames enter at three quarters of the applier's
/// rate. The throttle ends after a period in which it held nothing back, or when the applier
/// stalls.
///
/// Threads: one.
final class ApplyThrottle {

  /// A backlog below this is never throttled.
  static final int MIN_BACKLOG_BYTES = 32 << 10;

  /// How soon to ask again about frames that were held back.
  static final int RETRY_MS = 10;

  private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /// One frame passes this often, or the primary would remove the standby for lack of progress.
  private static final long MAX_HOLD_NS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final int DRAIN_DIVISOR = 4;

  private boolean isActive;
  private long targetBytes;
  private long ceilingBytes;
  private long periodStartNs;
  private long periodAppended;
  private long periodApplied;
  private long lastApplied;
  private long progressNs;
  private long heldNs;
  private long passedNs;

  /// Whether frames may pass without a call of [#allowedBytes], as they do in a healthy group.
  boolean isIdle(long backlogBytes) {
    return !isActive && backlogBytes < MIN_BACKLOG_BYTES;
  }

  /// How many of the offered bytes may be appended now. The caller rounds up to whole frames.
  ///
  /// @param appended the end of the WAL; never falls
  /// @param applied the end of what is applied; never falls
  int allowedBytes(int offeredBytes, long appended, long applied, long nowNs) {
    if (applied > lastApplied) {
      ceilingBytes -= Math.ceilDiv(applied - lastApplied, DRAIN_DIVISOR);
      lastApplied = applied;
      progressNs = nowNs;
    }
    if (periodAppended == 0 || nowNs - periodStartNs >= PERIOD_NS) {
      startPeriod(appended, applied, nowNs);
    }
    isActive &= nowNs - progressNs < STALL_NS;
    if (!isActive) {
      passedNs = nowNs;
      return offeredBytes;
    }
    ceilingBytes = Math.max(ceilingBytes, targetBytes);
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

  private void startPeriod(long appended, long applied, long nowNs) {
    boolean isBehind = applied < periodAppended;
    long progressBytes = applied - periodApplied;
    if (isActive) {
      isActive = isBehind || nowNs - heldNs < PERIOD_NS;
    } else if (isBehind && progressBytes > 0) {
      isActive = true;
      ceilingBytes = 0;
      heldNs = nowNs;
    }
    if (isActive) {
      // What passed above the ceiling must drain gradually too, not stop the writes.
      ceilingBytes = Math.max(ceilingBytes, appended - applied);
      double periods = (double) (nowNs - periodStartNs) / PERIOD_NS;
      targetBytes = Math.max(MIN_BACKLOG_BYTES, (long) (progressBytes / periods));
    }
    periodStartNs = nowNs;
    periodAppended = appended;
    periodApplied = applied;
  }
}
