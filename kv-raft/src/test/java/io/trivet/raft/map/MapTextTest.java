package io.trivet.raft.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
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
            new MapShard(
                4,
                List.of(new SlotRange(100, 199)),
                new NodeId("n2"),
                new NodeId("n3"),
                new NodeId("n1")));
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
    refuses(TEXT.replace("trivet-map 1", "trivet-map 2"), "begins with 'trivet-map 2'");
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
