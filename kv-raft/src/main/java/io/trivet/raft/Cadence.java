package io.trivet.raft;

/// When a routine is due next: at the multiples of its period on the monotonic clock.
///
/// At rest a node does little but wake up, each time with cold caches. Routines whose periods
/// divide each other are due together this way, those of all members, and share that price.
public final class Cadence {

  private Cadence() {}

  /// The time until the next multiple that is more than half a period away, so that a routine which
  /// was late does not run twice in a row.
  public static long untilNextNs(long nowNs, long periodNs) {
    long halfNs = periodNs / 2;
    return halfNs + periodNs - Math.floorMod(nowNs + halfNs, periodNs);
  }
}
