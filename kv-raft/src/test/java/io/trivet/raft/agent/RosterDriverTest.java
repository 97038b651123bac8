package io.trivet.raft.agent;

import static io.trivet.raft.Configs.A;
import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.V;
import static io.trivet.raft.Configs.member;
import static io.trivet.raft.Shards.ALL;
import static io.trivet.raft.Shards.Y;
import static io.trivet.raft.Shards.copy;
import static io.trivet.raft.Shards.voter;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.RaftMembership;
import io.trivet.raft.RosterChange;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.Shards;
import io.trivet.raft.group.RosterStep;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// What a primary tells the rule of a move about its copies.
final class RosterDriverTest {
  private final Set<NodeId> backlogged = new HashSet<>(Set.of(Y));

  @Test
  void moveContinuesWhenTheNewCopyHasAppliedItsWal() {
    RosterDriver driver = movingBToY();
    assertThat(driver.evaluate(0, true))
        .isEqualTo(new RosterStep.Wait(RosterStep.Reason.UNAPPLIED_WAL, Y));

    backlogged.clear();

    assertThat(driver.evaluate(0, true))
        .isEqualTo(new RosterStep.Change(new RosterChange.GrantVote(Y)));
  }

  private RosterDriver movingBToY() {
    GroupConfig config = Shards.moving();
    HeldReads quorum = new HeldReads();
    quorum.membership = new RaftMembership(config.roster().version(), true, Set.of(A, B, V, Y));
    Surroundings world =
        new Surroundings(
            new AgentSettings(List.of(A, B), CommitPolicy.DEFAULT, AgentTimes.DEFAULT),
            member(A),
            quorum,
            new Replica(),
            new BareListener(),
            new StillClock(),
            new Random(1),
            _ -> true);
    RosterDriver driver = new RosterDriver(world, config);
    long mapVersion = config.roster().mapVersion();
    driver.intend(
        new ShardIntent(mapVersion, List.of(copy(A), copy(Y), voter(V)), ALL, null, null));
    return driver;
  }

  private final class Replica extends BareReplica {
    @Override
    public boolean hasBacklog(NodeId standby) {
      return backlogged.contains(standby);
    }
  }
}
