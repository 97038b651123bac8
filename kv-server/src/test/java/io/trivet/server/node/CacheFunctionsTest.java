package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FirstMap;
import io.trivet.server.cluster.Maps;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A shard of a cache that restarts empty gets the current function libraries of the others.
@Timeout(90)
@Tag("servers")
final class CacheFunctionsTest {
  /// One in each of three shards.
  private static final List<String> KEYS = List.of("a", "b", "c");

  @TempDir Path folder;

  @AutoClose private TestCluster<RunningServer> cluster;

  @Test
  void aShardThatRestartsEmptyGetsTheLibrariesButNoDeletedOne() throws Exception {
    cluster = TestCluster.inProcess(folder);
    var settings = new TreeMap<>(Map.of(ClusterMap.PEER_VERSION, "4"));
    ClusterMap first = new FirstMap(Maps.CLUSTER, cluster.mapNodes(3), settings).empty(3, 1);
    for (int node = 1; node <= 3; node++) {
      cluster.mapFile(node).write(first);
      start(node);
    }
    for (String name : List.of("kept", "deleted")) {
      String code =
          "#!lua name=%s\nredis.register_function('%<s', function() return 7 end)".formatted(name);
      RunningServer.await(() -> ask("FUNCTION", "LOAD", "REPLACE", code).equals(name));
    }
    assertThat(ask("FUNCTION", "DELETE", "deleted")).isEqualTo("OK");

    cluster.stop(2);
    cluster.stop(3);
    start(2);
    start(3);

    for (String key : KEYS) {
      RunningServer.await(() -> ask("FCALL", "kept", "1", key).equals("7"));
      assertThat(ask("FCALL", "deleted", "1", key)).contains("Function not found");
    }
    assertThat(ask("FUNCTION", "DELETE", "kept")).isEqualTo("OK");
  }

  private void start(int node) throws IOException {
    cluster.start(node, "shard-ports 3", "persistence none", "shutdown-timeout 0");
  }

  private String ask(String... words) {
    try (RedisTalk client = cluster.node(1).talk()) {
      return String.valueOf(client.ask(words));
    } catch (IOException closed) {
      return "";
    }
  }
}
