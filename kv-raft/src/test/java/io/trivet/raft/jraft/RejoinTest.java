package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.ConfigQuorum.Reading;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member whose directory cannot be trusted never votes from it, and gets a new vote without an
/// operator (I6, I37).
@Tag("servers")
class RejoinTest {
  private static final int VOTER = ThreePeers.VOTER;
  private static final int TRIALS_PER_FAULT = 12;
  private static final int STATE_KIND = new ConfigDecider().fileKind();

  @TempDir private Path parent;
  private ThreePeers peers;
  private long floor;

  @BeforeEach
  void form() throws Exception {
    peers = ThreePeers.fresh(parent, 200, 1_000).enterAll();
    commit();
  }

  @AfterEach
  void stop() {
    peers.close();
    peers.running.values().forEach(peer -> assertThat(peer.failures).isEmpty());
  }

  /// The image is that of a crash, with a pruned log and entries appended since the last rewrite.
  @Test
  void everyFaultOfEveryFileIsFoundOrHarmless() throws Exception {
    snapshotAll();
    snapshotAll();
    commit();
    Path image = parent.resolve("image");
    awaitWitnesses(VOTER);
    awaitWitnesses(0);
    awaitWitnesses(1);
    Directories.copy(peers.directory(VOTER), image);
    QuorumSettings member = peers.peer(VOTER).settings;
    RaftProgress acknowledged = progress(member, image, _ -> {}, "member");
    List<String> files = files(image);
    assertThat(files).hasSize(9);

    Random random = new Random(40);
    for (String file : files) {
      boolean isNeeded = !file.equals("attempt") && !file.equals("progress");
      for (FileFault fault : FileFault.values()) {
        for (int trial = 0; trial < (fault.isRandom() ? TRIALS_PER_FAULT : 1); trial++) {
          boolean isOfOlderVersion = fault == FileFault.DELETION && file.endsWith("meta-copy");
          long seed = random.nextLong();
          assertThat(progress(member, image, path -> fault.inject(path, new Random(seed)), file))
              .as("%s of %s, seed %d", fault, file, seed)
              .isEqualTo(isNeeded && !isOfOlderVersion ? RaftProgress.UNKNOWN : acknowledged);
        }
      }
    }
    assertThat(progress(member, image, path -> Directories.delete(path), "snapshot"))
        .isEqualTo(RaftProgress.UNKNOWN);
    assertThat(progress(member, image, path -> HardState.NONE.write(path), "votes"))
        .isEqualTo(RaftProgress.UNKNOWN);
  }

  @Test
  void corruptMembersRejoinOneAfterTheOther() throws Exception {
    Random random = new Random(41);
    List<String> files = List.of("member", "votes", "log", "founders");
    for (int i = 0; i < files.size(); i++) {
      int index = i % 3;
      int before = peers.peer(index).generation();
      peers.kill(index);
      FileFault.values()[i].inject(peers.directory(index).resolve(files.get(i)), random);

      QuorumPeer back = enter(index);

      assertThat(back.generation()).isPositive().isNotEqualTo(before);
      assertThat(back.votes().rejoins(RejoinCause.CORRUPT)).isOne();
      Await.until("vote", back.quorum::hasVote);
      assertThat(back.votes().membersWithoutVote()).isZero();
      commit();
    }
    assertThat(parent.resolve("peer-0.set-aside-1/log")).exists();
    assertThat(parent.resolve("peer-0.set-aside-2/log")).exists();
    assertVotes(0);
  }

  @Test
  void withoutAMajorityTheMemberWaitsAndLetsNobodyFoundTheGroupAnew() throws Exception {
    killAll();
    Files.delete(peers.directory(0).resolve("votes"));
    Directories.delete(peers.directory(1));

    QuorumPeer corrupt = enter(0);
    QuorumPeer wiped = enter(1);

    assertThat(wiped.generation()).isPositive();
    assertThat(wiped.votes().rejoins(RejoinCause.MISSING)).isOne();
    assertThat(corrupt.quorum.hasVote()).isFalse();
    assertThat(corrupt.votes().membersWithoutVote()).isOne();
    assertThat(parent.resolve("peer-0.set-aside-1/log")).exists();
  }

  /// Member 1 misses an entry that only 0 and the voter have. The voter forgets it; with its old
  /// vote, 1 could be elected without that entry.
  @ParameterizedTest
  @ValueSource(strings = {"0 2 1", "2 0 1", "1 0 2"})
  void rolledBackMemberDoesNotVoteUnderItsOldGeneration(String startOrder) throws Exception {
    Path older = parent.resolve("older");
    peers.kill(VOTER);
    Directories.copy(peers.directory(VOTER), older);
    enter(VOTER);
    peers.kill(1);
    GroupConfig acknowledged = commit();
    awaitWitnesses(VOTER);
    killAll();
    Directories.delete(peers.directory(VOTER));
    Files.move(older, peers.directory(VOTER));

    for (String index : startOrder.split(" ", -1)) {
      enter(Integer.parseInt(index));
    }

    QuorumPeer back = peers.peer(VOTER);
    assertThat(back.votes().rejoins(RejoinCause.ROLLED_BACK)).isOne();
    assertThat(back.generation()).isPositive();
    Await.until("vote", back.quorum::hasVote);
    Await.until("shown", () -> peers.peer(1).shown.contains(acknowledged));
    assertVotes(VOTER);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void memberWithItsFormerDiskGetsAVote(boolean startsFirst) throws Exception {
    Path former = parent.resolve("former");
    peers.kill(VOTER);
    Files.move(peers.directory(VOTER), former);
    Await.until("vote", enter(VOTER).quorum::hasVote);
    peers.kill(VOTER);
    Directories.delete(peers.directory(VOTER));
    Files.move(former, peers.directory(VOTER));
    if (startsFirst) {
      killAll();
    }

    QuorumPeer back = enter(VOTER);
    if (startsFirst) {
      assertThat(back.quorum.hasVote()).isFalse();
      enter(0);
      enter(1);
    }

    Await.until("vote", back.quorum::hasVote);
    assertThat(back.votes().rejoins(RejoinCause.REPLACED)).isOne();
    assertVotes(VOTER);
  }

  /// The map's quorum takes seconds to elect, and health checks should not wait for that.
  @Test
  void majorityConfirmsAVoteBeforeAnyElection() throws Exception {
    try (ThreePeers slow = ThreePeers.create(parent.resolve("slow"), 60_000, 1_000)) {
      QuorumPeer first = slow.start(0);
      assertThat(first.quorum.hasVote()).isFalse();
      QuorumPeer second = slow.start(1);
      Await.until("votes", () -> first.quorum.hasVote() && second.quorum.hasVote());
    }
  }

  @Test
  void restartsOfIntactMembersSetNothingAside() throws Exception {
    Random random = new Random(42);
    for (int round = 0; round < 4; round++) {
      int index = random.nextInt(3);
      peers.kill(index);
      snapshotAll();
      snapshotAll();
      Await.until("vote", enter(index).quorum::hasVote);
    }
    assertThat(peers.running.values()).allMatch(peer -> peer.generation() == 0);
  }

  @Test
  void leaderRepairsItsSnapshotBeforeItSendsIt() throws Exception {
    snapshotAll();
    snapshotAll();
    peers.kill(VOTER);
    Directories.delete(peers.directory(VOTER));
    for (int index : List.of(0, 1)) {
      for (String file : files(peers.directory(index))) {
        if (file.startsWith("snapshot/")) {
          FileFault.FLIPPED_BIT.inject(peers.directory(index).resolve(file), new Random(43));
        }
      }
    }

    Await.until("vote", enter(VOTER).quorum::hasVote);
  }

  @Test
  void directoryOfAnotherMemberIsLeftInPlace() throws Exception {
    killAll();
    Directories.delete(peers.directory(0));
    Directories.copy(peers.directory(1), peers.directory(0));

    assertThatThrownBy(() -> enter(0)).hasMessageContaining("belongs to");
    assertThat(parent.resolve("peer-0.set-aside-1")).doesNotExist();
  }

  @Test
  void directoryOfANewerFormatIsLeftInPlace() throws Exception {
    killAll();
    new SealedFile(peers.directory(0).resolve("votes"), 99).replace(ByteBuffer.allocate(8));

    assertThatThrownBy(() -> enter(0)).hasMessageContaining("newer version");
    assertThat(parent.resolve("peer-0.set-aside-1")).doesNotExist();
  }

  @Test
  void contentOfAnotherFileIsCorruption() throws Exception {
    peers.kill(0);
    HardState.NONE.write(peers.directory(0).resolve("founders"));

    assertThat(enter(0).votes().rejoins(RejoinCause.CORRUPT)).isOne();
  }

  /// What happens to a file.
  private interface Change {
    void make(Path file) throws IOException;
  }

  /// That of a changed copy of a directory; unknown if it is found to be corrupt.
  private RaftProgress progress(QuorumSettings member, Path image, Change change, String file)
      throws IOException {
    Path copy = parent.resolve("trial");
    Directories.copy(image, copy);
    change.make(copy.resolve(file));
    QuorumSettings settings =
        new QuorumSettings(member.groupId(), member.self(), member.members(), copy, 200, 1_000);
    try (RaftStorage storage = RaftStorage.open(settings, STATE_KIND)) {
      return storage.progress();
    } catch (CorruptRaftFileException e) {
      assertThat(e.isForeign()).isFalse();
      return RaftProgress.UNKNOWN;
    } finally {
      Directories.delete(copy);
    }
  }

  private static List<String> files(Path directory) throws IOException {
    try (Stream<Path> walk = Files.walk(directory)) {
      return walk.filter(Files::isRegularFile)
          .map(file -> directory.relativize(file).toString())
          .filter(name -> !name.equals("lock"))
          .sorted()
          .toList();
    }
  }

  /// Waits until the others that run have written down how far a member is.
  private void awaitWitnesses(int index) {
    RaftQuorum<?, ?> member = peers.peer(index).quorum.raft();
    for (int witness : peers.running.keySet()) {
      Await.until(
          "witness", () -> witness == index || seen(witness, index).equals(member.progress()));
    }
  }

  private RaftProgress seen(int witness, int index) {
    try {
      return PeerProgress.read(peers.directory(witness)).of(peers.members.get(index));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Shows that a member's vote counts: a change is committed with only one other member.
  private void assertVotes(int index) {
    peers.kill((index + 1) % 3);
    commit();
    assertThat(peers.peer(index).shown).extracting(config -> config.at().version()).isSorted();
  }

  private void snapshotAll() {
    commit();
    for (QuorumPeer peer : peers.running.values()) {
      CompletableFuture<Boolean> written = new CompletableFuture<>();
      peer.quorum.raft().snapshot(written::complete);
      assertThat(written.orTimeout(20, TimeUnit.SECONDS).join()).isTrue();
    }
  }

  /// Commits one more change, and waits until all that run show it.
  private GroupConfig commit() {
    GroupConfig made = Await.notNull("a committed change", this::propose);
    for (QuorumPeer peer : peers.running.values()) {
      Await.until("shown", () -> peer.shown.contains(made));
    }
    return made;
  }

  private @Nullable GroupConfig propose() {
    try {
      QuorumPeer leader = peers.leading();
      return leader.read() instanceof Reading.Confirmed(GroupConfig current)
              && leader.propose(
                      current.epoch() == 0
                          ? Proposals.first(Proposals.A)
                          : Proposals.raiseFloor(current, Proposals.A, ++floor))
                  instanceof Outcome.Committed(GroupConfig made)
          ? made
          : null;
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private QuorumPeer enter(int index) throws Exception {
    return peers.enter(index).get(20, TimeUnit.SECONDS);
  }

  private void killAll() {
    List.copyOf(peers.running.keySet()).forEach(peers::kill);
  }
}
