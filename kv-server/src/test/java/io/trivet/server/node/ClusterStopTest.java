package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.jraft.MapFile;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.server.cluster.Maps;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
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

  private final List<MapNode> nodes =
      Stream.of("n1", "n2", "n3")
          .map(id -> new MapNode(new NodeId(id), "", freeAddress(), freeAddress()))
          .toList();
  private final ClusterMap map = Maps.of(Maps.CLUSTER, 1, nodes, KEYS.size());

  @TempDir Path folder;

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
    MapNode node = nodes.get(number - 1);
    Path own = Files.createDirectories(folder.resolve(node.id().text()));
    new MapFile(own.resolve("data").resolve("map")).write(map);
    RunningServer.write(
        own,
        node.client().port(),
        "cluster-enabled yes",
        "node-id " + node.id(),
        "cluster-port " + node.peer().port());
    return RunningServer.restart(own);
  }

  private static NodeAddress freeAddress() {
    return new NodeAddress("127.0.0.1", RunningServer.freePort());
  }
}
