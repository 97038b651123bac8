package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who may bootstrap a group (E8).
final class TombstonesTest {
  @TempDir private Path parent;

  @Test
  void tombstonesOutliveARestartAndACorruptFileStopsNothing() throws Exception {
    Path file = parent.resolve("retired");
    Tombstones.open(file).add("shard-1", 9);
    Tombstones.open(file).add("shard-1", 4);
    Tombstones.open(file).add("shard-2", 0);

    Tombstones reopened = Tombstones.open(file);
    assertThat(StandardCharsets.UTF_8.decode(new SealedFile(file, 22).read()).toString())
        .isEqualTo("shard-1 9\nshard-2 0\n");
    assertThat(Stream.of("shard-2", "shard-3").map(reopened::contains))
        .containsExactly(true, false);

    Files.writeString(file, "garbage");
    assertThat(Tombstones.open(file).contains("shard-1")).isFalse();
  }

  @Test
  void aRetiredMemberNeitherBootstrapsNorLetsAFounder() throws Exception {
    try (ThreePeers peers = ThreePeers.fresh(parent, 300, 1_000);
        TestPort founder = TestPort.open(peers.members.get(0));
        TestPort retired = TestPort.open(peers.members.get(1))) {
      retired.raft.tombstones().add(ThreePeers.GROUP, 9);

      assertThat(enter(peers, 0, founder).generation()).isPositive();
      assertThat(enter(peers, 1, retired).generation()).isPositive();
    }
  }

  @Test
  void anEnlistedMemberKeepsItsGenerationAndKnowsThatItsGroupExists() throws Exception {
    PeerAddress self = new PeerAddress("127.0.0.1", 1, 0, 1);
    Path directory = parent.resolve("raft");
    PeerAddress joined = FreshMember.join("g", self, directory, new Random(1));

    assertThat(joined.generation()).isPositive();
    assertThat(FreshMember.join("g", self, directory, new Random(2))).isEqualTo(joined);
    QuorumSettings settings = new QuorumSettings("g", joined, List.of(self), directory, 300, 900);
    try (RaftStorage storage = RaftStorage.open(settings, new ConfigDecider().fileKind())) {
      assertThat(storage.knowsOfVotes()).isTrue();
    }
    RaftDirectory.delete(directory);
    assertThat(parent).isEmptyDirectory();
  }

  private static PeerAddress enter(ThreePeers peers, int index, TestPort port) throws IOException {
    return FreshMember.enter(
        ThreePeers.GROUP,
        peers.members.get(index),
        peers.members,
        peers.directory(index),
        port.raft,
        new Random(index));
  }
}
