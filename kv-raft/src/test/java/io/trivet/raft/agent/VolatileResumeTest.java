package io.trivet.raft.agent;

import static io.trivet.raft.Configs.A;
import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Incarnation;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.Proposal;
import io.trivet.raft.Shards;
import io.trivet.raft.group.Lineage;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Without persistence, standby b has restarted and received some frames; then primary a has
/// restarted empty. A third copy outside the in-sync set may have much more data (ADR 0080).
final class VolatileResumeTest {
  private static final int TICK_MS = 100;

  private final StillClock clock = new StillClock();
  private final DecidingQuorum quorum = new DecidingQuorum();
  private List<NodeId> staleCopies = List.of(new NodeId("c"));

  @Test
  void partlyRefilledCopyResumesOnlyWhenTheOthersAreEmpty() {
    start(member(B, 1, 2));
    quorum.propose(
        new Proposal.Report(quorum.config.at(), member(A), new LogPosition(0, 0), true), _ -> {});

    pass(10_000);
    assertThat(quorum.config.resume().reports()).hasSize(2);
    assertThat(quorum.nominations).isEmpty();

    staleCopies = List.of();
    pass(2_000);
    assertThat(quorum.nominations).hasSize(1);
  }

  @Test
  void theChildOfASplitResumesAfterAllItsClonesWereLost() {
    quorum.config = GroupConfig.NONE;
    staleCopies = List.of();
    start(restartedClone(B)).foundChild(Shards.after(Shards.PAIR, Shards.split(Shards.PAIR)));
    pass(4_000);
    assertThat(quorum.nominations).as("while another clone may bootstrap it").isEmpty();

    quorum.keeps = Proposal.Resume.class::isInstance;
    pass(3_000);
    assertThat(quorum.config.inSync()).isEqualTo(Shards.CLONES);
    assertThat(quorum.nominations).as("before the other copy has reported").isEmpty();

    quorum.propose(
        new Proposal.Report(quorum.config.at(), restartedClone(A), LogPosition.START, true, true),
        _ -> {});
    pass(2_000);
    assertThat(
            Shards.after(quorum.config, quorum.nominations.getFirst())
                .vouchesFor(restartedClone(B)))
        .isTrue();
  }

  private static Member restartedClone(NodeId node) {
    Incarnation lost = Shards.cloneOn(node).incarnation();
    return new Member(
        node,
        new Incarnation(
            Incarnation.renewedOnSameDisk(lost.storageId(), new Random(1)), lost.bootId()));
  }

  private GroupAgent start(Member self) {
    AgentSettings settings =
        new AgentSettings(
            List.of(A, B), CommitPolicy.DEFAULT, () -> AgentTimes.DEFAULT, () -> true, () -> true);
    GroupAgent agent =
        new GroupAgent(
            settings,
            self,
            quorum,
            new Copy(),
            new BareListener(),
            clock,
            new Random(1),
            _ -> false);
    agent.start();
    return agent;
  }

  private void pass(int ms) {
    for (int passedMs = 0; passedMs < ms; passedMs += TICK_MS) {
      clock.nowNs += AgentTimes.ns(TICK_MS);
      clock.later.remove().run();
    }
  }

  private final class Copy extends IdleReplica {
    private final boolean isEmpty = quorum.config.epoch() == 0;

    @Override
    public Lineage lineage() {
      return isEmpty ? new Lineage(List.of(), 0) : super.lineage();
    }

    @Override
    public boolean isVolatile() {
      return true;
    }

    @Override
    public List<NodeId> staleCopies(GroupConfig config) {
      return staleCopies;
    }
  }
}
