package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.google.protobuf.StringValue;
import io.trivet.raft.ConfigQuorum.Reading;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Outcome;
import io.trivet.raft.group.LogEndTally;
import io.trivet.raft.jraft.LogEndExchange.Question;
import java.io.Closeable;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Lease reads without the Raft leader, on the real library (I22).
final class LogEndReadTest {
  @TempDir private Path parent;

  private ThreePeers peers;
  private QuorumPeer leader;
  private QuorumPeer reader;
  private GroupConfig config;

  @BeforeEach
  void start() throws Exception {
    peers = ThreePeers.create(parent, 500, 2_500).keepPulse().startAll();
    leader = peers.leading();
    reader = peers.following();
    config = ((Outcome.Committed) leader.propose(Proposals.first(Proposals.A))).config();
    for (QuorumPeer peer : peers.running.values()) {
      Await.until("applied", () -> peer.shown.contains(config) && peer.isConfirmed());
    }
    for (QuorumPeer other : peers.running.values()) {
      NettyRpcClient connections = reader.quorum.raft().peers();
      Await.until("connected", () -> LogEndExchange.canAsk(connections, other.settings.self()));
    }
  }

  @AfterEach
  void stop() {
    peers.close();
  }

  @Test
  void confirmsWithoutTheLeaderButNotWithoutAMajority() throws Exception {
    try (Closeable _ = leader.fallSilent()) {
      assertThat(readForLease()).isEqualTo(new Reading.Confirmed(config));

      try (Closeable _ = third().fallSilent()) {
        assertThat(readForLease()).isEqualTo(new Reading.Unconfirmed());
      }
    }
  }

  /// The reader's own connections still work, so both other voters answer it.
  @Test
  void confirmsNothingAfterAnEntryThatItHasMissed() throws Exception {
    reader.reach(false);
    assertThat(leader.propose(Proposals.raiseFloor(config, Proposals.A, 9)))
        .isInstanceOf(Outcome.Committed.class);

    assertThat(reader.shown).endsWith(config);
    assertThat(readForLease()).isEqualTo(new Reading.Unconfirmed());
  }

  /// As if the reader's disk lagged behind a change that has removed a voter.
  @Test
  void countsNoStoredMembershipThatDiffersFromTheLibrarys() throws Exception {
    RaftMember member = reader.quorum.raft().member();
    member
        .storage()
        .memberships()
        .restored(
            SnapshotMeta.newBuilder()
                .setLastIncludedIndex(member.appliedIndex())
                .setLastIncludedTerm(1)
                .addPeers(reader.settings.self().toString())
                .addPeers(third().settings.self().toString())
                .build());
    CompletableFuture<Boolean> isConfirmed = new CompletableFuture<>();

    LogEndRead.begin(
        ThreePeers.GROUP,
        member,
        reader.port().logEnds(),
        reader.quorum.raft().peers(),
        isConfirmed::complete);

    assertThat(isConfirmed.get(20, TimeUnit.SECONDS)).isFalse();
  }

  @Test
  void answersEachQuestionOfARequestForItsOwnGroupAndGeneration() {
    PeerAddress voter = leader.settings.self();
    leader.port().logEnds().open("other", _ -> 77);
    Map<String, Long> ends = new ConcurrentHashMap<>();
    NettyRpcClient connections = reader.quorum.raft().peers();
    String group = ThreePeers.GROUP;
    List<Question> questions =
        List.of(
            new Question(group, voter, connections, end -> ends.put("own", end)),
            new Question("absent", voter, connections, end -> ends.put("absent", end)),
            new Question("other", voter, connections, end -> ends.put("other", end)),
            new Question(group, voter.withGeneration(5), connections, end -> ends.put("old", end)));

    assertThat(reader.port().logEnds().ask(questions)).isTrue();

    Await.until("answered", () -> ends.size() == questions.size());
    assertThat(ends)
        .containsEntry("own", leader.quorum.raft().member().storage().lastIndex())
        .containsEntry("absent", LogEndTally.UNKNOWN)
        .containsEntry("other", 77L)
        .containsEntry("old", LogEndTally.UNKNOWN);
    for (String generation : List.of("x", "-1", "", "4294967296")) {
      StringValue request = StringValue.of("ENDS g " + generation);
      assertThat(Objects.requireNonNull(leader.port().logEnds().answer(request)).getErrorMsg())
          .isEqualTo(Long.toString(LogEndTally.UNKNOWN));
    }
  }

  private QuorumPeer third() {
    return peers.running.values().stream()
        .filter(peer -> !peer.equals(leader) && !peer.equals(reader))
        .findFirst()
        .orElseThrow();
  }

  private Reading readForLease() throws Exception {
    CompletableFuture<Reading> reading = new CompletableFuture<>();
    reader.quorum.readForLease(reading::complete);
    return reading.get(20, TimeUnit.SECONDS);
  }
}
