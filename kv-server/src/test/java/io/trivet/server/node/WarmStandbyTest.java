package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FirstMap;
import io.trivet.server.cluster.Maps;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A restarted standby loads its primary's hot keys before it takes over (ADR 0142).
@Timeout(90)
@Tag("servers")
final class WarmStandbyTest {
  private static final int KEYS = 1_000;
  private static final String VALUE = "v".repeat(2_000);

  @TempDir Path folder;
  @AutoClose private TestCluster<RunningServer> cluster;

  @Test
  void servesHotKeysFromMemoryAfterAFailover() throws Exception {
    cluster = TestCluster.inProcess(folder);
    var settings = new TreeMap<>(Map.of(ClusterMap.PEER_VERSION, "4"));
    ClusterMap first = new FirstMap(Maps.CLUSTER, cluster.mapNodes(3), settings).empty(1, 2);
    for (int node = 1; node <= 3; node++) {
      cluster.mapFile(node).write(first);
      cluster.start(node);
    }
    RunningServer.await(() -> ask(1, "SET", "key0", VALUE).equals("OK"));
    try (RedisTalk client = cluster.node(1).talk()) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.ask("SET", "key" + i, VALUE)).isEqualTo("OK");
      }
      assertThat(client.ask("WAIT", "1", "0")).hasToString("1");
    }
    assertThat(ask(2, "SAVE")).isEqualTo("OK");

    cluster.stop(2);
    cluster.start(2);
    RunningServer.await(() -> coldReadsOfStandby() == KEYS);
    RunningServer.await(() -> ask(1, "FAILOVER").equals("OK"));
    RunningServer.await(() -> ask(2, "ROLE").startsWith("[master"));

    try (RedisTalk client = cluster.node(2).talk()) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.ask("GET", "key" + i)).isEqualTo(VALUE);
      }
    }
    assertThat(coldReadsOfStandby()).isEqualTo(KEYS);
  }

  private long coldReadsOfStandby() {
    return ask(2, "INFO", "everything")
        .lines()
        .filter(line -> line.startsWith("trivet_cold_reads:"))
        .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1)))
        .sum();
  }

  /// Asks a node's shard port.
  private String ask(int node, String... arguments) {
    try (RedisTalk client = new RedisTalk(new Socket(TestCluster.HOST, cluster.port(node) + 1))) {
      return String.valueOf(client.ask(arguments));
    } catch (IOException closed) {
      return "";
    }
  }
}
