package io.trivet.raft.group;

import static io.trivet.raft.Configs.A;
import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.V;
import static io.trivet.raft.Configs.member;
import static io.trivet.raft.Shards.ALL;
import static io.trivet.raft.Shards.LOWER;
import static io.trivet.raft.Shards.PAIR;
import static io.trivet.raft.Shards.UPPER;
import static io.trivet.raft.Shards.Y;
import static io.trivet.raft.Shards.Z;
import static io.trivet.raft.Shards.admitting;
import static io.trivet.raft.Shards.after;
import static io.trivet.raft.Shards.copy;
import static io.trivet.raft.Shards.moving;
import static io.trivet.raft.Shards.shrinking;
import static io.trivet.raft.Shards.split;
import static io.trivet.raft.Shards.voter;
import static io.trivet.raft.Shards.wanting;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.Configs;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.Proposal;
import io.trivet.raft.RaftMembership;
import io.trivet.raft.RosterChange;
import io.trivet.raft.RosterChange.AbortSplit;
import io.trivet.raft.RosterChange.ClearSplit;
import io.trivet.raft.RosterChange.Enlist;
import io.trivet.raft.RosterChange.FollowMap;
import io.trivet.raft.RosterChange.GrantVote;
import io.trivet.raft.RosterChange.Retire;
import io.trivet.raft.RosterChange.RevokeVote;
import io.trivet.raft.RosterChange.SetCopy;
import io.trivet.raft.RosterChange.SetVoter;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardIntent.PendingSplit;
import io.trivet.raft.ShardMember;
import io.trivet.raft.SlotRange;
import io.trivet.raft.WritePolicy;
import io.trivet.raft.group.RosterStep.Change;
import io.trivet.raft.group.RosterStep.Done;
import io.trivet.raft.group.RosterStep.MovePrimary;
import io.trivet.raft.group.RosterStep.PrepareSplit;
import io.trivet.raft.group.RosterStep.Reason;
import io.trivet.raft.group.RosterStep.Wait;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The steps of moves, repairs and splits, and what each waits for.
final class RosterRuleTest {
  private static final List<NodeId> NODES = List.of(A, B, V, Y, Z, new NodeId("w"));
  private static final List<ShardMember> AS_IT_IS = List.of(copy(A), copy(B), voter(V));
  private static final List<ShardMember> B_TO_Y = List.of(copy(A), copy(Y), voter(V));
  private static final GroupConfig ENLISTED = after(PAIR, new Enlist(copy(Y)));
  private static final GroupConfig FOUR_VOTES = after(moving(), new GrantVote(Y));

  @Test
  void movesAStandbyStepByStep() {
    assertThat(next(PAIR, B_TO_Y)).isEqualTo(new Change(new Enlist(copy(Y))));
    assertThat(next(ENLISTED, B_TO_Y, Y)).isEqualTo(new Wait(Reason.MEMBER_BEHIND, Y));
    assertThat(next(ENLISTED, B_TO_Y)).isEqualTo(new Wait(Reason.COPY_BEHIND, Y));
    assertThat(next(moving(), B_TO_Y)).isEqualTo(new Change(new GrantVote(Y)));
    assertThat(next(FOUR_VOTES, B_TO_Y, V)).isEqualTo(new Wait(Reason.MEMBER_BEHIND, V));
    assertThat(next(FOUR_VOTES, B_TO_Y)).isEqualTo(new Change(new Retire(B)));
    assertThat(next(after(FOUR_VOTES, new Retire(B)), B_TO_Y)).isEqualTo(new Done());
  }

  @Test
  void copyThatIsReadyToServeStaysUntilItsSuccessorHasAppliedItsWal() {
    Wait forY = new Wait(Reason.UNAPPLIED_WAL, Y);
    Change grant = new Change(new GrantVote(Y));
    assertThat(nextWithBacklog(moving(), B_TO_Y, Y)).isEqualTo(forY);
    assertThat(nextWithBacklog(moving(), List.of(copy(B), copy(Y), voter(V)), Y)).isEqualTo(forY);
    assertThat(nextWithBacklog(moving(), B_TO_Y, B, Y)).isEqualTo(grant);
    assertThat(nextWithBacklog(shrinking(moving(), B), B_TO_Y, Y)).isEqualTo(grant);
    assertThat(nextWithBacklog(moving(), AS_IT_IS, Y)).isEqualTo(new Change(new Retire(Y)));
  }

  @Test
  void reportAboutAnEarlierRosterProvesNothing() {
    ShardProgress earlier = progress(stable(moving()));
    assertThat(RosterRule.next(FOUR_VOTES, intent(PAIR, B_TO_Y), earlier))
        .isEqualTo(new Wait(Reason.RAFT_MEMBERSHIP, null));
  }

  @Test
  void leavingPrimaryHandsOverBeforeTheMoveUnlessThatWouldDelayTheNewCopy() {
    List<ShardMember> aToY = List.of(copy(B), copy(Y), voter(V));
    Change enlist = new Change(new Enlist(copy(Y)));
    assertThat(next(PAIR, aToY)).isEqualTo(new MovePrimary(B));
    assertThat(next(shrinking(PAIR, B), aToY)).isEqualTo(enlist);
    assertThat(next(PAIR, List.of(copy(Y), copy(Z), voter(V)))).isEqualTo(enlist);
    ShardProgress unarchived = new ShardProgress(stable(PAIR), Set.of(A), Set.of(), false, false);
    assertThat(RosterRule.next(PAIR, intent(PAIR, aToY), unarchived)).isEqualTo(enlist);
  }

  @Test
  void leavingPrimaryHandsOverToAVotingCopyBeforeTheFourthVote() {
    assertThat(next(moving(), List.of(copy(B), copy(Y), voter(V)))).isEqualTo(new MovePrimary(B));
  }

  @Test
  void cancelsAMoveAtEveryStep() {
    assertThat(next(ENLISTED, AS_IT_IS, Y)).isEqualTo(new Change(new Retire(Y)));
    assertThat(next(moving(), AS_IT_IS)).isEqualTo(new Change(new Retire(Y)));
    assertThat(next(FOUR_VOTES, AS_IT_IS)).isEqualTo(new Change(new RevokeVote(Y)));
    assertThat(next(shrinking(moving(), B), AS_IT_IS)).isEqualTo(new Wait(Reason.COPY_BEHIND, B));
  }

  @Test
  void deadCopyIsRetiredOnlyWhenItsReplacementIsInSync() {
    assertThat(next(shrinking(ENLISTED, B), B_TO_Y, B)).isEqualTo(new Wait(Reason.COPY_BEHIND, Y));
    assertThat(next(shrinking(FOUR_VOTES, B), B_TO_Y, B)).isEqualTo(new Change(new Retire(B)));
  }

  @Test
  void revokesAStalledFourthVoteAndWaitsBeforeItGrantsItAgain() {
    ShardIntent intent = intent(PAIR, B_TO_Y);
    ShardProgress stalled =
        new ShardProgress(stable(FOUR_VOTES, V), Set.of(), Set.of(), true, false);
    assertThat(RosterRule.next(FOUR_VOTES, intent, stalled))
        .isEqualTo(new Change(new RevokeVote(Y)));
    ShardProgress backingOff = new ShardProgress(stable(moving()), Set.of(), Set.of(), false, true);
    assertThat(RosterRule.next(moving(), intent, backingOff))
        .isEqualTo(new Wait(Reason.BACKOFF, Y));
  }

  @Test
  void keepsTheOnlyCopyOfUnarchivedWal() {
    ShardProgress progress = new ShardProgress(stable(moving()), Set.of(B), Set.of(), false, false);
    assertThat(RosterRule.next(moving(), intent(PAIR, B_TO_Y), progress))
        .isEqualTo(new Wait(Reason.UNARCHIVED_WAL, B));
  }

  @Test
  void repairThroughTheVoterDropsTheAbsentCopyLast() {
    List<ShardMember> swapped = List.of(copy(A), voter(B), copy(V));
    GroupConfig degraded = shrinking(PAIR, B);
    GroupConfig rebuilding = after(degraded, new SetCopy(V));
    assertThat(next(degraded, swapped, B)).isEqualTo(new Change(new SetCopy(V)));
    assertThat(next(rebuilding, swapped, B)).isEqualTo(new Wait(Reason.COPY_BEHIND, V));
    assertThat(next(admitting(rebuilding, V), swapped, B)).isEqualTo(new Change(new SetVoter(B)));
    assertThat(next(admitting(rebuilding, B), AS_IT_IS)).isEqualTo(new Change(new SetVoter(V)));
  }

  @Test
  void neverGoesBelowMinInSync() {
    CommitPolicy two = new CommitPolicy(WritePolicy.IN_SYNC, AckLevel.WRITTEN, 2);
    assertThat(next(wanting(PAIR, 1).withPolicy(two), List.of(copy(A), voter(B), voter(V))))
        .isEqualTo(new Wait(Reason.MIN_IN_SYNC, null));
  }

  /// Without its absent copy the shard could never take a write again.
  @Test
  void keepsAnAbsentCopyThatMinInSyncNeeds() {
    CommitPolicy two = new CommitPolicy(WritePolicy.IN_SYNC, AckLevel.WRITTEN, 2);
    GroupConfig enlisted = after(wanting(PAIR, 1), new Enlist(voter(Y)));
    GroupConfig fourVotes = shrinking(after(enlisted, new GrantVote(Y)), B).withPolicy(two);
    assertThat(next(fourVotes, List.of(copy(A), voter(Y), voter(Z)), B))
        .isEqualTo(new Wait(Reason.MEMBER_BEHIND, B));
  }

  @Test
  void waitsWithAnOlderMapAndWithOlderPeers() {
    ShardProgress progress = progress(stable(PAIR));
    assertThat(RosterRule.next(wanting(PAIR, 2), intent(PAIR, B_TO_Y), progress))
        .isEqualTo(new Wait(Reason.STALE_MAP, null));
    assertThat(RosterRule.next(Configs.pair(AckLevel.WRITTEN), intent(PAIR, AS_IT_IS), progress))
        .isEqualTo(new Wait(Reason.OLD_PEER_VERSION, null));
  }

  @Test
  void splitIsAbortedOnlyBeforeItsCommitAndClearedOnlyAfterThePublication() {
    PendingSplit cancelled = new PendingSplit(2, UPPER, true);
    GroupConfig done = after(PAIR, split(PAIR));
    GroupConfig parent = after(done, new Proposal.Appoint(done.at(), member(A), done.inSync()));
    assertThat(nextOfSplit(PAIR, ALL, new PendingSplit(2, UPPER, false)))
        .isEqualTo(new PrepareSplit(2, UPPER));
    assertThat(nextOfSplit(PAIR, ALL, cancelled)).isEqualTo(new Change(new AbortSplit(2)));
    assertThat(nextOfSplit(parent, ALL, cancelled)).isEqualTo(new Wait(Reason.CHILD_PENDING, null));
    assertThat(nextOfSplit(parent, ALL, null)).isEqualTo(new Wait(Reason.CHILD_PENDING, null));
    assertThat(nextOfSplit(parent, LOWER, null)).isEqualTo(new Change(new ClearSplit(2)));
  }

  /// The intent changes after any number of steps; the last one has a member's death to cope with.
  @Test
  void reachesEveryIntentFromEveryStepOfAnother() {
    Random random = new Random(56);
    for (int round = 0; round < 300; round++) {
      GroupConfig config = PAIR;
      for (int change = 0; change < 3; change++) {
        ShardIntent intent = someIntent(config, NODES, random);
        for (int steps = random.nextInt(12); steps > 0; steps--) {
          config = step(config, intent);
        }
      }
      List<NodeId> living = new ArrayList<>(NODES);
      living.remove(config.primary());
      NodeId dead = living.remove(random.nextInt(living.size()));
      living.add(config.primary());
      config = config.inSync().contains(dead) ? shrinking(config, dead) : config;
      ShardIntent last = someIntent(config, living, random);
      for (int steps = 0; steps < 40; steps++) {
        config = step(config, last, dead);
      }
      assertThat(next(config, last.members(), dead)).as("%s", config).isEqualTo(new Done());
      assertThat(config.inSync().nodes()).isEqualTo(last.copies());
    }
  }

  private static ShardIntent someIntent(GroupConfig config, List<NodeId> nodes, Random random) {
    List<NodeId> shuffled = new ArrayList<>(nodes);
    Collections.shuffle(shuffled, random);
    List<ShardMember> members = new ArrayList<>(List.of(copy(shuffled.getFirst())));
    shuffled
        .subList(1, 3)
        .forEach(node -> members.add(random.nextBoolean() ? copy(node) : voter(node)));
    return new ShardIntent(config.roster().mapVersion() + 1, members, ALL, null, null);
  }

  /// Copies catch up only while the rule waits.
  private static GroupConfig step(GroupConfig config, ShardIntent intent, NodeId... dead) {
    return switch (RosterRule.next(config, intent, progress(stable(config, dead)))) {
      case Change(FollowMap(int copies)) -> wanting(config, copies);
      case Change(RosterChange change) -> after(config, change);
      case MovePrimary(NodeId to) ->
          after(config, new Proposal.Appoint(config.at(), member(to), config.inSync()));
      case Wait _, Done _, PrepareSplit _ ->
          config.roster().copies().stream()
              .filter(node -> !config.inSync().contains(node) && !List.of(dead).contains(node))
              .findFirst()
              .map(node -> admitting(config, node))
              .orElse(config);
    };
  }

  private static RosterStep next(GroupConfig config, List<ShardMember> wanted, NodeId... behind) {
    return RosterRule.next(config, intent(config, wanted), progress(stable(config, behind)));
  }

  private static RosterStep nextWithBacklog(
      GroupConfig config, List<ShardMember> wanted, NodeId... backlogged) {
    var progress = new ShardProgress(stable(config), Set.of(), Set.of(backlogged), false, false);
    return RosterRule.next(config, intent(config, wanted), progress);
  }

  private static RosterStep nextOfSplit(
      GroupConfig config, SlotRange range, @Nullable PendingSplit pending) {
    ShardIntent intent = new ShardIntent(5, AS_IT_IS, range, null, pending);
    return RosterRule.next(config, intent, progress(stable(config)));
  }

  private static ShardIntent intent(GroupConfig config, List<ShardMember> wanted) {
    return new ShardIntent(config.roster().mapVersion(), wanted, ALL, null, null);
  }

  private static RaftMembership stable(GroupConfig config, NodeId... behind) {
    Set<NodeId> caughtUp = new HashSet<>(NODES);
    List.of(behind).forEach(caughtUp::remove);
    return new RaftMembership(config.roster().version(), true, caughtUp);
  }

  /// The progress of a change that only Raft's membership can delay.
  private static ShardProgress progress(RaftMembership membership) {
    return new ShardProgress(membership, Set.of(), Set.of(), false, false);
  }
}
