package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.server.cluster.Maps;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node of a cluster with three shards stops, each node a whole one in this process.
@Timeout(120)
@Tag("servers")
final class ClusterStopTest {
  private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(10);

  /// One for each shard.
  private static final List<String> KEYS = List.of("b", "c", "a");

  @TempDir Path folder;
  @AutoClose private TestCluster<RunningServer> cluster;
  private List<MapNode> nodes;
  private ClusterMap map;

  @BeforeEach
  void leasePorts() {
    cluster = TestCluster.inProcess(folder);
    nodes = cluster.mapNodes(3);
    map = Maps.of(Maps.CLUSTER, 1, nodes, KEYS.size());
  }

  @Test
  void clientOfAnotherNodeSeesNoErrorAndTheOthersStayReady() throws IOException {
    try (RunningServer first = start(1)) {
      assertThat(first.page("/ready")).startsWith("503").contains("no slot is served");
      try (RunningServer second = start(2);
          RunningServer third = start(3)) {
        List.of(first, second, third).forEach(ClusterStopTest::awaitReady);
        try (RedisTalk client = third.talk()) {
          CompletableFuture<?> stop = CompletableFuture.runAsync(first::close);
          for (int count = 1; !stop.isDone(); count++) {
            for (String key : KEYS) {
              assertThat(client.ask("INCR", key)).isEqualTo("" + count);
            }
          }
        }
        assertThat(second.page("/ready")).startsWith("200");
        assertThat(third.page("/ready")).startsWith("200");
      }
    }
  }

  private static void awaitReady(RunningServer node) {
    try {
      RunningServer.await(() -> {
        LockSupport.parkNanos(LOOK_NS);
        return node.page("/ready").startsWith("200");
      });
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private RunningServer start(int number) throws IOException {
    cluster.mapFile(number).write(map);
    return cluster.start(number);
  }
}
