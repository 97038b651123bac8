package io.trivet.server.cluster.host;

import static io.trivet.server.cluster.host.Rosters.ACTIVE;
import static io.trivet.server.cluster.host.Rosters.FIRST;
import static io.trivet.server.cluster.host.Rosters.FOUNDING;
import static io.trivet.server.cluster.host.Rosters.N1;
import static io.trivet.server.cluster.host.Rosters.N2;
import static io.trivet.server.cluster.host.Rosters.N3;
import static io.trivet.server.cluster.host.Rosters.N4;
import static io.trivet.server.cluster.host.Rosters.config;
import static io.trivet.server.cluster.host.Rosters.moved;
import static io.trivet.server.cluster.host.Rosters.withNewcomer;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MemberRole;
import io.trivet.server.cluster.Maps;
import io.trivet.server.cluster.host.StoredMember.Data;
import io.trivet.server.config.GroupSettings.Bootstrap;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The steps of a host (E7, E8).
final class MemberDiffTest {
  private static final MemberStep REST = new MemberStep.Rest();
  private static final StoredMember FOUNDER = new StoredMember(0, Data.PRESENT, 0);
  private static final StoredMember VOTER = new StoredMember(0, Data.NONE, 0);
  private static final ClusterMap MOVING = Maps.exchanged(ACTIVE, 1, N2, N4);
  private static final ClusterMap MOVED = Maps.reported(MOVING, 1, 9);
  private static final String GROUP = FIRST.groupId(FIRST.shard(1));

  @Test
  void onlyTheFoundersOfAShardWithoutARosterMayBootstrapIt() {
    assertThat(started(FIRST, N2, null).bootstrap()).isEqualTo(Bootstrap.GROUP);
    assertThat(started(FIRST, N2, null).hasCopy()).isTrue();
    assertThat(started(FIRST, N3, StoredMember.unrecorded(true)).hasCopy()).isFalse();
    assertThat(stopped(FIRST, N4, null)).isEqualTo(REST);

    MemberSpec wiped = started(ACTIVE, N2, null);
    assertThat(wiped.bootstrap()).isEqualTo(Bootstrap.NOTHING);
    assertThat(wiped.hasCopy()).as("before a roster has said so").isFalse();
    assertThat(wiped.required()).isEqualTo(MemberRole.COPY);
  }

  @Test
  void newcomerVotesFirstAndGetsItsCopyFromACurrentRoster() {
    MemberSpec spec = started(MOVING, N4, null);
    assertThat(spec.hasCopy()).isFalse();
    assertThat(spec.required()).as("for readiness").isEqualTo(MemberRole.NONE);
    StoredMember stored = StoredMember.unrecorded(false);
    GroupConfig enlisted = config(withNewcomer(5), N1, N2);
    assertThat(MemberDiff.next(MOVING, N4, 1, new MemberDiff.State(stored, spec, enlisted, false)))
        .as("a replayed roster may name an earlier enlistment")
        .isEqualTo(REST);

    StoredMember recorded = new StoredMember(5, Data.NONE, 5);
    StoredMember copy = recorded.with(Data.PRESENT);
    assertThat(running(MOVING, N4, stored, enlisted)).isEqualTo(new MemberStep.Store(recorded));
    assertThat(running(MOVING, N4, recorded, enlisted)).isEqualTo(new MemberStep.Clear(true, copy));
    assertThat(MemberDiff.next(MOVING, N4, 1, new MemberDiff.State(copy, spec, enlisted, true)))
        .isEqualTo(new MemberStep.Reopen(started(MOVING, N4, copy)));
    assertThat(started(MOVING, N4, copy).copyVersion()).isEqualTo(5);
    assertThat(running(MOVING, N4, copy, enlisted)).isEqualTo(REST);
  }

  @Test
  void leavingCopyCountsForReadinessWhileItHasItsData() {
    assertThat(started(MOVING, N2, FOUNDER).isLeavingCopy()).isTrue();
    assertThat(started(MOVING, N1, FOUNDER).isLeavingCopy()).as("one that stays").isFalse();
    assertThat(started(MOVING, N2, VOTER).isLeavingCopy()).as("once dropped").isFalse();
    assertThat(started(MOVING, N4, new StoredMember(5, Data.PRESENT, 5)).isLeavingCopy()).isFalse();
  }

  @Test
  void intentDeletesNothing() {
    assertThat(started(MOVING, N2, FOUNDER).hasCopy()).isTrue();
    assertThat(running(MOVING, N2, FOUNDER, config(withNewcomer(5), N1))).isEqualTo(REST);
    assertThat(running(Maps.exchanged(ACTIVE, 1, N2, N3), N2, FOUNDER, config(FOUNDING, N1)))
        .isEqualTo(REST);
    assertThat(stopped(MOVING, N2, null)).as("a lost member that is to leave").isEqualTo(REST);
  }

  @Test
  void droppedCopyIsRecordedThenClosedThenDeletedWhileItsVoteStays() {
    GroupConfig retired = config(moved(9), N1, N4);
    StoredMember dropped = FOUNDER.with(Data.DROPPED);
    assertThat(running(MOVING, N2, FOUNDER, retired)).isEqualTo(new MemberStep.Store(dropped));
    var open = new MemberDiff.State(dropped, started(MOVING, N2, FOUNDER), retired, true);
    assertThat(MemberDiff.next(MOVING, N2, 1, open))
        .isEqualTo(new MemberStep.Reopen(started(MOVING, N2, VOTER)));
    assertThat(started(MOVING, N2, dropped).hasCopy()).as("after a crash").isFalse();
    assertThat(running(MOVING, N2, dropped, GroupConfig.NONE))
        .isEqualTo(new MemberStep.Clear(false, VOTER));
    assertThat(running(MOVING, N2, VOTER, retired)).as("Raft may need it").isEqualTo(REST);
  }

  @Test
  void memberGoesWhenTheMapReportsASettledRosterThatIsNewerThanItsEnlistment() {
    MemberStep retire = new MemberStep.Retire(GROUP, 9, false);
    assertThat(stopped(MOVED, N2, FOUNDER)).isEqualTo(retire);
    assertThat(stopped(Maps.exchanged(MOVED, 1, N4, N2), N2, FOUNDER))
        .as("listed again")
        .isEqualTo(retire);

    MemberSpec unlisted = started(ACTIVE, N4, new StoredMember(5, Data.PRESENT, 5));
    assertThat(unlisted.hasCopy()).as("by a map that was recovered from before").isTrue();
    assertThat(unlisted.portOffset()).isZero();
  }

  @Test
  void memberThatIsEnlistedAgainStartsEmpty() {
    StoredMember former = new StoredMember(5, Data.PRESENT, 5);
    assertThat(running(MOVING, N4, former, config(withNewcomer(12), N1)))
        .isEqualTo(new MemberStep.Retire(GROUP, 12, false));
    assertThat(running(MOVING, N4, former, config(withNewcomer(12), N4)))
        .as("an old disk, while the shard counts on the node")
        .isEqualTo(new MemberStep.Retire(GROUP, 12, true));
  }

  @Test
  void lostRecordCostsNoData() {
    StoredMember lost = StoredMember.unrecorded(true);
    assertThat(started(MOVING, N4, lost).hasCopy()).isTrue();
    assertThat(running(MOVING, N4, lost, config(withNewcomer(5), N4)))
        .isEqualTo(new MemberStep.Store(new StoredMember(5, Data.PRESENT, 5)));
  }

  @Test
  void copyWithoutARecordThatARecoveredMapLacksIsSetAside() {
    assertThat(stopped(MOVED.recovered(), N2, StoredMember.unrecorded(true)))
        .isEqualTo(new MemberStep.Retire(GROUP, 9, true));
  }

  @Test
  void copyThatARebuiltQuorumDropsIsSetAside() {
    long rebuilt = 1_000_000_009;
    assertThat(running(MOVING, N2, FOUNDER, config(moved(rebuilt), N1)))
        .isEqualTo(new MemberStep.Store(FOUNDER.with(Data.DOUBTFUL)));
    assertThat(stopped(Maps.reported(MOVING, 1, rebuilt), N2, FOUNDER))
        .isEqualTo(new MemberStep.Retire(GROUP, rebuilt, true));
  }

  @Test
  void directoryOfAShardThatTheMapHasNeverHadIsLeftAlone() {
    var state = new MemberDiff.State(FOUNDER, null, GroupConfig.NONE, false);
    assertThat(MemberDiff.next(ACTIVE, N1, 2, state)).isEqualTo(REST);
    assertThat(stopped(FIRST, N4, StoredMember.unrecorded(true))).isEqualTo(REST);
  }

  @Test
  void abortedChildGoesButAShardThatARecoveryHasLostStays() {
    MapShard later = MapShard.of(3, FIRST.shard(1).slots(), List.of(N1), List.of(N2, N3));
    ClusterMap map = ACTIVE.edit().put(later).build();
    Function<StoredMember, MemberStep> next =
        stored ->
            MemberDiff.next(
                map, N1, 2, new MemberDiff.State(stored, null, GroupConfig.NONE, false));
    assertThat(next.apply(StoredMember.unrecorded(false)))
        .isEqualTo(new MemberStep.Retire(null, 0, false));
    assertThat(next.apply(StoredMember.unrecorded(true))).isEqualTo(REST);
    assertThat(next.apply(VOTER)).isEqualTo(REST);
  }

  /// The other copies may wait for its report before one of them becomes primary (I38).
  @Test
  void bootstrappedChildGetsAnEmptyCopyWhereTheCloneIsLost() {
    MapShard child =
        new MapShard(
            2,
            "",
            List.of(new SlotRange(8192, 16383)),
            MapShard.State.PENDING,
            1,
            ACTIVE.shard(1).placement(),
            N1,
            MapShard.Versions.FIRST);
    ClusterMap map = ACTIVE.edit().put(child).build();
    BiFunction<StoredMember, GroupConfig, MemberStep> next =
        (stored, committed) -> {
          MemberSpec spec = MemberSpec.of(map, child, N2, stored);
          return MemberDiff.next(map, N2, 2, new MemberDiff.State(stored, spec, committed, true));
        };
    StoredMember wiped = StoredMember.unrecorded(false);
    GroupConfig bootstrapped = config(FOUNDING, N1, N2);
    assertThat(next.apply(wiped, GroupConfig.NONE)).isEqualTo(REST);
    assertThat(next.apply(wiped, bootstrapped)).isEqualTo(new MemberStep.Store(VOTER));
    assertThat(next.apply(VOTER, bootstrapped)).isEqualTo(new MemberStep.Clear(true, FOUNDER));
    assertThat(next.apply(StoredMember.unrecorded(true), bootstrapped)).isEqualTo(REST);
  }

  private static MemberStep stopped(ClusterMap map, NodeId node, @Nullable StoredMember stored) {
    return MemberDiff.next(
        map, node, 1, new MemberDiff.State(stored, null, GroupConfig.NONE, false));
  }

  private static MemberSpec started(ClusterMap map, NodeId node, @Nullable StoredMember stored) {
    return ((MemberStep.Start) stopped(map, node, stored)).spec();
  }

  private static MemberStep running(
      ClusterMap map, NodeId node, StoredMember stored, GroupConfig committed) {
    MemberSpec spec = MemberSpec.of(map, map.shard(1), node, stored);
    return MemberDiff.next(map, node, 1, new MemberDiff.State(stored, spec, committed, true));
  }
}
