package io.trivet.server.crossshard.branch;

import io.trivet.storage.time.Clock;

/// The time by which a branch expires keys and computes expiry times (ADR 0107).
///
/// It is read when the first keys are held and loaded, and then stays. The exception is a branch
/// that has queued and has not used its time yet: its attempt may since have waited on other
/// shards, so its next grant reads the time again.
///
/// Threads: the shard's, or the worker that runs its task.
final class BranchClock {
  private final Clock clock;
  private long nowMs;
  private boolean isFrozen;
  private boolean isProvisional;
  private boolean hasCheckedWatches;
  private boolean hasQueued;

  BranchClock(Clock clock) {
    this.clock = clock;
  }

  /// The branch asks for keys. Once watches are checked, time moves only if they are checked again.
  void reserving(boolean mayWait, boolean checksWatches) {
    if (isProvisional && (checksWatches || !hasCheckedWatches)) {
      isFrozen = false;
    }
    isProvisional = mayWait;
    hasQueued |= mayWait;
    hasCheckedWatches |= checksWatches;
  }

  /// The time for the next transaction.
  long nowMs() {
    if (!isFrozen) {
      nowMs = clock.wallMs();
    }
    return nowMs;
  }

  /// The keys have been checked at [#nowMs].
  void granted() {
    isFrozen = true;
  }

  /// A step begins.
  void executing() {
    var _ = nowMs();
    isFrozen = true;
    isProvisional = false;
  }

  /// Whether the branch was opened by a retry that waits for its keys.
  boolean hasQueued() {
    return hasQueued;
  }
}
