package io.trivet.server.cluster.host;

import static io.trivet.server.cluster.host.Rosters.ACTIVE;
import static io.trivet.server.cluster.host.Rosters.FIRST;
import static io.trivet.server.cluster.host.Rosters.N1;
import static io.trivet.server.cluster.host.Rosters.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.NodeId;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.host.StoredMember.Data;
import io.trivet.server.commit.StandbyCopies;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.config.GroupSettings.Bootstrap;
import io.trivet.server.view.FailoverControl;
import io.trivet.server.view.ForceControl;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.PolicyControl;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.SingleNode;
import io.trivet.storage.time.SettableClock;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// When the preferred node n1 asks for its primary.
final class PrimaryReturnsTest {
  private final PrimaryReturns returns =
      new PrimaryReturns(new ClusterTable(N1, new SettableClock()));
  private final HostedShard shard = new HostedShard(1, null);
  private final Copy copy = new Copy();
  private int unreadableShard;

  @Test
  void asksAfterItsRestartAndAfterAFailure() {
    assertThat(wanted(ACTIVE, N2, 2, true)).as("it handed over when it stopped").containsExactly(1);
    assertThat(wanted(ACTIVE, N1, 3, true)).isEmpty();
    assertThat(wanted(ACTIVE, N2, 4, false)).containsExactly(1);
  }

  @Test
  void asksOnlyWhileItCanReadTheRemoteValuesOfThatShard() {
    unreadableShard = 1;
    assertThat(wanted(ACTIVE, N2, 2, false)).isEmpty();
    unreadableShard = 2;
    assertThat(wanted(ACTIVE, N2, 2, false)).containsExactly(1);
  }

  @Test
  void manualFailoverSuspendsItUntilAnOperatorRebalances() {
    assertThat(wanted(ACTIVE, N1, 1, false)).isEmpty();
    assertThat(wanted(ACTIVE, N2, 2, true)).isEmpty();
    assertThat(wanted(ACTIVE, N2, 3, false)).isEmpty();

    MapShard rebalanced = ACTIVE.shard(1).withVersions(new MapShard.Versions(1, 1, 0, 4));
    assertThat(wanted(ACTIVE.edit().put(rebalanced).build(), N2, 3, false)).containsExactly(1);
  }

  @Test
  void needsNoTimerOnlyWhileThePreferredNodeServes() {
    wanted(ACTIVE, N1, 1, false);
    assertThat(returns.isSettled()).isTrue();
    wanted(ACTIVE, N2, 2, false);
    assertThat(returns.isSettled()).isFalse();
    wanted(ACTIVE, N1, 3, true);
    assertThat(returns.isSettled()).isTrue();
  }

  @Test
  void asksForNothingThatAnOlderNodeCouldNotRead() {
    assertThat(wanted(FIRST, N2, 2, false)).isEmpty();
  }

  private List<Integer> wanted(ClusterMap map, NodeId primary, int epoch, boolean isPlanned) {
    shard.spec = MemberSpec.of(map, map.shard(1), N1, new StoredMember(0, Data.PRESENT, 0));
    shard.member = copy;
    List<GroupMember> members = shard.spec.members();
    copy.facts =
        new GroupFacts(
            new GroupSettings(
                "g",
                members.getFirst(),
                members,
                CommitPolicy.DEFAULT,
                1,
                1,
                1,
                Bootstrap.GROUP,
                0),
            primary.equals(N1) ? GroupFacts.Role.PRIMARY : GroupFacts.Role.STANDBY,
            epoch,
            primary,
            true,
            List.of(N1, N2),
            0,
            GroupFacts.LogEnds.NONE,
            List.of(),
            GroupFacts.Link.NONE,
            GroupFacts.Failover.NONE,
            new GroupFacts.PrimaryChange(epoch, null, primary, 0, isPlanned, false));
    returns.look(map, List.of(shard), true, number -> number != unreadableShard, 0);
    return returns.wanted();
  }

  /// A running copy that only shows its facts.
  private static final class Copy implements MemberRunner.RunningMember, GroupAccess {
    private final SingleNode rest = new SingleNode();
    private GroupFacts facts;

    @Override
    public GroupFacts facts() {
      return facts;
    }

    @Override
    public ServingState serving() {
      return role() == GroupFacts.Role.PRIMARY
          ? ServingState.SERVING
          : new ServingState.Unsettled();
    }

    @Override
    public StandbyCopies copies() {
      return rest.copies();
    }

    @Override
    public FailoverControl failovers() {
      return rest;
    }

    @Override
    public @Nullable ForceControl forces() {
      return null;
    }

    @Override
    public @Nullable PolicyControl policies() {
      return null;
    }

    @Override
    public GroupAccess group() {
      return this;
    }

    @Override
    public @Nullable RosterStatus rosterStatus() {
      return null;
    }

    @Override
    public @Nullable SplitCopy splitCopy() {
      return null;
    }

    @Override
    public void update(MemberSpec spec) {}

    @Override
    public void reopen(MemberSpec spec, Runnable done) {}

    @Override
    public void stop(Runnable done) {}
  }
}
