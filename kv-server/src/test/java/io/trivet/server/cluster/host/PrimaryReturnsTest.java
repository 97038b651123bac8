package io.trivet.server.cluster.host;

import static io.trivet.server.cluster.host.Rosters.ACTIVE;
import static io.trivet.server.cluster.host.Rosters.FIRST;
import static io.trivet.server.cluster.host.Rosters.N1;
import static io.trivet.server.cluster.host.Rosters.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.NodeId;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.raft.group.RosterStep;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.Goal;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.Move;
import io.trivet.raft.map.Operation;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.Served;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// When the preferred node n1 asks for its primary, and when n2 returns it.
final class PrimaryReturnsTest {
  private final PrimaryReturns returns =
      new PrimaryReturns(new ClusterTable(N1, new SettableClock()));
  private final HostedShard shard = new HostedShard(1, null);
  private final Copy copy = new Copy();
  private final ClusterTable tableOfN2 = new ClusterTable(N2, new SettableClock());
  private final PrimaryReturns returnsOfN2 = new PrimaryReturns(tableOfN2);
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

  @Test
  void rebalanceIsNotDelayedByEarlierReturns() {
    assertThat(beginsFailover(ACTIVE, 0)).isTrue();
    for (int second = 1; second <= 8; second++) {
      assertThat(beginsFailover(rebalancing(second), second)).as("number " + second).isTrue();
    }
  }

  @Test
  void rebalanceBacksOffAfterItsOwnAttempts() {
    assertThat(beginsFailover(rebalancing(1), 0)).isTrue();
    assertThat(beginsFailover(rebalancing(2), 0)).isTrue();

    assertThat(IntStream.range(0, 15).filter(second -> beginsFailover(rebalancing(2), second)))
        .containsExactly(2, 6, 14);
  }

  @Test
  void automaticReturnStillCountsTheAttemptsOfRebalances() {
    assertThat(beginsFailover(rebalancing(1), 0)).isTrue();
    assertThat(beginsFailover(rebalancing(2), 0)).isTrue();

    assertThat(beginsFailover(ACTIVE, 119)).isFalse();
    assertThat(beginsFailover(ACTIVE, 120)).isTrue();
  }

  @Test
  void longRebalanceReturnsThePrimaryAgainAfterAReturnHasLasted() {
    assertThat(beginsFailover(rebalancing(1), 0)).isTrue();
    copy.status = null;
    host(rebalancing(1), N2, N1, 3, true);
    returnsOfN2.look(rebalancing(1), List.of(shard), true, _ -> true, TimeUnit.MINUTES.toNanos(11));

    assertThat(beginsFailover(rebalancing(1), 12 * 60)).isTrue();
  }

  /// A map whose open operation waits for n1 to be primary.
  private static ClusterMap rebalancing(long id) {
    List<Move> moves = List.of(new Move.Primary(1, N1));
    return new ClusterMap(
        ACTIVE.clusterId(),
        ACTIVE.version(),
        true,
        ACTIVE.keepers(),
        ACTIVE.wantedKeepers(),
        ACTIVE.nodes(),
        List.of(),
        ACTIVE.copies(),
        ACTIVE.lastShard(),
        ACTIVE.shards(),
        List.of(),
        List.of(),
        List.of(),
        new Operation(
            id, new Goal.Rebalance(), "admin", 0, Operation.Status.RUNNING, moves, List.of(), 0, 0),
        ACTIVE.settings());
  }

  /// Whether the primary n2 hands over to n1, which asks for it and has been in sync for a minute.
  private boolean beginsFailover(ClusterMap map, int second) {
    tableOfN2.heard(N1, new Served(List.of(), List.of(1), List.of(1)));
    host(map, N2, N2, 2, false);
    shard.committed = Rosters.config(Rosters.FOUNDING, N2, N1);
    copy.status =
        new RosterStatus(
            shard.committed.shard(), true, new RosterStep.Done(), 60_000, 1, CommitPolicy.DEFAULT);
    int before = copy.begunFailovers;
    returnsOfN2.look(map, List.of(shard), true, _ -> true, TimeUnit.SECONDS.toNanos(second));
    return copy.begunFailovers > before;
  }

  private List<Integer> wanted(ClusterMap map, NodeId primary, int epoch, boolean isPlanned) {
    host(map, N1, primary, epoch, isPlanned);
    returns.look(map, List.of(shard), true, number -> number != unreadableShard, 0);
    return returns.wanted();
  }

  private void host(ClusterMap map, NodeId self, NodeId primary, int epoch, boolean isPlanned) {
    shard.spec = MemberSpec.of(map, map.shard(1), self, new StoredMember(0, Data.PRESENT, 0));
    shard.member = copy;
    List<GroupMember> members = shard.spec.members();
    copy.facts =
        new GroupFacts(
            new GroupSettings(
                "g",
                members.get(self.equals(N1) ? 0 : 1),
                members,
                CommitPolicy.DEFAULT,
                1,
                1,
                1,
                Bootstrap.GROUP,
                0),
            primary.equals(self) ? GroupFacts.Role.PRIMARY : GroupFacts.Role.STANDBY,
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
  }

  /// A running copy that only shows its facts, and counts planned failovers.
  private static final class Copy
      implements MemberRunner.RunningMember, GroupAccess, FailoverControl {
    private final SingleNode rest = new SingleNode();
    private GroupFacts facts;
    private @Nullable RosterStatus status;
    private int begunFailovers;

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
      return this;
    }

    @Override
    public Answer begin(Request request) {
      begunFailovers++;
      return Answer.BEGUN;
    }

    @Override
    public Answer beginFromAnywhere(Consumer<@Nullable String> told) {
      return Answer.BUSY;
    }

    @Override
    public boolean abort() {
      return false;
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
      return status;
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
