package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FirstMap;
import io.trivet.raft.map.MapNode;
import io.trivet.server.cluster.Maps;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Whole nodes split a shard under writes, and then its idle child (E9, E10).
@Timeout(60)
@Tag("servers")
final class MemberSplitTest {
  private static final String HOST = "127.0.0.1";
  private static final int KEYS = 300;

  /// In slots 3300 and 15495.
  private static final List<String> COUNTERS = List.of("b", "a");

  private final List<NodeId> copies = new ArrayList<>();
  private final AtomicBoolean isWriting = new AtomicBoolean(true);
  @TempDir Path folder;
  @AutoClose private TestCluster<RunningServer> cluster;
  private List<MapNode> nodes;

  @BeforeEach
  void leasePorts() {
    cluster = TestCluster.inProcess(folder);
    nodes = cluster.mapNodes(3);
  }

  @AfterEach
  void stop() {
    isWriting.set(false);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clientsOfNodePortsSeeNoErrorAndEveryWriteOnce(boolean isVolatile) throws Exception {
    create(isVolatile);
    await(1, "OK", "SET", "key:0", "0");
    for (int i = 1; i < KEYS; i++) {
      assertThat(ask(1, "SET", "key:" + i, Integer.toString(i))).isEqualTo("OK");
    }
    List<FutureTask<Long>> writers = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      for (String counter : COUNTERS) {
        writers.add(startWriter(node, "{" + counter + "}" + node));
      }
    }

    split(1);
    isWriting.set(false);
    List<String> counts = new ArrayList<>();
    for (FutureTask<Long> writer : writers) {
      counts.add(writer.get().toString());
    }

    beginAnEpochWithoutFrames(2);
    split(2);

    assertThat(ask(3, "MGET", "{b}1", "{a}1", "{b}2", "{a}2", "{b}3", "{a}3"))
        .isEqualTo(counts.toString());
    assertThat(ask(3, "DBSIZE")).isEqualTo(Integer.toString(KEYS + writers.size()));
    for (int i = 0; i < KEYS; i++) {
      assertThat(ask(2, "GET", "key:" + i)).isEqualTo(Integer.toString(i));
    }
    if (!isVolatile) {
      assertThat(ask(3, "BACKUP", "PRIMARIES")).containsPattern(", 1, [^,]+, 2, [^,]+, 3, ");
    }
    try (Stream<Path> files = Files.walk(folder, 4)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .noneMatch(name -> name.startsWith("clone") || name.startsWith("set-aside"));
    }
  }

  private void split(int shard) throws IOException {
    await(3, "result:applied", "CLUSTER", "APPLY", "SPLIT", Integer.toString(shard));
    RunningServer.await(() -> {
      String progress = ask(3, "CLUSTER", "PROGRESS");
      return progress.contains("status:done") && progress.contains("settled:1");
    });
  }

  private void beginAnEpochWithoutFrames(int shard) throws IOException {
    int standby =
        nodes.stream()
            .filter(node -> copies.contains(node.id()))
            .map(node -> node.client().port() + shard)
            .filter(port -> !askPort(port, "INFO", "replication").contains("role:master"))
            .findFirst()
            .orElseThrow();
    RunningServer.await(() -> askPort(standby, "CLUSTER", "FAILOVER").equals("OK"));
    RunningServer.await(() -> askPort(standby, "INFO", "replication").contains("role:master"));
  }

  /// Increments a key over one connection; the result is the last reply.
  private FutureTask<Long> startWriter(int node, String key) {
    FutureTask<Long> writer =
        new FutureTask<>(() -> {
          long count = 0;
          long longestNs = 0;
          try (RedisTalk client = cluster.node(node).talk()) {
            while (isWriting.get()) {
              long sentNs = System.nanoTime();
              assertThat(client.ask("INCR", key))
                  .as("%s through n%d", key, node)
                  .isEqualTo(Long.toString(++count));
              longestNs = Math.max(longestNs, System.nanoTime() - sentNs);
            }
          }
          System.out.printf(
              "%s: %d writes, the slowest took %d ms%n", key, count, longestNs / 1_000_000);
          return count;
        });
    Thread.ofPlatform().daemon().start(writer);
    return writer;
  }

  private void create(boolean isVolatile) throws Exception {
    var settings = new TreeMap<>(Map.of(ClusterMap.PEER_VERSION, isVolatile ? "4" : "3"));
    ClusterMap first = new FirstMap(Maps.CLUSTER, nodes, settings).empty(1, 2);
    copies.addAll(first.shard(1).copies());
    for (int node = 1; node <= nodes.size(); node++) {
      cluster.mapFile(node).write(first);
      cluster.start(
          node,
          "shard-ports 3",
          isVolatile ? "persistence none" : "wal-segment-size 64mb",
          "shutdown-timeout 0");
    }
  }

  private void await(int node, String wanted, String... words) throws IOException {
    RunningServer.await(() -> ask(node, words).contains(wanted));
  }

  private String ask(int node, String... words) {
    return askPort(cluster.port(node), words);
  }

  private static String askPort(int port, String... words) {
    try (Socket socket = new Socket(HOST, port);
        RedisTalk client = new RedisTalk(socket)) {
      socket.setSoTimeout(5_000);
      return String.valueOf(client.ask(words));
    } catch (IOException closed) {
      return "";
    }
  }
}
