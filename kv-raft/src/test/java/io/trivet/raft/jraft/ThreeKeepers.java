package io.trivet.raft.jraft;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapOutcome;
import io.trivet.raft.map.Placement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The keepers of a cluster's map in one JVM, on free ports of the loopback address.
final class ThreeKeepers implements AutoCloseable {

  private static final int ELECTION_TIMEOUT_MS = 1_000;

  final ClusterMap first;
  final Map<Integer, Keeper> running = new ConcurrentSkipListMap<>();
  private final Path parent;

  ThreeKeepers(Path parent) throws Exception {
    this.parent = parent;
    List<MapNode> nodes = new ArrayList<>();
    for (int port : ThreePeers.freePorts(3)) {
      nodes.add(
          new MapNode(
              new NodeId("n" + nodes.size()),
              "",
              new NodeAddress("127.0.0.1", 6379 + 100 * nodes.size()),
              new NodeAddress("127.0.0.1", port)));
    }
    List<NodeId> keepers = nodes.stream().map(MapNode::id).toList();
    first =
        new ClusterMap(
            "5b1f0c2d".repeat(5), 1, keepers, nodes, Placement.of(nodes, 3, 2), new TreeMap<>());
  }

  /// The next map, with one setting more.
  static ClusterMap next(ClusterMap map, String value) {
    SortedMap<String, String> settings = new TreeMap<>(map.settings());
    settings.put("appendfsync", value);
    return new ClusterMap(
        map.clusterId(), map.version() + 1, map.keepers(), map.nodes(), map.shards(), settings);
  }

  ThreeKeepers startAll() throws IOException {
    for (int i = 0; i < 3; i++) {
      start(i);
    }
    return this;
  }

  /// Starts one as a node does that has nothing but the first map.
  Keeper start(int index) throws IOException {
    return start(index, first);
  }

  /// Starts one on a node that has this map.
  Keeper start(int index, ClusterMap adopted) throws IOException {
    Keeper keeper = new Keeper(index, adopted);
    running.put(index, keeper);
    return keeper;
  }

  void kill(int index) {
    running.remove(index).close();
  }

  Path directory(int index) {
    return parent.resolve("keeper-" + index);
  }

  /// Returns when all that run show this map as the newest.
  void awaitAll(ClusterMap map) {
    for (Keeper keeper : running.values()) {
      Await.until("shown", () -> !keeper.shown.isEmpty() && keeper.shown.getLast().equals(map));
    }
  }

  /// The index of the one that leads, once one does.
  int leader() {
    return Await.notNull(
        "a leader",
        () ->
            running.keySet().stream().filter(i -> running.get(i).leads()).findFirst().orElse(null));
  }

  @Override
  public void close() {
    running.values().forEach(Keeper::close);
  }

  /// One of them, with what it showed and its failures.
  final class Keeper implements AutoCloseable {
    final List<ClusterMap> shown = new CopyOnWriteArrayList<>();
    final List<Throwable> failures = new CopyOnWriteArrayList<>();
    final JRaftMapQuorum quorum;
    private final TestPort port;

    private Keeper(int index, ClusterMap adopted) throws IOException {
      QuorumSettings settings =
          JRaftMapQuorum.settings(
              first, first.keepers().get(index), directory(index), ELECTION_TIMEOUT_MS);
      port = TestPort.open(settings.self());
      quorum =
          JRaftMapQuorum.start(
              settings, port.raft, adopted, ThreadLocalRandom.current(), failures::add);
      quorum.watch(shown::add);
    }

    CompletableFuture<MapOutcome> begin(ClusterMap map) {
      CompletableFuture<MapOutcome> outcome = new CompletableFuture<>();
      quorum.propose(map, outcome::complete);
      return outcome;
    }

    MapOutcome propose(ClusterMap map) throws Exception {
      return begin(map).get(20, TimeUnit.SECONDS);
    }

    @Nullable String rebuild() {
      return port.raft.recovery().rebuild("map-" + first.clusterId());
    }

    private boolean leads() {
      RaftQuorum<ClusterMap, MapOutcome> raft = quorum.raft();
      return raft != null && raft.isLeader();
    }

    /// As a crash: its connections first, so that it cannot hand over.
    @Override
    public void close() {
      port.close();
      quorum.close();
    }
  }
}
