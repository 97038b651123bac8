package io.trivet.raft.agent;

import static io.trivet.raft.Configs.A;
import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.Configs;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Outcome;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Proposal;
import io.trivet.raft.group.EpochFence;
import io.trivet.raft.group.GroupConfigMachine;
import io.trivet.raft.group.Lineage;
import io.trivet.raft.group.Lineage.EpochStart;
import io.trivet.raft.group.RebuildRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The quorum is rebuilt from standby b, which has not restarted. It may have been cut off while
/// primary a went on alone (ADR 0042).
final class RebuiltQuorumTest {
  private static final long END = 200;
  private static final int TICK_MS = 100;

  private final StillClock clock = new StillClock();
  private final Quorum quorum = new Quorum();

  @BeforeEach
  void rebuild() {
    AgentSettings settings =
        new AgentSettings(
            List.of(A, B), CommitPolicy.DEFAULT, AgentTimes.DEFAULT, () -> true, () -> true);
    new GroupAgent(
            settings,
            member(B),
            quorum,
            new Copy(),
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
        new Proposal.Report(quorum.config.at(), member(A), new LogPosition(3, END + 1), true);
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

  /// Decides at once, except on nominations, which it only keeps.
  private static final class Quorum implements ConfigQuorum {
    final List<Proposal> nominations = new ArrayList<>();
    GroupConfig config = pairThatCanReport();
    private Consumer<GroupConfig> watcher = _ -> {};

    private static GroupConfig pairThatCanReport() {
      GroupConfig pair = Configs.pair(AckLevel.WRITTEN);
      return new GroupConfig(pair.at(), A, false, pair.inSync(), pair.policy(), pair.floor(), 0)
          .withPeerVersion(PeerVersions.WITH_RECOVERY);
    }

    void commit(GroupConfig next) {
      config = next;
      watcher.accept(next);
    }

    @Override
    public void propose(Proposal proposal, Consumer<Outcome> decided) {
      if (proposal.beginsEpoch()) {
        nominations.add(proposal);
        return;
      }
      Outcome outcome = GroupConfigMachine.apply(config, proposal);
      if (outcome instanceof Outcome.Committed(GroupConfig next)) {
        commit(next);
      }
      decided.accept(outcome);
    }

    @Override
    public void watch(Consumer<GroupConfig> added) {
      watcher = added;
    }

    @Override
    public void read(Consumer<Reading> answered) {
      answered.accept(new Reading.Confirmed(config));
    }

    @Override
    public void close() {}
  }

  private static final class Copy extends BareReplica {
    @Override
    public Lineage lineage() {
      return new Lineage(List.of(new EpochStart(2, 0), new EpochStart(3, 100)), END);
    }

    @Override
    public long writtenSequence() {
      return END;
    }

    @Override
    public long durableSequence() {
      return END;
    }

    @Override
    public EpochFence fence() {
      return EpochFence.OPEN;
    }

    @Override
    public void saveFence(EpochFence fence, Runnable done) {
      done.run();
    }

    @Override
    public void detach(Runnable done) {
      done.run();
    }

    @Override
    public void sync(Runnable done) {
      done.run();
    }
  }
}
