package io.trivet.server.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.jraft.MapFile;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapText;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.MapFollower;
import io.trivet.server.cluster.MapSettings;
import io.trivet.server.cluster.MapUsers;
import io.trivet.server.cluster.RulesRecorder;
import io.trivet.server.cluster.Seeds;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.config.SharedOptions;
import io.trivet.server.member.Node;
import io.trivet.server.member.Settings;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.process.FatalError;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.ClusterSettings;
import io.trivet.server.view.RulesSetting;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The cluster map of this node: its file, the arrival of the first map, and each newer one.
///
/// A map is on disk before the node acts on it. A node without a map asks its [Seeds] every second.
///
/// Threads: opened by one; maps arrive on any.
final class NodeMap implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeMap.class);

  private static final String FILE = "map";

  private final Node node;
  private final Config config;
  private final ClusterTable table;
  private final MapFile file;
  private final List<NodeAddress> formerPeers;
  private final MapUsers users;
  private final MapSettings mapSettings;
  private final Listener listener;
  private final MapFollower follower;
  private final ExecutorService maps =
      Executors.newSingleThreadExecutor(Server.THREADS.daemons("map"));
  private final ScheduledExecutorService seeking =
      Executors.newSingleThreadScheduledExecutor(Server.THREADS.daemons("seeds"));

  @GuardedBy("this")
  private boolean isLeaving;

  private volatile Map<NodeId, NodeAddress> movedNodes = Map.of();
  private volatile List<NodeAddress> foundPeers = List.of();

  /// What the rest of the node does with maps.
  interface Listener {
    /// The node has stored its first map; must not block.
    void adopted(ClusterMap map);

    /// The node has stored a newer map; called on one thread, in the order of the versions.
    void followed(ClusterMap map);

    /// Sends a proposal for the next map to the metadata voters; must not block.
    void propose(ClusterMap next);

    /// Whether all reachable nodes have the map of a version.
    boolean hasSpread(long version);
  }

  NodeMap(Node node, Config config, ClusterTable table, Listener listener) {
    Path directory = config.get(DurabilityOptions.DIR);
    this.node = node;
    this.config = config;
    this.table = table;
    this.listener = listener;
    this.follower = new MapFollower(table, maps, this::store, this::followed);
    this.file = fileIn(directory);
    this.formerPeers = FormerPeers.in(directory);
    this.users =
        new MapUsers(
            node.access(),
            table.self(),
            !isIn(directory),
            listener::propose,
            node.loops().next(),
            node.clock());
    this.mapSettings =
        new MapSettings(
            config, listener::propose, listener::hasSpread, node.loops().next(), node.clock());
    table.listen(new RulesRecorder(table, listener::propose, node.loops().next())::check);
  }

  /// The options that the map holds for all nodes.
  ClusterSettings settings() {
    return mapSettings;
  }

  /// Whether a directory has a map, and so belongs to a cluster node.
  static boolean isIn(Path directory) {
    return fileIn(directory).exists();
  }

  /// The file of the map in a node's `dir`.
  static MapFile fileIn(Path directory) {
    return new MapFile(directory.resolve(FILE));
  }

  /// Reads the stored map and applies its users and settings; null if there is none.
  ///
  /// @throws IOException if it is unreadable, or this node cannot run in that cluster
  @Nullable ClusterMap read() throws IOException {
    ClusterMap map = file.repair();
    node.metrics().bind(MetricSpecs.MAP_REPAIRS, file::repairs);
    if (map == null) {
      return null;
    }
    if (map.node(table.self()) == null) {
      throw new IOException(
          "node-id: the cluster of this dir has %s, and not %s: put the name back, or give the node a dir of its own"
              .formatted(
                  map.nodes().stream()
                      .map(each -> each.id().text())
                      .collect(Collectors.joining(", ")),
                  table.self()));
    }
    requireFit(map);
    Settings.requireFreePort(config); // now, before its groups count on it
    users.follow(map);
    mapSettings.follow(map);
    return map;
  }

  /// Asks the seeds every second, until there is a map.
  void seek() {
    Seeds seeds = new Seeds(config, NodeSecrets.of(config, node.access()), new SecureRandom());
    var _ = seeking.scheduleWithFixedDelay(RootTask.of(() -> ask(seeds)), 0, 1, TimeUnit.SECONDS);
  }

  /// Has [#seek] also ask these peer ports, which `cluster-nodes` has led to.
  void seekAt(List<NodeAddress> peers) {
    foundPeers = peers;
  }

  private void ask(Seeds seeds) {
    if (table.facts().map() != null) {
      seeking.shutdown();
      return;
    }
    ClusterMap map = seeds.ask(foundPeers.isEmpty() ? formerPeers : foundPeers);
    String refusal = map == null ? null : adopt(map, seeds.moved());
    if (refusal != null) {
      LOG.warn("rejected a seed's cluster map reason={}", refusal);
    }
  }

  /// How a node without a map gets one, for an operator.
  String wayToMap() {
    if (!ClusterOptions.nodes(config).isEmpty()) {
      return "it asks its cluster-nodes";
    }
    if (!formerPeers.isEmpty()) {
      return "it asks its former peers and its cluster-seeds; start another node of its cluster";
    }
    return ClusterOptions.seeds(config).isEmpty()
        ? "make a cluster with kv cluster create or kv cluster restore, or join one with kv cluster add-node"
        : "it asks its cluster-seeds; make a new cluster with kv cluster create or kv cluster restore,"
            + " or join one with kv cluster add-node";
  }

  /// The settings that this node would have a new map carry, by name.
  SortedMap<String, String> wantedSettings() {
    SortedMap<String, String> settings = SharedOptions.of(config);
    settings.putAll(MapSettings.ofNewMap(config));
    settings.putAll(users.wishes());
    settings.put(
        ClusterMap.PEER_VERSION, Integer.toString(GroupOptions.peerVersions(config).newest()));
    return settings;
  }

  /// Adopts the map of another node, as [#adopt(String)] does.
  ///
  /// @param moved where that node has the nodes that have moved
  @Nullable String adopt(ClusterMap map, Map<NodeId, NodeAddress> moved) {
    movedNodes = moved;
    return adopt(MapText.encode(map));
  }

  /// The addresses that came with the first map; none after a restart.
  Map<NodeId, NodeAddress> movedNodes() {
    return movedNodes;
  }

  /// See [io.trivet.server.view.MapAccess#adopt].
  synchronized @Nullable String adopt(String text) {
    ClusterMap present = table.facts().map();
    try {
      ClusterMap map = MapText.decode(text);
      if (present != null) {
        return map.clusterId().equals(present.clusterId())
            ? null
            : "this node is in the cluster " + present.clusterId();
      }
      if (map.node(table.self()) == null) {
        return "this node is " + table.self() + ", and the map has no such node";
      }
      String refusal = isLeaving ? "this node is stopping" : SharedOptions.refusal(map.settings());
      if (refusal != null) {
        return refusal;
      }
      requireFit(map);
      users.follow(map);
      file.write(map);
      mapSettings.follow(map);
      table.adopt(map);
      listener.adopted(map);
      return null;
    } catch (MalformedMapException | IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// Stores a committed map and acts on it, unless a newer one is known. Does not block.
  void follow(ClusterMap map) {
    follower.follow(map);
  }

  private boolean store(ClusterMap map) {
    try {
      requirePeerVersion(map);
    } catch (IOException e) {
      node.fail().accept(e);
      return false;
    }
    try {
      file.write(map);
    } catch (IOException e) {
      FatalError.halt(e);
    }
    mapSettings.follow(map); // before the gossip announces this version
    return true;
  }

  private void followed(ClusterMap map) {
    try {
      users.follow(map);
      listener.followed(map);
    } catch (IOException e) {
      node.fail().accept(e);
    }
  }

  private void requireFit(ClusterMap map) throws IOException {
    try {
      var _ = RulesSetting.of(map);
    } catch (IllegalArgumentException e) {
      throw new IOException("the map's placement rules are invalid: " + e.getMessage(), e);
    }
    requirePeerVersion(map);
    MapNode own = Objects.requireNonNull(map.node(table.self()));
    int highest =
        map.shardsOf(own.id()).stream().mapToInt(each -> each.portOffset(own.id())).max().orElse(0);
    String lack =
        ClusterOptions.lackOfPorts(
            config, map.isElastic() ? own.shardPorts() : map.lastShard(), highest);
    if (lack != null) {
      throw new IOException(lack);
    }
  }

  private void requirePeerVersion(ClusterMap map) throws IOException {
    String exclusion =
        GroupOptions.peerVersions(config).exclusion("the cluster", map.peerVersion());
    if (exclusion != null) {
      throw new IOException(exclusion);
    }
  }

  /// The node is stopping: it adopts no first map any more.
  synchronized void stopSeeking() {
    isLeaving = true;
    seeking.shutdown();
  }

  /// Follows no map any more; call it after everything that brings maps has stopped.
  @Override
  public void close() {
    maps.shutdown();
  }
}
