package io.trivet.server.failover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.server.view.GroupFacts.Lag;
import java.util.ArrayDeque;
import java.util.Deque;

/// How far a standby's keyspace is behind its primary, in bytes and in time.
///
/// Under load the primary is always a little ahead, so a comparison with its newest end would say
/// nothing of time. Instead some of the ends that it told are kept with the time they came, until
/// they are applied: so many that the age is too high by a sixteenth of the lag at most.
///
/// What was on its way while this process stood still counts from when it was read.
///
/// Threads: any. Readers of a standby ask for the age without a lock.
final class ApplyLag {

  private static final long NEVER = Long.MIN_VALUE;
  private static final int PROBES_PER_LAG = 16;
  private static final long LEAST_APART_NS = 1_000_000;

  /// They are ever further apart while nothing is applied, and last for hours. Then no more are
  /// kept.
  private static final int MAX_PROBES = 256;

  private final Object lock = new Object();

  @GuardedBy("lock")
  private int epoch;

  @GuardedBy("lock")
  private long firstToldNs = NEVER;

  @GuardedBy("lock")
  private long endSequence;

  @GuardedBy("lock")
  private long endNs = NEVER;

  /// Oldest first.
  @GuardedBy("lock")
  private final Deque<Probe> probes = new ArrayDeque<>();

  /// All that the primary had told by then is shown.
  private volatile long shownNs = NEVER;

  /// An end that was told, and when.
  private record Probe(long sequence, long toldNs) {}

  /// The log of the primary of an epoch reaches to `end`. What an older one told is not waited for:
  /// its log may have been longer.
  void told(int tellingEpoch, long end, long nowNs) {
    synchronized (lock) {
      if (tellingEpoch < epoch) {
        return;
      }
      if (firstToldNs == NEVER) {
        firstToldNs = nowNs;
      }
      if (tellingEpoch > epoch) {
        probes.clear();
      } else if (endNs != shownNs && isProbeDue()) {
        probes.add(new Probe(endSequence, endNs));
      }
      epoch = tellingEpoch;
      endSequence = end;
      endNs = nowNs;
    }
  }

  /// Whether the newest end is worth keeping when another one comes.
  @GuardedBy("lock")
  private boolean isProbeDue() {
    if (probes.isEmpty()) {
      return true;
    }
    long apartNs = Math.max(LEAST_APART_NS, (endNs - probes.getFirst().toldNs) / PROBES_PER_LAG);
    return probes.size() < MAX_PROBES && endNs - probes.getLast().toldNs >= apartNs;
  }

  /// The keyspace shows the log to this sequence, and that is the log of the primary of an epoch.
  void applied(int metEpoch, long sequence) {
    synchronized (lock) {
      if (metEpoch != epoch) {
        return;
      }
      while (!probes.isEmpty() && sequence >= probes.getFirst().sequence) {
        shownNs = probes.removeFirst().toldNs;
      }
      if (sequence >= endSequence) {
        shownNs = endNs;
      }
    }
  }

  /// How long ago, at a monotonic time, the keyspace showed all that the primary had; the highest
  /// number if it never did.
  long ageMs(long nowNs) {
    long shown = shownNs;
    return shown == NEVER ? Long.MAX_VALUE : Math.max(0, nowNs - shown) / 1_000_000;
  }

  /// The lag at a monotonic time; before anything was shown it counts from the first word.
  Lag at(long appliedSequence, long nowNs) {
    synchronized (lock) {
      if (firstToldNs == NEVER) {
        return Lag.UNKNOWN;
      }
      long sinceNs = shownNs == NEVER ? firstToldNs : shownNs;
      return new Lag(
          Math.max(0, endSequence - appliedSequence), Math.max(0, nowNs - sinceNs) / 1_000_000);
    }
  }
}
