package io.trivet.storage.keyspace;

import java.util.random.RandomGenerator;

/// The 24 bits of an entry that tell how recently or how often it was used.
///
/// LRU: time of the last access in steps of 64 ms, modulo 2^24 (12 days). LFU: 16 bits of minutes
/// and an 8-bit logarithmic counter, as Redis has it (Morris counter, halved by time).
///
/// Threads: settings are volatile, the rest is stateless.
public final class AccessClock {

  private static final int STEP_SHIFT = 6;
  private static final int MASK = 0xFFFFFF;
  private static final int LFU_START = 5;
  private static final int LFU_MAX = 255;
  private static final long MINUTE_MS = 60_000;
  private static final long MOST_IDLE_MS = 11 * 24 * 60 * MINUTE_MS;

  /// Another thread may use an entry after the caller has read the time. Without this margin the
  /// difference would wrap around, and the newest entry would be evicted first.
  private static final long MAX_AHEAD_MS = MINUTE_MS;

  private volatile boolean countsFrequency;
  private volatile int logFactor = 10;
  private volatile int decayMinutes = 1;
  private volatile AccessHistory history = AccessHistory.NONE;

  /// Counts how often (LFU) instead of how recently (LRU) entries are used.
  public void countFrequency(boolean on, int factor, int decay) {
    countsFrequency = on;
    logFactor = factor;
    decayMinutes = decay;
  }

  public boolean countsFrequency() {
    return countsFrequency;
  }

  /// Sets [#history()].
  public void history(AccessHistory previousRun) {
    history = previousRun;
  }

  /// What is known of the use of keys that are only on disk.
  public AccessHistory history() {
    return history;
  }

  /// The bits of an entry that is loaded from disk: those of the previous run, or fresh ones.
  public int loaded(int space, long hash, long nowMs) {
    int access = history.isStale(nowMs) ? AccessHistory.UNKNOWN : history.find(this, space, hash);
    return access == AccessHistory.UNKNOWN ? fresh(nowMs) : access;
  }

  /// The bits of a new entry.
  public int fresh(long nowMs) {
    return countsFrequency ? ofFrequency(LFU_START, nowMs) : step(nowMs);
  }

  /// The bits of an entry that was last used so long ago: 11 days at most, so that it does not soon
  /// look fresh again.
  public static int ofIdle(long idleMs, long nowMs) {
    long steps = Math.ceilDiv(Math.min(idleMs, MOST_IDLE_MS), 1L << STEP_SHIFT);
    return (step(nowMs) - (int) steps) & MASK;
  }

  /// The bits of an entry with this access counter.
  public static int ofFrequency(int counter, long nowMs) {
    return (minutes(nowMs) << 8) | counter;
  }

  /// The bits after an access; the first one of a new entry, whose bits are 0, makes it fresh.
  public int touched(int access, long nowMs, RandomGenerator random) {
    if (!countsFrequency) {
      return step(nowMs);
    }
    if (access == 0) {
      return fresh(nowMs);
    }
    int counter = frequency(access, nowMs);
    if (counter < LFU_MAX) {
      int above = Math.max(0, counter - LFU_START);
      if (random.nextDouble() < 1.0 / (above * logFactor + 1)) {
        counter++;
      }
    }
    return ofFrequency(counter, nowMs);
  }

  /// Milliseconds since the last access, to 64 ms.
  public long idleMs(int access, long nowMs) {
    if (countsFrequency) {
      return idleMinutes(access, nowMs) * MINUTE_MS;
    }
    int steps = (step(nowMs) - access) & MASK;
    return steps > MASK - step(MAX_AHEAD_MS) ? 0 : (long) steps << STEP_SHIFT;
  }

  private static int idleMinutes(int access, long nowMs) {
    int elapsed = (minutes(nowMs) - (access >>> 8)) & 0xFFFF;
    return elapsed > 0xFFFF - minutes(MAX_AHEAD_MS) ? 0 : elapsed;
  }

  /// The access counter after decay.
  public int frequency(int access, long nowMs) {
    int decay = decayMinutes;
    int elapsed = idleMinutes(access, nowMs);
    int periods = decay == 0 ? 0 : elapsed / decay;
    return Math.max(0, (access & 0xFF) - periods);
  }

  /// Order of eviction: the larger, the sooner it goes.
  public long evictionRank(int access, long nowMs) {
    return countsFrequency ? LFU_MAX - frequency(access, nowMs) : idleMs(access, nowMs);
  }

  private static int step(long nowMs) {
    return (int) (nowMs >>> STEP_SHIFT) & MASK;
  }

  private static int minutes(long nowMs) {
    return (int) (nowMs / MINUTE_MS) & 0xFFFF;
  }
}
