package io.trivet.raft.jraft;

import static io.trivet.raft.jraft.RosterPeers.NEWCOMER;
import static io.trivet.raft.jraft.ThreePeers.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.Proposal;
import io.trivet.raft.QuorumRecovery;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterChange.GrantVote;
import io.trivet.raft.RosterChange.Retire;
import io.trivet.raft.Shards;
import io.trivet.raft.group.RebuildRule;
import io.trivet.raft.group.SplitRule;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FirstMap;
import io.trivet.raft.map.MapMachine;
import io.trivet.raft.map.MapMember;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MemberRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Quorums that are lost during or after moves and splits, on the real library (ADR 0074).
@Tag("servers")
final class ClusterRecoveryTest {

  private static final int ELECTION_TIMEOUT_MS = 300;

  private final List<JRaftConfigQuorum> children = new ArrayList<>();
  @TempDir private Path parent;
  private RosterPeers peers;
  private ClusterMap map;

  @BeforeEach
  void bootstrap() throws Exception {
    peers = new RosterPeers(parent, ELECTION_TIMEOUT_MS);
    List<MapNode> nodes = IntStream.rangeClosed(0, NEWCOMER).mapToObj(this::node).toList();
    map =
        new FirstMap("5b1f0c2d".repeat(5), nodes, new TreeMap<>(Map.of("peer-version", "3")))
            .fromGroup(GROUP, List.of(peers.node(0)), List.of(peers.node(1), peers.node(2)));
    map = map.edit().put(map.shard(1).withState(MapShard.State.ACTIVE)).build();
    peers.lead(0);
    Await.until("it has the roster", () -> peers.raft(1).state().roster() != null);
  }

  @AfterEach
  void stop() {
    children.forEach(JRaftConfigQuorum::close);
    peers.close();
  }

  @Test
  void survivorThatMissedAWholeMoveRebuildsWithTheMembersOfTheMap() throws Exception {
    peers.kill(1);
    QuorumPeer newcomer = peers.enlist(false);
    peers.settle(new GrantVote(newcomer.node), 0);
    Roster moved = peers.change(new Retire(peers.node(2)));
    MapShard reported =
        map.shard(1)
            .withPlacement(placement(1, 0, 1, NEWCOMER))
            .withVersions(new MapShard.Versions(1, 1, moved.version(), 0));
    map = map.edit().put(reported).build();
    peers.kill(2);
    loseDisks(0, NEWCOMER);
    peers.start(1);

    Await.until("rebuilt", () -> recovery(1).rebuild(GROUP) == null);

    Await.until("all vote", () -> peers.membership(NEWCOMER).equals("013/"));
  }

  @Test
  void twoOfFourVotesAreLostAndTheOtherSurvivorRejoins() throws Exception {
    QuorumPeer newcomer = peers.enlist(false);
    peers.settle(new GrantVote(newcomer.node), 0);
    Await.until("it knows", () -> peers.membership(1).equals("0123/"));
    loseDisks(0, NEWCOMER);

    Await.until("rebuilt", () -> recovery(1).rebuild(GROUP) == null);

    Await.until("all vote", () -> peers.membership(NEWCOMER).equals("0123/"));
    assertThat(peers.running.get(2).generation()).isPositive();
  }

  @Test
  void shardWhoseMembersAreAllEmptyIsRebuiltFromTheMap() throws Exception {
    map = map.nextWith("appendfsync", "always");
    loseDisks(0, 1, 2);

    Await.until("rebuilt", () -> recovery(1).rebuild("shard:1") == null);

    Await.until("all vote", () -> peers.membership(2).equals("012/"));
    GroupConfig rebuilt = peers.raft(1).state();
    assertThat(rebuilt.isForced()).isTrue();
    assertThat(rebuilt.roster().copies()).containsExactly(peers.node(0));
    assertThat(rebuilt.policy().ackLevel()).isEqualTo(AckLevel.SYNCED);
  }

  @Test
  void survivorThatMissedASplitLeavesTheChildItsSlots() throws Exception {
    peers.kill(1);
    GroupConfig split = split();
    loseDisks(0, 2);
    peers.start(1);
    assertThat(recovery(1).rebuild(GROUP)).contains("a split was in progress");

    startChild(0, 1, 2);
    Proposal founding =
        SplitRule.founding(split, split.shard().split().clones().members().getFirst());
    Await.until("it has a majority", () -> child(0).member().committed().index() > 0);
    children.getFirst().propose(founding, _ -> {});
    Await.until("bootstrapped", () -> child(0).state().epoch() > 0);
    Await.until("rebuilt", () -> recovery(1).rebuild(GROUP) == null);

    Await.until("applied", () -> peers.raft(1).state().isForced());
    assertThat(peers.raft(1).state().shard().range()).isEqualTo(Shards.LOWER);
  }

  @Test
  void childWhoseClonesAreLostIsBootstrappedFromTheRecordAndActivated() throws Exception {
    split();
    startChild(0, 1, 2);
    assertThat(recovery(0).survey())
        .filteredOn(status -> status.shard().isUnfinishedSplit())
        .extracting(status -> status.shard().number())
        .containsExactly(2);

    Await.until("finished", () -> recovery(0).rebuild(map.groupId(map.shard(2))) == null);

    assertThat(map.shards())
        .extracting(MapShard::range)
        .containsExactly(Shards.LOWER, Shards.UPPER);
    assertThat(child(0).state().shard().range()).isEqualTo(Shards.UPPER);
  }

  @Test
  void childThatHasLostItsQuorumBeforeItsBootstrapIsRebuiltFromTheRecord() throws Exception {
    GroupConfig split = split();
    startChild(0);

    Await.until("finished", () -> recovery(0).rebuild(map.groupId(map.shard(2))) == null);

    assertThat(map.pending()).isEmpty();
    assertThat(RebuildRule.isBetween(split, child(0).state())).isTrue();
    assertThat(child(0).state().inSync()).isEqualTo(split.shard().split().clones());
  }

  /// Lists shard 2 as pending, and commits the split.
  private GroupConfig split() throws Exception {
    MapShard child =
        new MapShard(
            2,
            "",
            List.of(Shards.UPPER),
            MapShard.State.PENDING,
            1,
            placement(2, 0, 1, 2),
            peers.node(0),
            MapShard.Versions.FIRST);
    map = map.edit().put(child).build();
    InSyncSet clones = InSyncSet.of(Shards.cloneOn(peers.node(0)));
    return peers.commit(config ->
        new Proposal.Split(config.at(), peers.node(0), 1, 2, Shards.UPPER, clones, config.floor()));
  }

  /// Starts the child's members; all but these founders have lost their disks.
  private void startChild(Integer... founders) throws IOException {
    String group = map.groupId(map.shard(2));
    for (int i = 0; i < NEWCOMER; i++) {
      Path directory = parent.resolve("child-" + i);
      PeerAddress founder = peers.founders().get(i);
      if (List.of(founders).contains(i)) {
        RaftDirectory.create(directory, group, founder);
      }
      PeerAddress self = FreshMember.join(group, founder, directory, ThreadLocalRandom.current());
      var settings =
          new QuorumSettings(group, self, peers.founders(), directory, ELECTION_TIMEOUT_MS, 1_000);
      QuorumPeer node = peers.running.get(i);
      children.add(JRaftConfigQuorum.start(settings, node.node, node.port(), node.failures::add));
    }
  }

  private RaftQuorum<GroupConfig, ?> child(int index) {
    return children.get(index).raft();
  }

  private void loseDisks(int... members) throws IOException {
    for (int index : members) {
      peers.kill(index);
      RaftDirectory.delete(peers.directory(index));
    }
    for (int index : members) {
      peers.start(index);
    }
  }

  private QuorumRecovery recovery(int index) {
    return peers.running.get(index).port().recovery(peers.node(index), () -> map, this::commit);
  }

  private void commit(ClusterMap next) {
    assertThat(MapMachine.refusal(map, next)).isNull();
    map = next;
  }

  private MapNode node(int index) {
    NodeAddress client = new NodeAddress("127.0.0.1", 100 * (index + 1));
    return new MapNode(peers.node(index), "", client, peers.member(index, false).peer());
  }

  /// Member 0 has the copy.
  private List<MapMember> placement(int portOffset, int... members) {
    return IntStream.of(members)
        .mapToObj(index -> {
          MemberRole role = index == 0 ? MemberRole.COPY : MemberRole.VOTER;
          return new MapMember(peers.node(index), portOffset, role, role);
        })
        .toList();
  }
}
