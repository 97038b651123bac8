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
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Whole nodes that come back at another peer address, or after their removal (ADR 0061).
@Timeout(60)
@Tag("servers")
final class NodeMoveTest {
  private final List<MapNode> nodes =
      Stream.of("n1", "n2", "n3", "n4")
          .map(id -> new MapNode(new NodeId(id), "", freeAddress(), freeAddress()))
          .toList();
  private final Map<Integer, RunningServer> running = new ConcurrentHashMap<>();

  @TempDir Path folder;

  @AfterEach
  void stop() {
    running.values().forEach(RunningServer::close);
  }

  @Test
  void aMovedNodeVotesAndCanLoseItsDiskAtItsNewAddress() throws Exception {
    for (int node : List.of(1, 2, 3)) {
      start(node, map(1, 3));
    }
    RunningServer.await(() -> ask(3, "SET", "key", "before").equals("OK"));
    int moved = RunningServer.freePort();
    running.remove(3).close();
    start(3, moved);
    RunningServer.await(() -> ask(3, "GET", "key").equals("before"));

    running.remove(3).close();
    Files.move(data(3), folder.resolve("lost"));
    start(3, moved);
    RunningServer.await(() -> ask(3, "GET", "key").equals("before"));

    running.remove(2).close();
    RunningServer.await(() -> ask(1, "SET", "key", "after").equals("OK"));
  }

  @Test
  void aRemovedNodeThatReturnsStopsAndKeepsItsMap() throws Exception {
    ClusterMap before = map(1, 4);
    start(1, map(5, 3));
    start(4, before);

    RunningServer removed = running.remove(4);
    removed.awaitStop();
    assertThat(removed.server().isRemoved()).isTrue();
    assertThat(removed.server().isStoppedWell()).as("or systemd restarts it").isTrue();
    assertThat(new MapFile(data(4).resolve("map")).read()).isEqualTo(before);
    RunningServer.await(() -> ask(1, "PING").equals("PONG"));
  }

  private ClusterMap map(long version, int size) {
    return Maps.of(Maps.CLUSTER, version, nodes.subList(0, size), 1)
        .nextWith(ClusterMap.PEER_VERSION, "3");
  }

  private void start(int node, ClusterMap map) throws IOException {
    new MapFile(data(node).resolve("map")).write(map);
    start(node, nodes.get(node - 1).peer().port());
  }

  private void start(int node, int peerPort) throws IOException {
    Path own = Files.createDirectories(data(node).getParent());
    RunningServer.write(
        own,
        nodes.get(node - 1).client().port(),
        "cluster-enabled yes",
        "cluster-port " + peerPort,
        "cluster-seeds " + nodes.getFirst().peer(),
        "node-id n" + node);
    running.put(node, RunningServer.restart(own));
  }

  private String ask(int node, String... words) {
    try (RedisTalk client = running.get(node).talk()) {
      return client.ask(words);
    } catch (IOException closed) {
      return "";
    }
  }

  private Path data(int node) {
    return folder.resolve("n" + node).resolve("data");
  }

  private static NodeAddress freeAddress() {
    return new NodeAddress("127.0.0.1", RunningServer.freePort());
  }
}
