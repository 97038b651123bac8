package io.trivet.raft.group;

import static io.trivet.raft.Configs.A;
import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.V;
import static io.trivet.raft.Configs.member;
import static io.trivet.raft.Shards.ALL;
import static io.trivet.raft.Shards.CLONES;
import static io.trivet.raft.Shards.LOWER;
import static io.trivet.raft.Shards.PAIR;
import static io.trivet.raft.Shards.UPPER;
import static io.trivet.raft.Shards.Y;
import static io.trivet.raft.Shards.Z;
import static io.trivet.raft.Shards.after;
import static io.trivet.raft.Shards.copy;
import static io.trivet.raft.Shards.moving;
import static io.trivet.raft.Shards.proposal;
import static io.trivet.raft.Shards.shrinking;
import static io.trivet.raft.Shards.split;
import static io.trivet.raft.Shards.voter;
import static io.trivet.raft.Shards.wanting;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.Configs;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.Incarnation;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Member;
import io.trivet.raft.Outcome;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Proposal;
import io.trivet.raft.Refusal;
import io.trivet.raft.RosterChange;
import io.trivet.raft.RosterChange.AbortSplit;
import io.trivet.raft.RosterChange.ClearSplit;
import io.trivet.raft.RosterChange.Enlist;
import io.trivet.raft.RosterChange.FollowMap;
import io.trivet.raft.RosterChange.GrantVote;
import io.trivet.raft.RosterChange.Initial;
import io.trivet.raft.RosterChange.Retire;
import io.trivet.raft.RosterChange.RevokeVote;
import io.trivet.raft.RosterChange.SetCopy;
import io.trivet.raft.RosterChange.SetVoter;
import io.trivet.raft.ShardMember;
import io.trivet.raft.Shards;
import io.trivet.raft.SlotRange;
import io.trivet.raft.WritePolicy;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// What the quorum commits of a shard's members and slots, and what [LegalStep] lets pass.
final class ShardMachineTest {
  private static final GroupConfig MOVING = moving();
  private static final GroupConfig FOUR_VOTES = after(MOVING, new GrantVote(Y));
  private static final GroupConfig SPLIT = after(PAIR, split(PAIR));

  @Test
  void initialRosterNeedsThePeerVersionAndEveryInSyncCopy() {
    GroupConfig old = Configs.pair(AckLevel.WRITTEN);
    GroupConfig raised = old.withPeerVersion(PeerVersions.WITH_ROSTER);
    Proposal right = initial(old, copy(B));
    assertThat(refusal(old, right)).isEqualTo(Refusal.UNSUPPORTED);
    assertThat(refusal(raised, initial(old, voter(B)))).isEqualTo(Refusal.NOT_A_COPY);
    assertThat(after(raised, right).shard()).isEqualTo(PAIR.shard());
    assertThat(refusal(PAIR, right)).isEqualTo(Refusal.NO_CHANGE);
  }

  @Test
  void neverFollowsAnOlderMap() {
    GroupConfig newer = wanting(PAIR, 2);
    for (RosterChange change : List.of(new Enlist(copy(Y)), new FollowMap(1))) {
      Proposal old = new Proposal.ChangeRoster(newer.at(), A, 5, change, newer.floor());
      assertThat(refusal(newer, old)).isEqualTo(Refusal.OTHER_MAP);
    }
    assertThat(
            refusal(newer, new Proposal.Split(newer.at(), A, 5, 2, UPPER, CLONES, newer.floor())))
        .isEqualTo(Refusal.OTHER_MAP);
  }

  @Test
  void hasOneOpenMoveOrSplit() {
    GroupConfig unpublished = reappointed(SPLIT);
    assertThat(refusal(MOVING, new Enlist(copy(Z)))).isEqualTo(Refusal.OUT_OF_ORDER);
    assertThat(refusal(MOVING, split(MOVING))).isEqualTo(Refusal.OUT_OF_ORDER);
    assertThat(refusal(unpublished, new Enlist(copy(Y)))).isEqualTo(Refusal.OUT_OF_ORDER);
    assertThat(refusal(unpublished, new SetCopy(V))).isEqualTo(Refusal.OUT_OF_ORDER);
    assertThat(refusal(unpublished, new AbortSplit(3))).isEqualTo(Refusal.OUT_OF_ORDER);
    assertThat(after(unpublished, new ClearSplit(2), new Enlist(copy(Y))).roster().newcomer())
        .isNotNull();
  }

  @Test
  void alwaysKeepsThreeVotesAndDistinctPeers() {
    assertThat(refusal(PAIR, new Retire(V))).isEqualTo(Refusal.OUT_OF_ORDER);
    assertThat(refusal(MOVING, new Retire(B))).isEqualTo(Refusal.OUT_OF_ORDER);
    assertThat(refusal(FOUR_VOTES, new RevokeVote(B))).isEqualTo(Refusal.OUT_OF_ORDER);
    assertThat(refusal(PAIR, new Enlist(new ShardMember(Y, copy(B).peer(), true))))
        .isEqualTo(Refusal.OUT_OF_ORDER);
    GroupConfig moved = after(FOUR_VOTES, new Retire(B));
    assertThat(moved.roster().voters()).containsExactly(A, V, Y);
    assertThat(moved.inSync().nodes()).containsExactly(A, Y);
  }

  @Test
  void admitsAndForcesOnlyCopies() {
    assertThat(refusal(PAIR, new Proposal.Admit(PAIR.at(), A, member(V), PAIR.floor())))
        .isEqualTo(Refusal.NOT_A_COPY);
    assertThat(refusal(PAIR, new Proposal.Force(PAIR.at(), member(Y), PAIR.floor())))
        .isEqualTo(Refusal.NOT_A_COPY);
    assertThat(LegalStep.isLegal(PAIR, PAIR.next().withInSync(PAIR.inSync().with(member(V)))))
        .isFalse();
  }

  @Test
  void dropsAnInSyncCopyOnlyWhileEnoughRemain() {
    assertThat(refusal(shrinking(FOUR_VOTES, Y), new Retire(B))).isEqualTo(Refusal.TOO_FEW_COPIES);
    assertThat(refusal(FOUR_VOTES, new Retire(A))).isEqualTo(Refusal.PRIMARY_MISSING);
    assertThat(refusal(PAIR, new SetVoter(B))).isEqualTo(Refusal.TOO_FEW_COPIES);
    GroupConfig one = wanting(PAIR, 1);
    CommitPolicy two = new CommitPolicy(WritePolicy.IN_SYNC, AckLevel.WRITTEN, 2);
    assertThat(refusal(one.withPolicy(two), new SetVoter(B))).isEqualTo(Refusal.TOO_FEW_COPIES);
    GroupConfig sole = after(one, new SetVoter(B));
    assertThat(sole.ackLevel()).isEqualTo(AckLevel.SYNCED);
    assertThat(LegalStep.isLegal(one.withPolicy(two), sole.withPolicy(two))).isFalse();
    assertThat(LegalStep.isLegal(one.withPolicy(two), sole)).isFalse();
  }

  @Test
  void splitReleasesTheEpochShrinksTheRangeAndRaisesTheFloor() {
    assertThat(SPLIT.isReleased()).isTrue();
    assertThat(SPLIT.successor()).isEqualTo(A);
    assertThat(SPLIT.shard().range()).isEqualTo(LOWER);
    assertThat(SPLIT.floor()).isEqualTo(new LogPosition(3, 200));
    assertThat(
            LegalStep.isLegal(PAIR, PAIR.next().withFloor(SPLIT.floor()).withShard(SPLIT.shard())))
        .as("a range that changes while the epoch continues")
        .isFalse();
  }

  @Test
  void splitNeedsACloneOfEveryCopyAndAChildThatIsNotBarred() {
    GroupConfig alone = shrinking(PAIR, B);
    GroupConfig aborted = after(PAIR, new AbortSplit(2));
    assertThat(refusal(alone, split(alone))).isEqualTo(Refusal.BAD_SPLIT);
    assertThat(refusal(aborted, split(aborted))).isEqualTo(Refusal.BAD_SPLIT);
    assertThat(
            refusal(
                PAIR,
                new Proposal.Split(PAIR.at(), A, 5, 2, UPPER, CLONES.without(B), PAIR.floor())))
        .isEqualTo(Refusal.BAD_SPLIT);
    for (SlotRange range : List.of(ALL, LOWER)) {
      assertThat(refusal(PAIR, new Proposal.Split(PAIR.at(), A, 5, 2, range, CLONES, PAIR.floor())))
          .isEqualTo(Refusal.BAD_SPLIT);
    }
  }

  @Test
  void everyNewEpochKeepsTheShardsState() {
    GroupConfig forced = after(SPLIT, new Proposal.Force(SPLIT.at(), member(B), LogPosition.START));
    for (GroupConfig next : List.of(reappointed(SPLIT), forced, RebuildRule.rebuilt(SPLIT))) {
      assertThat(next.shard()).isEqualTo(SPLIT.shard());
      assertThat(next.successor()).isNull();
    }
    assertThat(LegalStep.isLegal(SPLIT, forced.withShard(PAIR.shard()))).isFalse();
  }

  @Test
  void namedCloneBootstrapsTheChildEvenAfterAReboot() {
    UUID storage = Shards.cloneOn(B).incarnation().storageId();
    Member rebooted = new Member(B, new Incarnation(storage, new UUID(2, 2)));
    GroupConfig child = after(GroupConfig.NONE, SplitRule.founding(SPLIT, rebooted));
    assertThat(child.epoch()).isEqualTo(4);
    assertThat(child.inSync()).isEqualTo(InSyncSet.of(Shards.cloneOn(A), rebooted));
    assertThat(child.floor()).isEqualTo(SPLIT.floor());
    assertThat(child.shard().range()).isEqualTo(UPPER);
    assertThat(refusal(GroupConfig.NONE, SplitRule.founding(SPLIT, member(B))))
        .isEqualTo(Refusal.NOT_VOUCHED);
    assertThat(refusal(child, SplitRule.founding(SPLIT, Shards.cloneOn(A))))
        .isEqualTo(Refusal.OVERTAKEN);
  }

  @Test
  void releaseNamesOnlyAnInSyncSuccessorAndNotToOlderPeers() {
    Proposal toB = new Proposal.Release(PAIR.at(), A, PAIR.floor(), B);
    assertThat(after(PAIR, toB).successor()).isEqualTo(B);
    assertThat(refusal(Configs.pair(AckLevel.WRITTEN), toB)).isEqualTo(Refusal.UNSUPPORTED);
    assertThat(refusal(PAIR, new Proposal.Release(PAIR.at(), A, PAIR.floor(), V)))
        .isEqualTo(Refusal.NOT_VOUCHED);
  }

  private static Proposal initial(GroupConfig config, ShardMember second) {
    Initial initial = new Initial(List.of(copy(A), second, voter(V)), ALL);
    return new Proposal.ChangeRoster(config.at(), A, 5, initial, config.floor());
  }

  private static GroupConfig reappointed(GroupConfig config) {
    return after(config, new Proposal.Appoint(config.at(), member(A), config.inSync()));
  }

  private static Refusal refusal(GroupConfig config, RosterChange change) {
    return refusal(config, proposal(config, change));
  }

  private static Refusal refusal(GroupConfig config, Proposal proposal) {
    return ((Outcome.Rejected) GroupConfigMachine.apply(config, proposal)).reason();
  }
}
