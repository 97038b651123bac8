package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.raft.peer.PeerPulse.State;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ElectionPaceTest {
  private static final NodeAddress LEADER = new NodeAddress("127.0.0.1", 1);

  private final PeerPulse pulse = new PeerPulse();
  private final List<Integer> timeouts = new ArrayList<>();

  private ElectionPace pace(int usualMs) {
    pulse.keep();
    return new ElectionPace(usualMs, usualMs, pulse, timeouts::add);
  }

  @Test
  void memberIsPatientWithALeaderAndHardlyAtAllOnceItsNodeIsGone() {
    ElectionPace pace = pace(300);
    pace.follows(null);
    pace.follows(LEADER);
    pulse.set(LEADER, State.BEATS);
    pace.follows(LEADER);
    pulse.set(LEADER, State.GONE);
    pace.follows(LEADER);
    pace.follows(LEADER);
    pace.follows(null);
    pace.leads();
    assertThat(timeouts).containsExactly(300, 1_000, 100, 300, 1_000);
  }

  @Test
  void leaderThatSpeaksAlthoughItsNodeDoesNotBeatIsFollowed() {
    ElectionPace pace = pace(300);
    pulse.set(LEADER, State.BEATS);
    pace.follows(LEADER);
    pulse.set(LEADER, State.GONE);
    pace.follows(LEADER);
    pace.follows(null);
    pace.follows(LEADER);
    pace.follows(LEADER);
    assertThat(timeouts).containsExactly(100, 300, 1_000);
  }

  @Test
  void longTimeoutAppliesOnlyWhileTheLeadersNodeBeats() {
    ElectionPace pace = new ElectionPace(3_000, 600, pulse, timeouts::add);
    pulse.set(LEADER, State.BEATS);
    pace.follows(null);
    pace.follows(LEADER);
    pulse.set(LEADER, State.GONE);
    pace.follows(LEADER);
    pace.follows(null);
    assertThat(timeouts).containsExactly(600, 3_000, 200, 600);
  }

  @Test
  void withoutBeatsNothingChanges() {
    ElectionPace pace = new ElectionPace(300, 300, pulse, timeouts::add);
    pace.follows(null);
    pace.follows(LEADER);
    pace.leads();
    assertThat(timeouts).isEmpty();
  }
}
