package io.trivet.server.node;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.jraft.MapFile;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.peer.PortLease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// The cluster fixture: the ports, directories and lifetimes of the nodes n1 to n12 on the
/// loopback. A [Launcher] runs them in this JVM or as child processes.
///
/// Threads: any, but one at a time for each node.
///
/// @param <N> a running node
public final class TestCluster<N> implements AutoCloseable {
  public static final String HOST = "127.0.0.1";

  /// The distance between node ports, which leaves room for the default shard ports.
  public static final int PORTS_PER_NODE = 20;

  /// The distance from a plain-text port to its TLS port.
  public static final int TLS_OFFSET = PortLease.BLOCK_PORTS / 2;

  private final PortLease ports = PortLease.block();
  private final SortedMap<Integer, N> started = new ConcurrentSkipListMap<>();
  private final Path root;
  private final Launcher<N> launcher;
  private final Consumer<N> stopper;

  /// Starts nodes.
  @FunctionalInterface
  public interface Launcher<N> {
    /// Starts a node with the cluster's port and directory for it, and these configuration lines.
    N launch(TestCluster<N> cluster, int node, List<String> directives) throws IOException;
  }

  /// Leases the ports, and starts nothing yet.
  ///
  /// @param stopper stops a node, and accepts one that has stopped
  public TestCluster(Path root, Launcher<N> launcher, Consumer<N> stopper) {
    this.root = root;
    this.launcher = launcher;
    this.stopper = stopper;
  }

  /// A cluster of small nodes in this JVM.
  public static TestCluster<RunningServer> inProcess(Path root) {
    return new TestCluster<>(
        root,
        (cluster, node, directives) -> {
          RunningServer.write(
              cluster.home(node), cluster.port(node), directives.toArray(String[]::new));
          return RunningServer.restart(cluster.home(node));
        },
        RunningServer::close);
  }

  /// Starts a cluster node, after stopping its previous run. Later directives override earlier
  /// ones.
  public N start(int node, String... directives) throws IOException {
    return startStandalone(node, clusterDirectives(node, directives));
  }

  /// The directives that make a node a cluster node, followed by more.
  String[] clusterDirectives(int node, String... more) {
    List<String> all =
        new ArrayList<>(
            List.of("cluster-enabled yes", "node-id n" + node, "cluster-port " + peerPort(node)));
    all.addAll(List.of(more));
    return all.toArray(String[]::new);
  }

  /// Like [#start], for a single node or a member of a standalone group.
  public N startStandalone(int node, String... directives) throws IOException {
    stop(node);
    Files.createDirectories(home(node));
    N running = launcher.launch(this, node, List.of(directives));
    started.put(node, running);
    return running;
  }

  /// Stops a node if it runs.
  public void stop(int node) {
    N running = started.get(node);
    if (running != null) {
      stopper.accept(running);
    }
  }

  /// The latest run of a node.
  public N node(int node) {
    return Objects.requireNonNull(started.get(node), "the node was never started");
  }

  /// The nodes that were ever started, in ascending order.
  public List<Integer> started() {
    return List.copyOf(started.keySet());
  }

  /// The first nodes, as a cluster map lists them.
  public List<MapNode> mapNodes(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(node ->
            new MapNode(
                new NodeId("n" + node),
                "",
                new NodeAddress(HOST, port(node)),
                new NodeAddress(HOST, peerPort(node))))
        .toList();
  }

  /// The file from which a node reads the cluster map at startup.
  public MapFile mapFile(int node) {
    return new MapFile(directory(node).resolve("map"));
  }

  /// The node port. The shard ports follow it.
  public int port(int node) {
    return ports.first()
        + PORTS_PER_NODE * Objects.checkIndex(node - 1, TLS_OFFSET / PORTS_PER_NODE);
  }

  /// The port for traffic between nodes.
  public int peerPort(int node) {
    return port(node) + PortLease.PEER_OFFSET;
  }

  /// The parent of the data directory, for a node's other files.
  public Path home(int node) {
    return root.resolve("n" + node);
  }

  /// The data directory.
  public Path directory(int node) {
    return home(node).resolve("data");
  }

  @Override
  public void close() {
    try (ports) {
      started.values().forEach(stopper);
    }
  }
}
