package io.trivet.server.node;

import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.SecurityOptions;
import io.trivet.server.member.Loopback;
import io.trivet.server.metrics.Health;
import io.trivet.server.thread.RootTask;
import io.trivet.server.web.JoinClient;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.util.ServiceLoader;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings a node into the cluster of its `cluster-nodes`, and gets it a share of the data (ADR
/// 0156). Each step follows from what the nodes answer now, so a crash needs no recovery.
///
/// Threads: its own, which ends when the node has its share; any thread may query or close it.
final class AutoJoin implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AutoJoin.class);

  /// Nodes are removed one by one and then stopped together. One that restarts in between must not
  /// rejoin, so it waits until no node has been draining for this long.
  private static final long REJOIN_SECONDS = 20;

  private final Config config;
  private final ClusterTable table;
  private final NodeMap maps;
  private final Health health;
  private final Clock clock;
  private final BootstrapGuard guard;
  private final ScheduledExecutorService steps =
      Executors.newSingleThreadScheduledExecutor(Server.THREADS.daemons("auto-join"));

  private long lastDrainNs;
  private volatile boolean mayBootstrap;
  private volatile String obstacle = "";

  AutoJoin(Config config, ClusterTable table, NodeMap maps, Health health, Clock clock) {
    this.config = config;
    this.table = table;
    this.maps = maps;
    this.health = health;
    this.clock = clock;
    this.guard = new BootstrapGuard(config, clock);
    this.lastDrainNs = clock.monotonicNs();
  }

  /// Starts if `cluster-nodes` is set. Call it after the node has read its map.
  void start() throws IOException {
    if (ClusterOptions.nodes(config).isEmpty()) {
      return;
    }
    JoinClient client =
        ServiceLoader.load(JoinClient.class)
            .findFirst()
            .orElseThrow(() -> new IOException("cluster-nodes: kv-cli is not on the class path"));
    mayBootstrap = !MembershipFiles.areIn(config.get(DurabilityOptions.DIR));
    var _ = steps.scheduleWithFixedDelay(RootTask.of(() -> step(client)), 0, 1, TimeUnit.SECONDS);
  }

  /// Whether this node has `cluster-nodes`, and neither its files, its backup repository nor
  /// another node showed a cluster.
  boolean mayBootstrap() {
    return mayBootstrap && guard.hasPassed() && table.facts().map() == null;
  }

  /// Why the last step failed; empty if it did not.
  String obstacle() {
    return obstacle;
  }

  private void step(JoinClient client) {
    try {
      ClusterMap own = table.facts().map();
      if (own == null) {
        enter(client);
      } else if (health.ready().isWell()) {
        if (own.shards().stream().noneMatch(shard -> shard.isCopy(table.self()))) {
          client.rebalance(nodes());
        }
        close();
      }
      obstacle = "";
    } catch (IOException | RuntimeException e) { // no reply of another server may stop this node
      String reason = String.valueOf(e.getMessage()).strip().replace("\n", "; ");
      if (!reason.equals(obstacle)) {
        LOG.info("waiting for cluster-nodes reason={}", reason);
      }
      obstacle = reason;
    }
  }

  private void enter(JoinClient client) throws IOException {
    JoinClient.Nodes nodes = nodes();
    ClusterMap found = client.find(nodes);
    if (found == null) {
      guard.check();
      client.create(nodes);
      return;
    }
    mayBootstrap = false;
    if (found.node(table.self()) == null) {
      requireNoRecentRemoval(found);
      client.join(nodes);
    } else {
      maps.seekAt(
          found.nodes().stream()
              .filter(node -> !node.id().equals(table.self()))
              .map(MapNode::peerAddress)
              .toList());
    }
  }

  private void requireNoRecentRemoval(ClusterMap map) throws IOException {
    if (map.nodes().stream().anyMatch(MapNode::isDraining)) {
      lastDrainNs = clock.monotonicNs();
    }
    if (map.removed().stream().anyMatch(node -> node.id().equals(table.self()))
        && clock.monotonicNs() - lastDrainNs < TimeUnit.SECONDS.toNanos(REJOIN_SECONDS)) {
      throw new IOException(
          "this node was removed, and rejoins when no node has been draining for %d s"
              .formatted(REJOIN_SECONDS));
    }
  }

  private JoinClient.Nodes nodes() throws IOException {
    return new JoinClient.Nodes(
        table.self(),
        ClusterOptions.nodes(config),
        Loopback.tls(config),
        config.get(SecurityOptions.REQUIREPASS),
        config.get(SecurityOptions.RENAME_COMMAND));
  }

  /// Starts no further step. Does not wait.
  @Override
  public void close() {
    steps.shutdown();
  }
}
