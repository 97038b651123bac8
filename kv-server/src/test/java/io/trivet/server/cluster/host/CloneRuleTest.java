package io.trivet.server.cluster.host;

import static io.trivet.server.cluster.host.Rosters.ACTIVE;
import static io.trivet.server.cluster.host.Rosters.FOUNDING;
import static io.trivet.server.cluster.host.Rosters.N1;
import static io.trivet.server.cluster.host.Rosters.N2;
import static io.trivet.server.cluster.host.Rosters.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Incarnation;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Roster;
import io.trivet.raft.SlotRange;
import io.trivet.raft.SplitRecord;
import io.trivet.raft.map.MapShard;
import io.trivet.server.replication.CloneStatus;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// What n2 does with its clone for child 2 (E10).
final class CloneRuleTest {
  private static final MemberStep REST = new MemberStep.Rest();
  private static final MemberStep DISCARD = new MemberStep.DiscardClone();
  private static final SlotRange UPPER = new SlotRange(8192, 16383);
  private static final MapShard PENDING =
      new MapShard(
          2,
          "",
          List.of(UPPER),
          MapShard.State.PENDING,
          1,
          ACTIVE.shard(1).placement(),
          N1,
          MapShard.Versions.FIRST);
  private static final MapShard CANCELLED = PENDING.withState(MapShard.State.CANCELLED);
  private static final MapShard PUBLISHED = PENDING.withState(MapShard.State.ACTIVE);
  private static final GroupConfig NONE = GroupConfig.NONE;
  private static final GroupConfig PARENT = config(FOUNDING, N1, N2);
  private static final Incarnation NAMED = PARENT.inSync().find(N2).incarnation();
  private static final Incarnation OTHER = new Incarnation(new UUID(9, 9), new UUID(2, 2));
  private static final GroupConfig SPLIT =
      PARENT.withShard(
          PARENT
              .shard()
              .withSplit(
                  new SplitRecord(
                      2, UPPER, 1, new LogPosition(1, 700), PARENT.policy(), PARENT.inSync())));

  @Test
  void beginsOnlyForAPendingChildWithAQuorumWhileAllCopiesAreInSync() {
    assertThat(withoutClone(PENDING, PARENT, true)).isEqualTo(new MemberStep.BeginClone(1, 1));
    assertThat(withoutClone(PENDING, PARENT, false)).isEqualTo(REST);
    assertThat(withoutClone(CANCELLED, PARENT, true)).isEqualTo(REST);
    assertThat(withoutClone(PENDING, config(FOUNDING, N2), true)).isEqualTo(REST);
    assertThat(withoutClone(PENDING, SPLIT, true)).as("after a lost disk").isEqualTo(REST);
  }

  @Test
  void cancellationDiscardsNothingBeforeTheParentHasCommittedIt() {
    GroupConfig aborted = PARENT.withShard(PARENT.shard().withSplitClosed(2));

    assertThat(next(CANCELLED, NAMED, PARENT, NONE)).isEqualTo(REST);
    assertThat(next(CANCELLED, NAMED, aborted, NONE)).isEqualTo(DISCARD);
    assertThat(next(CANCELLED, NAMED, SPLIT, NONE)).isEqualTo(new MemberStep.AdoptClone(700));
    assertThat(next(PENDING, OTHER, SPLIT, NONE)).isEqualTo(DISCARD);
  }

  @Test
  void childDecidesForANodeThatHasMissedTheRecord() {
    assertThat(next(PUBLISHED, NAMED, NONE, NONE)).isEqualTo(REST);
    assertThat(next(PUBLISHED, NAMED, NONE, config(FOUNDING, N1, N2)))
        .isEqualTo(new MemberStep.AdoptClone(0));
  }

  /// If n1 loses its disk meanwhile, the clone is all that is left of the child's keys.
  @Test
  void cloneOutsideTheInSyncSetIsAdoptedUntilTheRosterHasDroppedItsCopy() {
    Roster asVoter = FOUNDING.with(FOUNDING.find(N2).withoutCopy(), 5);
    Roster withNewCopy = FOUNDING.with(FOUNDING.find(N2).withCopy(7), 7);

    assertThat(next(PUBLISHED, NAMED, NONE, config(FOUNDING, N1)))
        .isEqualTo(new MemberStep.AdoptClone(0));
    assertThat(next(PUBLISHED, OTHER, NONE, config(FOUNDING, N1, N2)))
        .as("after a rebuild of the quorum, which knows no storage id")
        .isEqualTo(new MemberStep.AdoptClone(0));
    for (Roster roster : List.of(asVoter, withNewCopy, Rosters.moved(7))) {
      assertThat(next(PUBLISHED, NAMED, NONE, config(roster, N1))).isEqualTo(DISCARD);
    }
  }

  @Test
  void memberGetsNoEmptyCopyAndIsNotDeletedWhileItHasAClone() {
    MemberStep clear = new MemberStep.Clear(true, StoredMember.unrecorded(true));
    var split = new CloneRule.State(closed(NAMED), false, NONE, false);

    assertThat(CloneRule.next(PUBLISHED, N2, member(NONE, true), split, clear)).isEqualTo(REST);
    assertThat(
            CloneRule.next(
                null, N2, member(NONE, true), split, new MemberStep.Retire(null, 0, false)))
        .isEqualTo(DISCARD);
  }

  @Test
  void closedCloneGoesInItsOwnEpochOnlyWhenThePrimaryHasReleasedIt() {
    var released = new CloneRule.State(closed(NAMED), true, PARENT, true);

    assertThat(next(PENDING, NAMED, PARENT, NONE)).isEqualTo(REST);
    assertThat(CloneRule.next(PENDING, N2, member(NONE, true), released, REST)).isEqualTo(DISCARD);
  }

  private static MemberStep withoutClone(MapShard shard, GroupConfig parent, boolean hasQuorum) {
    return CloneRule.next(
        shard, N2, member(NONE, hasQuorum), new CloneRule.State(null, false, parent, true), REST);
  }

  private static MemberStep next(
      MapShard shard, Incarnation clone, GroupConfig parent, GroupConfig child) {
    return CloneRule.next(
        shard,
        N2,
        member(child, true),
        new CloneRule.State(closed(clone), false, parent, true),
        REST);
  }

  private static MemberDiff.State member(GroupConfig child, boolean isCurrent) {
    return new MemberDiff.State(StoredMember.unrecorded(false), null, child, isCurrent);
  }

  private static CloneStatus closed(Incarnation clone) {
    return new CloneStatus(2, 1, clone, CloneStatus.State.CLOSED, 0);
  }
}
