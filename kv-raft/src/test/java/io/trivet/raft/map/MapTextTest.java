package io.trivet.raft.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.SlotRange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class MapTextTest {
  private static final String TEXT =
      """
      trivet-map 1
      cluster 5b1f0c2d5b1f0c2d5b1f0c2d5b1f0c2d5b1f0c2d 7
      keepers n1 n2 n3
      node n1 10.0.0.1:6379 10.0.0.1:16379 a
      node n2 [fd00::2]:6379 [fd00::2]:16379 b
      node n3 db3.example:6379 db3.example:16379 c
      shard 1 0-99,200-16383 n1 n2 n3
      shard 4 100-199 n2 n3 n1
      setting appendfsync always
      setting save\s
      setting client-output-buffer-limit normal 0 0 0
      """;

  private static final String FORMAT_2 =
      """
      trivet-map 2
      cluster 5b1f0c2d5b1f0c2d5b1f0c2d5b1f0c2d5b1f0c2d 1000000040
      keepers n1 n2 n3
      wanted-keepers n2 n3 n4
      copies 2
      last-shard 5
      node n1 10.0.0.1:6379 10.0.0.1:16379 10.0.0.1:16379 3 draining a
      node n2 [fd00::2]:6379 [fd00::2]:16379 [fd00::2]:16379 16 active b
      node n3 10.0.0.3:6379 10.0.0.3:16379 10.0.0.33:16379 16 active c
      node n4 10.0.0.9:6379 n4.12.invalid:16379 10.0.0.9:16379 16 active a
      removed n0 10.0.0.9:16379
      shard 1 0-99 active 0 n1:1:none:copy,n2:1:copy:copy,n3:1:voter:voter,n4:2:copy:none n1 30:1:0:0 main
      shard 2 100-199 active 0 n2:2:copy:copy,n3:2:voter:copy,n4:1:copy:voter n2 31:20:17:9
      shard 3 200-16383 active 0 n2:3:copy:copy,n3:3:copy:copy,n1:3:voter:voter n3 25:1:0:0
      shard 5 9000-16383 cancelled 3 n2:4:copy:copy,n3:4:copy:copy,n1:2:voter:voter n2 24:0:0:0
      freed n4 3 3 1700000600000
      repair copy 2 n3 n4 77
      operation 28 running 1700000000000 2 4096 replace-node n1 n4 admin from 10.0.0.7
      running copy 1 n1 n4 1024
      queued voter 3 n1 n4
      queued add-copy 3 n4 5
      queued drop-copy 3 n2
      queued primary 3 n4
      queued split 3 9000
      setting peer-version 3
      """;

  @Test
  void writesFormat1ByteForByteAsReleased() throws MalformedMapException {
    String sorted =
        TEXT.replace("setting save \n", "")
            .replace("normal 0 0 0\n", "normal 0 0 0\nsetting save \n");
    assertThat(MapText.encode(MapText.decode(TEXT))).isEqualTo(sorted);
    assertThat(MapText.encode(MapText.decode(TEXT.replace("n2 n3 n1", "n2 n3 n1 extra"))))
        .isEqualTo(sorted);
  }

  @Test
  void neverDropsWhatFormat1CannotExpress() throws MalformedMapException {
    ClusterMap map = MapText.decode(TEXT);
    ClusterMap draining = map.edit().put(map.nodes().getFirst().draining(true)).build();
    assertThatThrownBy(() -> MapText.encode(draining)).hasMessage("version 8 needs map format 2");
  }

  @Test
  void readsAndWritesFormat2() throws MalformedMapException {
    ClusterMap map = MapText.decode(FORMAT_2);
    assertThat(MapText.encode(map)).isEqualTo(FORMAT_2);
    assertThat(map.recovery()).isEqualTo(1);
    assertThat(map.shards()).extracting(map::groupId).startsWith("main", "shard-2-5b1f0c2d5b1f");
    assertThat(map.pending()).extracting(MapShard::number).containsExactly(5);
    assertThat(map.nodes().getLast().client(map.shard(1))).hasToString("10.0.0.9:6381");
    assertThat(map.operation().requestedBy()).isEqualTo("admin from 10.0.0.7");
    assertThat(map.operation().totalBytes()).isEqualTo(4096 + 1024 + 5);
  }

  @Test
  void derivesEachShardsIntent() throws MalformedMapException {
    ClusterMap map = MapText.decode(FORMAT_2);
    ShardIntent moving = map.intent(map.shard(1));
    assertThat(moving.mapVersion()).isEqualTo(30);
    assertThat(moving.members())
        .extracting(member -> member.peer() + " " + member.hasCopy())
        .containsExactly(
            "[fd00::2]:16379 true", "10.0.0.3:16379 false", "n4.12.invalid:16379 true");
    assertThat(moving.preferredPrimary()).isEqualTo(new NodeId("n4"));
    assertThat(map.intent(map.shard(3)).split())
        .isEqualTo(new ShardIntent.PendingSplit(5, new SlotRange(9000, 16383), true));
    ClusterMap older = MapText.decode(TEXT);
    assertThat(older.intent(older.shard(4))).isNull();
  }

  @Test
  void saysWhatIsWrongInFormat2() {
    refuses(FORMAT_2.replace("copies 2", "copies 2 more"), "line 5 of the map");
    refuses(FORMAT_2.replace("n1:1:none:copy", "n1:1:none"), "line 12 of the map");
    refuses(FORMAT_2.replace("peer-version 3", "peer-version 2"), "needs peer version 3");
    refuses(FORMAT_2.replace("n1:1:none", "n1:1:voter"), "shard 1 has two members in zone a");
    refuses(FORMAT_2.replace("n4:2:copy", "n4:2:none"), "shard 1 needs three wanted members");
    refuses(FORMAT_2.replace("n4:2:", "n4:3:"), "port offset twice: 3 of n4");
    refuses(FORMAT_2.replace("n4.12.invalid", "10.0.0.9"), "peer id twice");
    refuses(FORMAT_2.replace("9000-16383", "9000-9999"), "shard 5 is not the upper part");
    refuses(FORMAT_2.replace("last-shard 5", "last-shard 4"), "shard 5 is above the last shard");
    refuses(FORMAT_2.replace("repair copy 2", "repair copy 1"), "move of shard twice: 1");
    refuses(FORMAT_2.replace("queued split 3", "queued split 4"), "no shard 4");
  }

  @Test
  void readsWhatItWrites() throws MalformedMapException {
    ClusterMap map = MapText.decode(TEXT);
    assertThat(map.version()).isEqualTo(7);
    assertThat(map.node(new NodeId("n2")))
        .isEqualTo(
            new MapNode(
                new NodeId("n2"),
                "b",
                new NodeAddress("fd00::2", 6379),
                new NodeAddress("fd00::2", 16379)));
    assertThat(map.shards().get(1))
        .isEqualTo(
            MapShard.of(
                4,
                List.of(new SlotRange(100, 199)),
                List.of(new NodeId("n2"), new NodeId("n3")),
                List.of(new NodeId("n1"))));
    assertThat(map.settings())
        .isEqualTo(
            new TreeMap<>(
                Map.of(
                    "appendfsync",
                    "always",
                    "save",
                    "",
                    "client-output-buffer-limit",
                    "normal 0 0 0")));
    assertThat(MapText.decode(MapText.encode(map))).isEqualTo(map);
  }

  @Test
  void saysWhatIsWrong() {
    refuses(TEXT.replace("trivet-map 1", "trivet-map 3"), "begins with 'trivet-map 3'");
    refuses("", "no map that this version reads");
    refuses(TEXT.replace("node n2", "knot n2"), "line 5 of the map: knot n2");
    refuses(TEXT.replace("n2 n3 n1", "n2 n3"), "line 8 of the map: shard 4 100-199 n2 n3");
    refuses(TEXT.replace("100-199", "100-198"), "slot 199 is in no shard");
    refuses(TEXT.replace("100-199", "100-200"), "slot 200 is in two shards");
    refuses(TEXT.replace("n2 n3 n1", "n2 n3 n4"), "shard 4 has n4, which is no node");
    refuses(TEXT.replace("n2 n3 n1", "n2 n3 n2"), "two members");
    refuses(TEXT.replace("16379 b", "16379 a"), "shard 1 has two members in zone a");
    refuses(TEXT.replace("keepers n1 n2 n3", "keepers n1 n2"), "must be odd");
    refuses(TEXT.replace("db3.example:6379", "10.0.0.1:6379"), "client address twice");
    refuses(TEXT.replace("db3.example:6379", "db3.example:65534"), "port 65538 of n3 for shard 4");
  }

  private static void refuses(String text, String reason) {
    assertThatThrownBy(() -> MapText.decode(text))
        .isInstanceOf(MalformedMapException.class)
        .hasMessageContaining(reason);
  }
}
