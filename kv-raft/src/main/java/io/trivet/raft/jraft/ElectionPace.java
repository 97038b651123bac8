package io.trivet.raft.jraft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.raft.peer.PeerPulse.State;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// How long a member waits before it wants another leader.
///
/// Without a leader, and where nobody listens for the beats of the nodes ([PeerPulse]), that is the
/// election timeout as configured. With beats a leader may be silent for longer, so that a group at
/// rest costs little; and once its node has stopped to beat there is hardly anything left to wait
/// for. The others still refuse an election as long as they hear the leader.
///
/// Threads: any.
final class ElectionPace {
  /// With beats. The library fixes at the start of a member how often it speaks as leader, and when
  /// it tries an election again.
  private static final int CALM_MS = 1_000;

  /// Into which the timeout is cut when the leader's node is gone.
  private static final int PARTS = 3;

  private final int usualMs;
  private final int calmMs;
  private final PeerPulse pulse;
  private final IntConsumer election;

  @GuardedBy("this")
  private int presentMs;

  @GuardedBy("this")
  private @Nullable NodeAddress leader;

  @GuardedBy("this")
  private State leaderState = State.UNKNOWN;

  /// @param configuredMs the election timeout
  /// @param usualMs without a leader; at most `configuredMs`
  /// @param election is told the timeout whenever it is another one; may block
  ElectionPace(int configuredMs, int usualMs, PeerPulse pulse, IntConsumer election) {
    this.usualMs = usualMs;
    this.calmMs = calmMs(configuredMs, pulse);
    this.pulse = pulse;
    this.election = election;
    this.presentMs = calmMs;
  }

  /// With what a member has to start.
  static int calmMs(int usualMs, PeerPulse pulse) {
    return pulse.isKept() ? Math.max(usualMs, CALM_MS) : usualMs;
  }

  /// This member leads.
  synchronized void leads() {
    leader = null;
    set(calmMs);
  }

  /// This member follows, or looks for a leader.
  ///
  /// @param followed null if it knows nobody
  synchronized void follows(@Nullable NodeAddress followed) {
    State state = followed == null ? State.UNKNOWN : pulse.of(followed);
    if (followed == null) {
      set(usualMs + pulse.roundTrip().allowanceMs());
    } else if (!followed.equals(leader) || state == State.BEATS) {
      set(calmMs + pulse.roundTrip().allowanceMs());
    } else if (state == State.GONE && leaderState == State.BEATS) {
      set(usualMs / PARTS);
    }
    leader = followed;
    leaderState = state;
  }

  @GuardedBy("this")
  private void set(int timeoutMs) {
    if (timeoutMs != presentMs) {
      presentMs = timeoutMs;
      election.accept(timeoutMs);
    }
  }
}
