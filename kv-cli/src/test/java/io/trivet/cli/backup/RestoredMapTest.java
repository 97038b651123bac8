package io.trivet.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FirstMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MapText;
import io.trivet.raft.map.RestoreId;
import io.trivet.raft.map.RestorePoint;
import io.trivet.raft.map.RestoredShards;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.log.EpochTable;
import io.trivet.storage.pack.PackInfo;
import io.trivet.storage.pack.PackSource;
import io.trivet.storage.repository.ArchivedMap;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.Moment;
import io.trivet.storage.repository.RestorePlan;
import io.trivet.storage.repository.ShardCopy;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The map of a restored cluster when the archived one is behind or ahead of the data.
final class RestoredMapTest {

  private static final String OLD =
      """
      trivet-map 1
      cluster %s 1
      keepers a b c
      node a a:1 a:1000
      node b b:1 b:1000
      node c c:1 c:1000
      shard 1 0-8191 a b c
      shard 2 8192-16383 b c a
      setting peer-version 3
      """
          .formatted("a".repeat(40));

  @Test
  void backupOfAnEarlierReleaseKeepsItsMap() throws IOException {
    assertThat(MapText.encode(restored(OLD, new Copy(1, null), new Copy(2, null)))).isEqualTo(OLD);
  }

  @Test
  void nodesRestoredToDifferentEndsAreNotOfOneCluster() throws IOException {
    ShardCopy[] shards = {new Copy(1, null), new Copy(2, null)};
    ClusterMap map = SlotCoverage.decode(MapText.encode(restored(OLD, List.of(7L, 9L), shards)));

    assertThat(map.isOfSameCluster(restored(OLD, List.of(7L, 9L), shards))).isTrue();
    assertThat(map.isOfSameCluster(restored(OLD, List.of(7L, 8L), shards))).isFalse();
    assertThat(map.isOfSameCluster(SlotCoverage.decode(OLD))).isFalse();
    String released = OLD.replace("peer-version 3", "peer-version 2");
    assertThat(MapText.encode(restored(released, List.of(7L, 9L), shards))).isEqualTo(released);
  }

  @Test
  void childrenThatTheMapLacksGoToTheNodesOfTheirAncestor() throws IOException {
    ClusterMap map = splitTwice();

    assertThat(map.shards())
        .extracting(shard -> shard.range() + " " + shard.copies())
        .containsExactly(
            "0-8191 [a, b]", "8192-9999 [b, c]", "10000-11999 [b, c]", "12000-16383 [b, c]");
    assertThat(map.shards()).allMatch(shard -> shard.mayBootstrap(shard.preferred()));
  }

  @Test
  void childThatWasSplitOffAfterTheDataIsLeftOut() throws IOException {
    ClusterMap map = restored(MapText.encode(splitTwice()), new Copy(1, null), new Copy(2, null));

    assertThat(map.shards())
        .extracting(shard -> shard.range().toString())
        .containsExactly("0-8191", "8192-16383");
  }

  /// A copy with data bootstraps its shard only if no copy before it awaits data.
  @Test
  void copyThatGetsTheDataIsListedFirst() throws IOException {
    ClusterMap split = splitTwice();
    MapShard rebalanced = split.shard(1).withPreferred(new NodeId("b"));
    String archived = MapText.encode(split.edit().put(rebalanced).build());

    ClusterMap map = restored(archived, new Copy(1, null), new Copy(2, null));

    MapShard stored = SlotCoverage.decode(MapText.encode(map)).shard(1);
    assertThat(stored.preferred()).hasToString("b");
    assertThat(stored.copies()).hasToString("[b, a]");
  }

  @Test
  void shardsThatLeaveOutASlotAreRefused() {
    assertThatThrownBy(() ->
            restored(OLD, new Copy(1, null), new Copy(2, "8192-9999"), new Copy(3, "10001-16383")))
        .hasMessageContaining("slot 10000 is in no shard");
  }

  @Test
  void nodesGetTheAddressesThatTheOperatorNames() throws IOException {
    for (ClusterMap map : List.of(SlotCoverage.decode(OLD), splitTwice())) {
      ClusterMap moved = RestoredMap.at(map, List.of("a=b:1", "b=[fd00::2]:7000@17000"));

      ClusterMap stored = SlotCoverage.decode(MapText.encode(moved));
      assertThat(stored.nodes())
          .extracting(node -> node.client() + " " + node.peer() + " " + node.peerAddress())
          .containsExactly(
              "b:1 b:1000 b:1000",
              "[fd00::2]:7000 [fd00::2]:17000 [fd00::2]:17000",
              "c:1 c:1000 c:1000");
      assertThat(stored.version()).isEqualTo(map.version());
      assertThat(stored.shards()).isEqualTo(map.shards());
    }
  }

  @Test
  void unusableAddressesAreRefused() throws IOException {
    ClusterMap map = splitTwice();
    Map.of(
            "a=x", "is not ID=HOST:PORT",
            "d=x:1", "has no node d",
            "a=x:2", "name its peer port too",
            "a=x:1@70000", "70000 is not a port",
            "a=x:1 a=y:1", "names a twice",
            "a=b:1", "twice: b:1",
            "a=b:2@2000", "port")
        .forEach((options, message) ->
            assertThatThrownBy(() -> RestoredMap.at(map, List.of(options.split(" "))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(message));
  }

  @Test
  void shardsKeepTheirMembersOnNodesOfTheSameNames() throws Exception {
    for (ClusterMap map : List.of(SlotCoverage.decode(OLD), splitTwice())) {
      assertThat(relocated(map, "c", "b", "a").shards())
          .map(MapShard::copies)
          .isEqualTo(map.shards().stream().map(MapShard::copies).toList());
    }
  }

  @Test
  void shardsKeepTheirNumbersAndSlotsOnOtherNodes() throws Exception {
    ClusterMap withGap =
        restored(MapText.encode(splitTwice()), new Copy(1, null), new Copy(3, "8192-16383"));
    for (ClusterMap map : List.of(SlotCoverage.decode(OLD), splitTwice(), withGap)) {
      ClusterMap moved = relocated(map, "a", "x", "y", "z");

      assertThat(moved.shards()).map(MapShard::preferred).doesNotHaveDuplicates();
      assertThat(moved.shards())
          .allMatch(each -> each.slots().equals(map.shard(each.number()).slots()));
      assertThat(moved.lastShard()).isEqualTo(map.lastShard());
    }
  }

  private static ClusterMap relocated(ClusterMap map, String... names) throws Exception {
    List<MapNode> nodes =
        Stream.of(names)
            .map(name ->
                new MapNode(
                    new NodeId(name),
                    "",
                    new NodeAddress(name, 7000),
                    new NodeAddress(name, 17000)))
            .toList();
    return SlotCoverage.decode(MapText.encode(FirstMap.relocated(map, nodes, Set.of())));
  }

  private static ClusterMap splitTwice() throws IOException {
    return restored(
        OLD,
        new Copy(1, null),
        new Copy(2, "8192-9999"),
        new Copy(3, "10000-11999"),
        new Copy(4, "12000-16383"));
  }

  @Test
  void theRemedyForMissingDataNamesTheCommandOfTheLastRestore() throws IOException {
    NodeId node = new NodeId("n1");
    ClusterMap map =
        RestoreId.add(SlotCoverage.decode(OLD).nextWith(ClusterMap.PEER_VERSION, "4"), "1");
    assertThat(RestoredShards.remedy(map, node)).endsWith("kv cluster restore");
    assertThat(RestoredShards.remedy(RestorePoint.add(map, List.of(1L, 2L)), node))
        .endsWith("kv restore --node n1");
  }

  private static ClusterMap restored(String archived, ShardCopy... shards) throws IOException {
    return restored(archived, List.of(), shards);
  }

  private static ClusterMap restored(String archived, List<Long> ends, ShardCopy... shards)
      throws IOException {
    BackupManifest backup = new BackupManifest("id", "", 0, OLD, false, List.of());
    return RestoredMap.of(
        new RestorePlan(
            backup,
            List.of(shards),
            List.of(),
            new Moment.Latest(),
            new ArchivedMap(1, archived),
            ends,
            List.of(),
            false));
  }

  /// A shard without data.
  private record Copy(int number, String range) implements ShardCopy {
    @Override
    public PackSource packSource() {
      throw new UnsupportedOperationException();
    }

    @Override
    public byte[] read(PackInfo pack) {
      throw new UnsupportedOperationException();
    }

    @Override
    public SlotSpan slots() {
      return range == null ? null : SlotSpan.parse(range);
    }

    @Override
    public ImageManifest image() {
      return new ImageManifest(0, 0, 0, 0, EpochTable.empty(), List.of());
    }

    @Override
    public InputStream file(int index) {
      return InputStream.nullInputStream();
    }

    @Override
    public InputStream frames() {
      return InputStream.nullInputStream();
    }
  }
}
