package io.trivet.raft.agent;

import static io.trivet.raft.Configs.A;
import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Proposal;
import io.trivet.raft.group.RebuildRule;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The quorum is rebuilt from standby b, which has not restarted. It may have been cut off while
/// primary a went on alone (ADR 0042).
final class RebuiltQuorumTest {
  private static final int TICK_MS = 100;

  private final StillClock clock = new StillClock();
  private final DecidingQuorum quorum = new DecidingQuorum();

  @BeforeEach
  void rebuild() {
    AgentSettings settings =
        new AgentSettings(
            List.of(A, B), CommitPolicy.DEFAULT, () -> AgentTimes.DEFAULT, () -> true, () -> true);
    new GroupAgent(
            settings,
            member(B),
            quorum,
            new IdleReplica(),
            new BareListener(),
            clock,
            new Random(1),
            _ -> false)
        .start();
    clock.nowNs += AgentTimes.ns(60_000);
    quorum.commit(RebuildRule.rebuilt(quorum.config));
  }

  @Test
  void survivorYieldsToALongerLog() {
    pass(4_000);
    Proposal longer =
        new Proposal.Report(
            quorum.config.at(), member(A), new LogPosition(3, IdleReplica.END + 1), true);
    quorum.propose(longer, _ -> {});
    pass(4_000);

    assertThat(quorum.nominations).isEmpty();
    assertThat(quorum.config.resume().reports()).hasSize(2);
  }

  @Test
  void survivorRequestsPromotionIfNoOtherCopyReports() {
    pass(6_000);

    assertThat(quorum.nominations).singleElement().isInstanceOf(Proposal.Appoint.class);
  }

  private void pass(int ms) {
    for (int passedMs = 0; passedMs < ms; passedMs += TICK_MS) {
      clock.nowNs += AgentTimes.ns(TICK_MS);
      clock.later.remove().run();
    }
  }
}
