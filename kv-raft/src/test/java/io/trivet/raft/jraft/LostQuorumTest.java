package io.trivet.raft.jraft;

import static io.trivet.raft.jraft.Proposals.A;
import static io.trivet.raft.jraft.ThreePeers.GROUP;
import static io.trivet.raft.jraft.ThreePeers.VOTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.ConfigQuorum.Reading;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Outcome;
import io.trivet.raft.QuorumRecovery.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two members lose their directories, and the third one rebuilds the quorum (ADR 0042).
@Tag("servers")
final class LostQuorumTest {
  @TempDir private Path parent;
  private ThreePeers peers;

  @BeforeEach
  void form() throws Exception {
    peers = ThreePeers.fresh(parent, 200, 1_000).enterAll();
    beginEpoch(0);
    Await.until("all have it", () -> peers.running.values().stream().allMatch(this::hasEpoch));
  }

  @AfterEach
  void stop() {
    peers.close();
    peers.running.values().forEach(peer -> assertThat(peer.failures).isEmpty());
  }

  @Test
  void quorumThatIsOnlyOutOfReachIsNotRebuilt() throws Exception {
    assertThat(peers.peer(0).recovery().rebuild(GROUP)).isNull();
    assertThat(peers.peer(0).recovery().rebuild("other")).contains("no member");
    peers.kill(1);
    wipe(VOTER);
    awaitRejoining(0, 1);

    assertThat(peers.peer(0).recovery().rebuild(GROUP)).contains("only 1 of its 3 members");
    assertThat(peers.peer(0).generation()).isZero();
  }

  /// A member that restarts sees no committed membership until it has a leader again.
  @Test
  void formerDiskDoesNotTakeARestartedMemberForLost() throws Exception {
    peers.kill(0);
    Path old = Files.move(peers.directory(0), parent.resolve("old"));
    enter(0);
    awaitAllVotes();
    wipe(1);
    awaitAllVotes();
    for (int index : List.of(0, 1, VOTER)) {
      peers.kill(index);
    }
    Directories.delete(peers.directory(0));
    Files.move(old, peers.directory(0));
    Directories.delete(peers.directory(VOTER));
    for (int index : List.of(0, 1, VOTER)) {
      enter(index);
    }
    Await.until(
        "the empty member asks",
        () -> peers.peer(0).recovery().survey().getFirst().rejoining() > 0);

    assertThat(peers.peer(0).recovery().rebuild(GROUP)).contains("only 1 of its 3 members");
  }

  /// The survivor has missed epochs, and a disk that has them comes back afterwards.
  @Test
  void rebuiltQuorumSkipsWhatTheSurvivorMissedAndAnOldMemberRejoins() throws Exception {
    peers.kill(VOTER);
    beginEpoch(0);
    GroupConfig missed = beginEpoch(0);
    peers.kill(0);
    peers.kill(1);
    Path old = Files.move(peers.directory(0), parent.resolve("old"));
    Directories.delete(peers.directory(1));
    for (int index : List.of(VOTER, 0, 1)) {
      enter(index);
    }
    assertThat(awaitRejoining(VOTER, 2).inSync()).containsExactly(A.node());

    assertThat(peers.peer(VOTER).recovery().rebuild(GROUP)).isNull();

    awaitAllVotes();
    GroupConfig rebuilt = read(0);
    assertThat(rebuilt.forcedEpoch()).isEqualTo(rebuilt.epoch()).isGreaterThan(missed.epoch());
    assertThat(rebuilt.inSync()).isEqualTo(missed.inSync());
    assertThat(parent.resolve("peer-2.set-aside-1/log")).exists();
    peers.kill(0);
    Directories.delete(peers.directory(0));
    Files.move(old, peers.directory(0));
    enter(0);
    Await.until("rejoined", () -> peers.peer(0).generation() > 0);
    awaitAllVotes();
    peers.kill(VOTER);
    assertThat(beginEpoch(0).epoch()).isGreaterThan(rebuilt.epoch());
  }

  @Test
  void rebuildThatCrashedBeforeItsSnapshotIsRepeated() throws Exception {
    QuorumSettings survivor = peers.peer(0).settings;
    peers.kill(0);
    try (RaftDirectory directory =
        RaftDirectory.open(survivor.directory(), GROUP, survivor.self())) {
      directory.reassign(GROUP, survivor.self().withGeneration(7), 1L << 32);
    }
    for (int index : List.of(1, VOTER)) {
      peers.kill(index);
      Directories.delete(peers.directory(index));
    }
    for (int index : List.of(0, 1, VOTER)) {
      enter(index);
    }
    awaitRejoining(0, 2);

    assertThat(peers.peer(0).recovery().rebuild(GROUP)).isNull();

    awaitAllVotes();
    assertThat(read(1).isPrimary(A.node())).isTrue();
  }

  /// The dangling link stands for a file that is renamed between the listing and the copy.
  @Test
  void fileThatIsBeingReplacedDoesNotFailTheCopy() throws Exception {
    QuorumSettings member = peers.peer(0).settings;
    peers.kill(0);
    Files.createSymbolicLink(member.directory().resolve("progress.tmp"), parent.resolve("gone"));

    try (RaftDirectory directory = RaftDirectory.open(member.directory(), GROUP, member.self())) {
      Path aside = directory.copyAside();
      assertThat(aside.resolve("log")).hasSameBinaryContentAs(member.directory().resolve("log"));
      assertThat(aside.resolve("snapshot")).isDirectory();
    }
  }

  /// As leader it begins to admit the first member that returns, and can never finish.
  @Test
  void survivorThatStillLedRebuildsAndSurvivesARestart() throws Exception {
    int leader = peers.leader();
    List<Integer> lost = List.of((leader + 1) % 3, (leader + 2) % 3);
    for (int index : lost) {
      peers.kill(index);
      Directories.delete(peers.directory(index));
    }
    for (int index : lost) {
      enter(index);
    }

    Await.until("it reports success", () -> peers.peer(leader).recovery().rebuild(GROUP) == null);
    assertThat(peers.peer(leader).generation()).isPositive();
    assertThat(peers.peer(leader).recovery().rebuild(GROUP)).isNull();
    peers.kill(leader);
    enter(leader);

    awaitAllVotes();
    peers.kill(leader);
    assertThat(beginEpoch(lost.getFirst()).forcedEpoch()).isPositive();
  }

  private boolean hasEpoch(QuorumPeer peer) {
    return !peer.shown.isEmpty() && peer.shown.getLast().epoch() > 0;
  }

  private void wipe(int index) throws Exception {
    peers.kill(index);
    Directories.delete(peers.directory(index));
    enter(index);
  }

  private void enter(int index) throws Exception {
    peers.enter(index).get(20, TimeUnit.SECONDS);
  }

  /// A survivor that still leads begins to admit a returning member. Until it steps down, that
  /// member's heartbeats confirm its reads, so a majority seems to answer and nothing is rebuilt.
  private Status awaitRejoining(int index, int count) {
    Await.until("the survivor steps down", () -> !peers.peer(index).quorum.raft().isLeader());
    return Await.notNull(
        count + " ask for admission",
        () -> {
          Status status = peers.peer(index).recovery().survey().getFirst();
          return status.rejoining() == count ? status : null;
        });
  }

  private void awaitAllVotes() {
    Await.until(
        "all are members",
        () -> peers.running.values().stream().allMatch(peer -> peer.quorum.raft().isMember()));
  }

  private GroupConfig read(int index) throws Exception {
    Await.until("a majority", peers.peer(index)::isConfirmed);
    return peers.peer(index).read() instanceof Reading.Confirmed(GroupConfig config)
        ? config
        : read(index);
  }

  private GroupConfig beginEpoch(int index) throws Exception {
    Outcome outcome = peers.peer(index).propose(Proposals.appoint(read(index).at(), A));
    return outcome instanceof Outcome.Committed(GroupConfig config) ? config : beginEpoch(index);
  }
}
