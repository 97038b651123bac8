package io.trivet.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.peer.PeerPulse;
import org.junit.jupiter.api.Test;

/// A warning of pauses delays the detection of nothing but a paused process.
final class NodeBeatsTest {
  private static final NodeAddress NODE = new NodeAddress("127.0.0.1", 7000);
  private static final int USUAL_BEATS = 4;

  private boolean isReachable = true;
  private final PeerPulse pulse = new PeerPulse();
  private final NodeBeats beats = new NodeBeats(pulse, _ -> isReachable);

  NodeBeatsTest() {
    beats.heard(NODE, true);
    beats.warned(NODE, true);
  }

  @Test
  void nodeThatHasWarnedMayPauseForALimitedTime() {
    assertThat(beatsUntilGone()).isEqualTo(NodeBeats.WARNING_BEATS + 1);
    beats.heard(NODE, true);
    assertThat(beatsUntilGone()).isEqualTo(USUAL_BEATS);
  }

  @Test
  void unreachableMachineGetsNoExtraTime() {
    isReachable = false;
    assertThat(beatsUntilGone()).isEqualTo(USUAL_BEATS);
  }

  @Test
  void withdrawnWarningGivesNoExtraTime() {
    beats.warned(NODE, false);
    assertThat(beatsUntilGone()).isEqualTo(USUAL_BEATS);
  }

  @Test
  void closedConnectionEndsAllPatience() {
    beats.beat(false);
    assertThat(beats.expectsPauses()).isTrue();
    beats.lost(NODE);
    assertThat(beatsUntilGone()).isZero();
    beats.beat(true);
    assertThat(beats.expectsPauses()).isFalse();
  }

  /// A busy standby cannot reconnect in time, and must not blame its primary for that.
  @Test
  void ownWarningExcusesOthersOnlyWhileTheyBeat() {
    beats.warned(NODE, false);
    for (int i = 1; i <= USUAL_BEATS; i++) {
      beats.beat(true);
      assertThat(pulse.mayPause(NODE)).isEqualTo(i < USUAL_BEATS);
    }
  }

  private int beatsUntilGone() {
    int count = 0;
    for (; count < 100 && beats.isThere(NODE); count++) {
      beats.beat(false);
    }
    return count;
  }
}
