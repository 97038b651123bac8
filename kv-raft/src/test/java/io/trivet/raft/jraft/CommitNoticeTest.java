package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.ConfigQuorum.Reading;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Outcome;
import io.trivet.raft.Proposal;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How soon the followers see what is committed: a hand-over waits for it twice.
@Tag("servers")
class CommitNoticeTest {

  /// So long that a heartbeat of the library comes each two seconds only.
  private static final int ELECTION_TIMEOUT_MS = 4_000;

  private static final long LATE_MS = 300;
  private static final int DECISIONS = 40;
  private static final int TRANSFERS = 50;

  /// A disk or a machine that is busy for a moment may hold some up.
  private static final int MOST_LATE = 5;

  @TempDir private Path parent;

  @Test
  void followersSeeDecisionsBeforeTheNextHeartbeat() throws Exception {
    try (ThreePeers peers = ThreePeers.create(parent, ELECTION_TIMEOUT_MS, 10_000).startAll()) {
      QuorumPeer leader = peers.leading();
      for (QuorumPeer peer : peers.running.values()) {
        peer.read();
      }
      GroupConfig config = committed(leader, Proposals.first(Proposals.A));
      int late = 0;
      for (int i = 1; i <= DECISIONS; i++) {
        config = committed(leader, Proposals.raiseFloor(config, Proposals.A, i));
        late += msUntilShown(peers.running.values(), config) > LATE_MS ? 1 : 0;
      }
      assertThat(late).isLessThanOrEqualTo(MOST_LATE);
    }
  }

  /// A move's planned failover waits for the new copy, which has no vote yet.
  @Test
  void learnerSeesDecisionsBeforeTheNextHeartbeat() throws Exception {
    try (RosterPeers peers = new RosterPeers(parent, ELECTION_TIMEOUT_MS)) {
      QuorumPeer learner = peers.enlist(true);
      int late = 0;
      for (int i = 1; i <= DECISIONS && late <= MOST_LATE; i++) {
        long sequence = i;
        GroupConfig config =
            peers.commit(known ->
                new Proposal.RaiseFloor(
                    known.at(), peers.node(0), new LogPosition(known.epoch(), sequence)));
        late += msUntilShown(List.of(learner), config) > LATE_MS ? 1 : 0;
      }
      assertThat(late).isLessThanOrEqualTo(MOST_LATE);
    }
  }

  /// A stopping primary transfers the leadership, pauses writes and proposes its failover. Every
  /// proposal begins with a read, which waits until the new leader's first entry is applied.
  @Test
  void readRightAfterALeadershipTransferDoesNotWaitForTheNextHeartbeat() throws Exception {
    try (ThreePeers peers = ThreePeers.create(parent, ELECTION_TIMEOUT_MS, 10_000).startAll()) {
      int late = 0;
      for (int i = 1; i <= TRANSFERS; i++) {
        QuorumPeer former = peers.leading();
        Await.until(
            "it follows",
            () -> {
              former.quorum.transferLeadership();
              return former.quorum.isFollower();
            });
        long startNs = System.nanoTime();
        Await.until("a read is confirmed", () -> confirmsARead(former));
        long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        late += tookMs > ELECTION_TIMEOUT_MS / 4 ? 1 : 0;
      }
      assertThat(late).isLessThanOrEqualTo(1);
    }
  }

  @Test
  void distantFollowersConnectBeforeTheyNeedTo() throws Exception {
    try (ThreePeers peers = ThreePeers.create(parent, 300, 10_000).startAll()) {
      QuorumPeer follower = peers.following();
      follower.port().transport().roundTrip().follow(() -> 10);
      var raft = follower.quorum.raft();
      Await.until(
          "it has both connections to each member",
          () ->
              peers.members.stream()
                  .filter(other -> !other.isAt(raft.self()))
                  .allMatch(other ->
                      raft.member().isConnectedTo(other)
                          && raft.peers().checkConnection(other.endpoint())));
    }
  }

  private static boolean confirmsARead(QuorumPeer peer) {
    CompletableFuture<Reading> reading = new CompletableFuture<>();
    peer.quorum.read(reading::complete);
    return reading.join() instanceof Reading.Confirmed;
  }

  private static GroupConfig committed(QuorumPeer leader, Proposal proposal) throws Exception {
    Outcome outcome = leader.propose(proposal);
    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
    return ((Outcome.Committed) outcome).config();
  }

  private static long msUntilShown(Collection<QuorumPeer> peers, GroupConfig config) {
    long startNs = System.nanoTime();
    for (QuorumPeer peer : peers) {
      Await.until("shown", () -> peer.shown.getLast().equals(config));
    }
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
  }
}
