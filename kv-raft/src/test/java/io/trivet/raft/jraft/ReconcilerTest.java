package io.trivet.raft.jraft;

import static io.trivet.raft.jraft.RosterPeers.NEWCOMER;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Proposal;
import io.trivet.raft.QuorumRecovery;
import io.trivet.raft.RaftMembership;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterChange;
import io.trivet.raft.RosterChange.GrantVote;
import io.trivet.raft.RosterChange.Retire;
import io.trivet.raft.RosterChange.RevokeVote;
import io.trivet.raft.RosterChange.SetCopy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Raft's membership follows the roster, on the real library and through its traps (ADR 0060).
@Tag("servers")
final class ReconcilerTest {
  private static final int ELECTION_TIMEOUT_MS = 300;

  private final Set<Thread> ofOtherTests = raftThreads();
  @TempDir private Path parent;
  private RosterPeers peers;

  @BeforeEach
  void bootstrap() throws Exception {
    peers = new RosterPeers(parent, ELECTION_TIMEOUT_MS);
  }

  @AfterEach
  void stop() {
    peers.close();
  }

  /// Traps 1, 4, 5 and 9: the leader is the member that leaves.
  @Test
  void aMemberMovesThroughALearnerAndItsAcknowledgementsThenCommit() throws Exception {
    QuorumPeer newcomer = peers.enlist(false);
    assertThat(peers.membership(NEWCOMER)).isEqualTo("012/3");
    Await.until("a learner reads", newcomer::isConfirmed);
    Await.until(
        "it has caught up", () -> newcomer.quorum.membership().caughtUp().contains(newcomer.node));

    peers.settle(new GrantVote(newcomer.node), NEWCOMER);
    peers.lead(2);
    peers.settle(new Retire(peers.node(2)), NEWCOMER);

    Await.until("the final entry is seen", () -> peers.membership(NEWCOMER).equals("013/"));
    assertThat(peers.raft(2).isLeader()).isFalse();
    assertThat(newcomer.generation()).isEqualTo(newcomer.settings.self().generation());
    peers.kill(2);
    peers.kill(1);
    raiseFloor();
  }

  /// Trap 14. Nothing else makes these members connect while their leader lives.
  @Test
  void followersConnectToANewVoterBeforeTheLeadershipMoves() throws Exception {
    peers.lead(0);
    QuorumPeer newcomer = peers.enlist(false);
    peers.settle(new GrantVote(newcomer.node), 0);

    for (int follower : List.of(1, 2)) {
      Await.until(
          follower + " and the newcomer are connected",
          () ->
              peers.raft(follower).member().isConnectedTo(peers.raft(NEWCOMER).self())
                  && peers.raft(NEWCOMER).member().isConnectedTo(peers.raft(follower).self()));
    }
  }

  /// Trap 5, without a change of the leader after the promotion.
  @Test
  void aPromotedLearnerCountsUnderTheSameLeaderUntilItsVoteIsRevoked() throws Exception {
    peers.lead(0);
    QuorumPeer newcomer = peers.enlist(false);
    peers.settle(new GrantVote(newcomer.node), 0);
    peers.kill(1);
    raiseFloor();

    peers.start(1);
    peers.settle(new RevokeVote(newcomer.node), 0);
    Await.until("it is a learner again", () -> peers.membership(NEWCOMER).equals("012/3"));
  }

  /// Trap 2. The removal cannot finish, because member 2 is down; member 1 alone answers.
  @Test
  void aLeaderOutsideItsNewestMembershipConfirmsNoRead() throws Exception {
    peers.lead(0);
    Await.until("it follows", peers.running.get(1)::isConfirmed);
    peers.kill(2);
    RaftMember leader = peers.raft(0).member();
    leader.change(leader.members(), leader.members().without(peers.raft(0).self()), _ -> {});

    for (int index : List.of(0, 1)) {
      CompletableFuture<Status> read = new CompletableFuture<>();
      peers.raft(index).member().readIndex(read::complete);
      assertThat(read.get(20, TimeUnit.SECONDS).isOk()).as("read of %d", index).isFalse();
    }
  }

  /// Trap 6.
  @Test
  void votersAndLearnersThatLoseTheirDisksAreReplacedAtTheirAddresses() throws Exception {
    peers.lead(0);
    QuorumPeer newcomer = peers.enlist(false);
    long index = peers.raft(0).member().committed().index();
    QuorumPeer voter = peers.wipe(1);
    Await.until("it votes", voter.quorum::hasVote);
    assertThat(peers.raft(0).member().members().contains(peers.raft(NEWCOMER).self())).isTrue();
    Await.until("one change", () -> peers.raft(0).member().committed().index() == index + 2);

    QuorumPeer learner = peers.wipe(NEWCOMER);
    Await.until("it learns", learner.quorum::isAdmitted);
    assertThat(learner.generation()).isNotEqualTo(newcomer.settings.self().generation());
    assertThat(peers.membership(NEWCOMER)).isEqualTo("012/3");
  }

  /// Trap 7. The removal waits for member 1; the test then forces it, as the leader does later.
  @Test
  void aMemberThatMissedAMoveStillElectsTheNewcomer() throws Exception {
    peers.lead(0);
    peers.kill(1);
    QuorumPeer newcomer = peers.enlist(true);
    peers.settle(new GrantVote(newcomer.node), 0);
    Roster roster = peers.change(new Retire(peers.node(2)));
    Await.until("the others have it", () -> isReported(roster, 0, NEWCOMER));
    assertThat(peers.membership(0)).isEqualTo("0123/");

    RaftMember leader = peers.raft(0).member();
    leader.change(leader.members(), leader.members().without(peers.raft(2).self()), _ -> {});
    Await.until("removed", () -> peers.membership(NEWCOMER).equals("013/"));
    peers.kill(0);
    peers.kill(2);
    peers.start(1);

    assertThat(peers.leader()).isEqualTo(NEWCOMER);
  }

  /// Trap 8: the library would give a vote to a member that misses fewer than 1,000 entries.
  @Test
  void aLearnerThatHasNotAppliedItsPromotionGetsNoVote() throws Exception {
    peers.lead(0);
    QuorumPeer newcomer = peers.enlist(false);
    Await.until("polled", () -> peers.running.get(0).quorum.membership().caughtUp().size() == 4);
    newcomer.hears(false);
    Roster roster = peers.change(new GrantVote(newcomer.node));

    Await.until("the others have it", () -> isReported(roster, 0, 1, 2));
    assertThat(peers.running.get(0).quorum.membership().caughtUp()).doesNotContain(newcomer.node);
    assertThat(peers.raft(0).member().members().learners()).hasSize(1);

    newcomer.hears(true);
    Await.until("it votes", () -> peers.running.get(0).quorum.membership().matches(roster));
  }

  /// Its host is about to delete that vote, so the leader must not count on it.
  @Test
  void aNodeThatIsEnlistedAgainGetsNoVoteUnderItsFormerEnlistment() throws Exception {
    peers.lead(0);
    QuorumPeer former = peers.enlist(false);
    peers.settle(new Retire(former.node), 0);
    peers.change(new RosterChange.Enlist(peers.member(NEWCOMER, false)));
    Roster roster = peers.change(new GrantVote(former.node));
    Await.until("it has applied that", () -> roster.equals(peers.raft(NEWCOMER).state().roster()));
    Await.until("the others have it", () -> isReported(roster, 0, 1, 2));

    CompletableFuture<Object> polled = new CompletableFuture<>();
    peers.raft(NEWCOMER).reconciler().answerPoll(polled::complete);
    assertThat(MemberProgress.decode(polled.get(20, TimeUnit.SECONDS)).applied()).isZero();
    assertThat(peers.raft(0).member().members().voters()).hasSize(3);

    former.quorum.enlisted(roster.find(former.node).enlistedVersion());
    Await.until("it votes", () -> peers.running.get(0).quorum.membership().matches(roster));
  }

  /// Trap 9. Its node learns of the removal from the map.
  @Test
  void aMemberThatWasRemovedWhileItWasDownGetsNoVoteAndNoRead() throws Exception {
    peers.lead(0);
    QuorumPeer newcomer = peers.enlist(false);
    peers.settle(new GrantVote(newcomer.node), 0);
    peers.kill(2);
    peers.settle(new Retire(peers.node(2)), 0);

    QuorumPeer removed = peers.start(2);
    assertThat(removed.isConfirmed()).isFalse();
    assertThat(removed.generation()).isZero();
    assertThat(removed.quorum.hasVote()).isFalse();
    raiseFloor();
    assertThat(peers.membership(peers.leader())).isEqualTo("013/");
  }

  /// Trap 10.
  @Test
  void aVoterThatGetsACopyGetsItsElectionPriorityWithoutARaftChange() throws Exception {
    peers.lead(0);
    long index = peers.raft(0).member().committed().index();
    peers.settle(new SetCopy(peers.node(1)), 1);

    Await.until("raised", () -> peers.raft(1).member().priority() == PeerAddress.DATA_PRIORITY);
    assertThat(peers.raft(0).member().committed().index()).isEqualTo(index);
  }

  /// Only the promoted member has a priority as high as the dead leader's.
  @Test
  void aMemberThatStartedAsALearnerStandsForElectionAfterItsPromotion() throws Exception {
    peers.lead(0);
    peers.enlist(true);
    peers.kill(NEWCOMER);
    QuorumPeer newcomer = peers.start(NEWCOMER);
    peers.settle(new GrantVote(newcomer.node), 0);
    Roster roster = peers.raft(0).state().roster();
    Await.until("all have it", () -> isReported(roster, 1, 2, NEWCOMER));

    peers.kill(0);
    assertThat(peers.leader()).isEqualTo(NEWCOMER);
  }

  @Test
  void aQuorumThatIsLostAfterAMoveIsRebuiltWithTheMembersOfTheRoster() throws Exception {
    QuorumPeer newcomer = peers.enlist(false);
    peers.settle(new GrantVote(newcomer.node), 0);
    peers.settle(new Retire(peers.node(2)), 0);
    Await.until("it knows", () -> peers.membership(0).equals("013/"));
    for (int index : List.of(2, 1, NEWCOMER)) {
      peers.kill(index);
      RaftDirectory.delete(peers.directory(index));
    }
    Await.until("it steps down", () -> !peers.raft(0).isLeader());
    QuorumRecovery recovery = peers.running.get(0).recovery();
    peers.start(1);
    peers.start(2);
    Await.until("one asks", () -> recovery.survey().getFirst().rejoining() == 1);
    assertThat(recovery.rebuild(ThreePeers.GROUP)).contains("only 1 of its 3 members");

    peers.start(NEWCOMER);
    Await.until("rebuilt", () -> recovery.rebuild(ThreePeers.GROUP) == null);
    Await.until("all vote", () -> peers.membership(NEWCOMER).equals("013/"));
  }

  /// The entries that changed the membership are pruned before two members can read them.
  @Test
  void snapshotsCarryVotersAndLearners() throws Exception {
    peers.lead(0);
    peers.kill(1);
    pruneLogs(0, 2);
    QuorumPeer newcomer = peers.enlist(false);
    Await.until("it is a learner", () -> peers.membership(NEWCOMER).equals("012/3"));
    pruneLogs(0, 2, NEWCOMER);

    peers.kill(NEWCOMER);
    peers.start(NEWCOMER);
    peers.start(1);
    for (int index : List.of(1, NEWCOMER)) {
      Await.until(index + " knows the learner", () -> peers.membership(index).equals("012/3"));
      // Raft takes a snapshot's configuration after the state machine has loaded it.
      Await.until(
          "so does its Raft node",
          () -> peers.raft(index).member().members().learners().size() == 1);
    }

    peers.lead(1);
    peers.settle(new GrantVote(newcomer.node), 1);
    peers.kill(2);
    raiseFloor();
    peers.lead(NEWCOMER);
  }

  @Test
  void membersThatComeAndGoLeaveNoThread() throws Exception {
    peers.lead(0);
    QuorumPeer newcomer = peers.enlist(false);
    peers.kill(NEWCOMER);
    peers.start(NEWCOMER); // as a learner, so its promotion restarts its Raft node
    peers.settle(new GrantVote(newcomer.node), 0);
    peers.settle(new Retire(newcomer.node), 0);
    Set<Thread> own = raftThreads();
    own.removeAll(ofOtherTests);
    assertThat(own).isNotEmpty();
    peers.close();
    for (Thread thread : own) {
      assertThat(thread.join(Duration.ofSeconds(5))).as(thread.getName()).isTrue();
    }
  }

  /// The threads that belong to one member, and not to a pool.
  private static Set<Thread> raftThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().matches(".*(Disruptor|raft-callback).*"))
        .collect(Collectors.toCollection(HashSet::new));
  }

  /// The library prunes the log up to the snapshot before the newest.
  private void pruneLogs(int... members) throws Exception {
    for (int snapshot = 0; snapshot < 2; snapshot++) {
      long version = raiseFloor().at().version();
      for (int index : members) {
        Await.until("applied", () -> peers.raft(index).state().at().version() >= version);
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        peers.raft(index).snapshot(written::complete);
        assertThat(written.get(20, TimeUnit.SECONDS)).isTrue();
      }
    }
  }

  /// Whether the leader has told member 0 that these members have applied the roster.
  private boolean isReported(Roster roster, Integer... members) {
    RaftMembership report = peers.running.get(0).quorum.membership();
    return report.rosterVersion() == roster.version()
        && report.caughtUp().containsAll(Stream.of(members).map(peers::node).toList());
  }

  private GroupConfig raiseFloor() throws Exception {
    return peers.commit(config ->
        new Proposal.RaiseFloor(
            config.at(),
            peers.node(0),
            new LogPosition(config.epoch(), config.floor().sequence() + 9)));
  }
}
