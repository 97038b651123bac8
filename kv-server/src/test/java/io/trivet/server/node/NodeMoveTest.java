package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.server.cluster.Maps;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Whole nodes that come back at another peer address, or after their removal (ADR 0061).
@Timeout(60)
@Tag("servers")
final class NodeMoveTest {
  @TempDir Path folder;
  @AutoClose private TestCluster<RunningServer> cluster;
  private List<MapNode> nodes;

  @BeforeEach
  void leasePorts() {
    cluster = TestCluster.inProcess(folder);
    nodes = cluster.mapNodes(4);
  }

  @Test
  void aMovedNodeVotesAndCanLoseItsDiskAtItsNewAddress() throws Exception {
    for (int node : List.of(1, 2, 3)) {
      start(node, map(1, 3));
    }
    RunningServer.await(() -> ask(3, "SET", "key", "before").equals("OK"));
    int moved = RunningServer.freePort();
    cluster.stop(3);
    start(3, moved);
    RunningServer.await(() -> ask(3, "GET", "key").equals("before"));

    cluster.stop(3);
    Files.move(cluster.directory(3), folder.resolve("lost"));
    start(3, moved);
    RunningServer.await(() -> ask(3, "GET", "key").equals("before"));

    cluster.stop(2);
    RunningServer.await(() -> ask(1, "SET", "key", "after").equals("OK"));
  }

  @Test
  void aRemovedNodeThatReturnsStopsAndKeepsItsMap() throws Exception {
    ClusterMap before = map(1, 4);
    start(1, map(5, 3));
    start(4, before);

    RunningServer removed = cluster.node(4);
    removed.awaitStop();
    assertThat(removed.server().isRemoved()).isTrue();
    assertThat(removed.server().isStoppedWell()).as("or systemd restarts it").isTrue();
    assertThat(cluster.mapFile(4).read()).isEqualTo(before);
    RunningServer.await(() -> ask(1, "PING").equals("PONG"));
  }

  private ClusterMap map(long version, int size) {
    return Maps.of(Maps.CLUSTER, version, nodes.subList(0, size), 1)
        .nextWith(ClusterMap.PEER_VERSION, "3");
  }

  private void start(int node, ClusterMap map) throws IOException {
    cluster.mapFile(node).write(map);
    start(node, nodes.get(node - 1).peer().port());
  }

  private void start(int node, int peerPort) throws IOException {
    cluster.start(node, "cluster-port " + peerPort, "cluster-seeds " + nodes.getFirst().peer());
  }

  private String ask(int node, String... words) {
    try (RedisTalk client = cluster.node(node).talk()) {
      return client.ask(words);
    } catch (IOException closed) {
      return "";
    }
  }
}
