package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.Member;
import io.trivet.raft.Outcome;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.raft.peer.PeerPulse.Contact;
import io.trivet.raft.peer.PeerPulse.State;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("servers")
final class LeaderReachTest {
  private static final int ELECTION_TIMEOUT_MS = 300;
  private static final List<PeerAddress> OTHERS =
      List.of(new PeerAddress("n2", 1, 0, 1), new PeerAddress("n3", 1, 0, 1));

  @TempDir private Path parent;
  private final PeerPulse pulse = new PeerPulse();
  private final LeaderReach reach = new LeaderReach(other -> pulse.contact(other.node()));

  /// Its own connections work and those to it do not, as behind a firewall.
  @Test
  void leaderWhomNobodyReachesHandsOver() throws Exception {
    try (ThreePeers peers = ThreePeers.create(parent, ELECTION_TIMEOUT_MS, 1_000)) {
      QuorumPeer alone = settled(peers);
      QuorumPeer other = peers.following();
      isolate(alone);
      Await.until("the others read", other::isConfirmed);
      assertThat(alone.quorum.raft().isLeader()).isFalse();
      assertThat(other.propose(Proposals.first(Proposals.A))).isInstanceOf(Outcome.Committed.class);
    }
  }

  /// Without a cluster nobody tells it who reaches whom.
  @Test
  void leaderOfAGroupFindsOutThatNobodyReachesIt() throws Exception {
    try (ThreePeers peers = ThreePeers.create(parent, 2 * ELECTION_TIMEOUT_MS, 1_000).startAll()) {
      QuorumPeer alone = followed(peers);
      QuorumPeer other = peers.following();
      alone.reach(false);
      Await.until("it hands over", () -> !alone.quorum.raft().isLeader());
      Await.until("the others read", other::isConfirmed);
    }
  }

  /// It can do without the others, and the shard cannot do without it: nobody follows it any more.
  @Test
  void leaderThatIsPrimaryStays() throws Exception {
    try (ThreePeers peers = ThreePeers.create(parent, ELECTION_TIMEOUT_MS, 1_000)) {
      QuorumPeer alone = settled(peers);
      Member primary = Proposals.member(alone.node.text(), 1);
      assertThat(alone.propose(Proposals.first(primary))).isInstanceOf(Outcome.Committed.class);
      isolate(alone);
      long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(10 * ELECTION_TIMEOUT_MS);
      while (System.nanoTime() < endNs) {
        Await.until("it reads", alone::isConfirmed);
      }
      assertThat(alone.quorum.raft().isLeader()).isTrue();
    }
  }

  /// Starts them; returns the leader when all follow it, patiently.
  private static QuorumPeer settled(ThreePeers peers) throws IOException {
    peers.keepPulse().startAll().pulse(State.BEATS);
    return followed(peers);
  }

  private static QuorumPeer followed(ThreePeers peers) {
    for (QuorumPeer peer : peers.running.values()) {
      Await.until("all follow", peer::isConfirmed);
    }
    return peers.leading();
  }

  private static void isolate(QuorumPeer alone) {
    alone.reach(false);
    alone.pulse().contacts(_ -> Contact.ONE_WAY);
  }

  @Test
  void leaderOutOfReachGoesAndStaysLongerEachTimeThatItIsBack() {
    assertThat(goesAt(60, Contact.ONE_WAY, Contact.ONE_WAY)).containsExactly(2, 6, 14, 30);
  }

  @Test
  void leaderThatAMajorityReachesStays() {
    assertThat(goesAt(5, Contact.ONE_WAY, Contact.ONE_WAY)).containsExactly(2);
    assertThat(goesAt(20, Contact.ONE_WAY, Contact.MUTUAL)).isEmpty();
    assertThat(goesAt(5, Contact.ONE_WAY, Contact.ONE_WAY)).containsExactly(2);
  }

  @Test
  void leaderWithoutWhomThereIsNoMajorityStays() {
    assertThat(goesAt(20, Contact.ONE_WAY, Contact.NONE)).isEmpty();
  }

  /// At which of so many looks, as it stands with the two others.
  private List<Integer> goesAt(int looks, Contact second, Contact third) {
    pulse.contacts(node -> node.host().equals("n2") ? second : third);
    List<Integer> over = new ArrayList<>();
    for (int look = 1; look <= looks; look++) {
      if (reach.isOver(OTHERS, false)) {
        over.add(look);
      }
    }
    return over;
  }
}
