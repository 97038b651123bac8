package io.trivet.server.node;

import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.peer.PeerProtocol;
import io.trivet.server.cluster.AddressWatch;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.NodeTalk;
import io.trivet.server.cluster.PortWatch;
import io.trivet.server.cluster.Seeds;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.GroupMember;
import io.trivet.server.failover.PeerSide;
import io.trivet.server.member.Node;
import io.trivet.server.member.Settings;
import io.trivet.server.process.HeapPressure;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.NodeLinkFacts;
import io.trivet.storage.memory.RequestBudget;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A cluster node's connections to the other nodes: the peer port, and the gossip on it.
///
/// Threads: opened and closed by one at a time; everything else on any.
final class ClusterPeers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterPeers.class);

  /// Between two questions to the seeds while no other node is heard.
  private static final int SEEK_SECONDS = 10;

  private final Node node;
  private final Config config;
  private final ClusterTable table;
  private final NodeAddresses addresses;
  private final AtomicBoolean isRemoved = new AtomicBoolean();
  private final ScheduledExecutorService seeking =
      Executors.newSingleThreadScheduledExecutor(Server.THREADS.daemons("seeds"));
  private volatile @Nullable Peering peering;
  private volatile @Nullable NodeTalk talk;

  ClusterPeers(Node node, Config config, ClusterTable table, NodeAddresses addresses) {
    this.node = node;
    this.config = config;
    this.table = table;
    this.addresses = addresses;
  }

  /// Opens the peer port.
  ///
  /// @param protocols for forwarded commands and for transactions
  /// @throws IOException if a certificate or the port is not available
  Peering open(ClusterMap map, PeerProtocol... protocols) throws IOException {
    addresses.warnOfOtherPeerPort(map);
    List<GroupMember> all =
        map.nodes().stream()
            .map(each ->
                new GroupMember(each.id(), GroupMember.Kind.DATA, each.client(), each.peer()))
            .toList();
    List<InetSocketAddress> bound = Settings.peerAddresses(config, addresses.boundPeerPort());
    Peering opened =
        Peering.open(
            config,
            node,
            Membership.ofCluster(
                () -> Objects.requireNonNull(table.facts().map()),
                addresses.discovery(bound, this::stopAsRemoved)),
            all.get(map.nodes().indexOf(map.node(table.self()))),
            all,
            map.shardsOf(table.self()).size(),
            bound,
            protocols);

    peering = opened;
    follow(map);
    opened
        .side()
        .transport()
        .greetings()
        .limitGroups((_, shared) -> Math.min(shared, maxShardVersion()));
    return opened;
  }

  /// Shards follow the map, so that the whole cluster is finalized by one decision.
  private int maxShardVersion() {
    return Math.max(PeerVersions.PREVIOUS_RELEASE, node.upgrade().activeVersion());
  }

  /// See [NodeTalk#expectsPauses].
  boolean expectsPauses() {
    NodeTalk running = talk;
    return running != null && running.expectsPauses();
  }

  /// Starts the gossip, after [#open].
  ///
  /// @param offered given each newer map that another node has; must not block
  NodeTalk gossip(ShardMembers members, MapKeeper keeper, Consumer<ClusterMap> offered) {
    Peering open = Objects.requireNonNull(peering);
    NodeTalk begun =
        new NodeTalk(
            open.side().transport(),
            open.tls(),
            table,
            members::served,
            offered,
            open.side().raft().pulse(),
            new PortWatch(
                table,
                work -> Server.startThread("port-watch", work),
                open.side().transport().eventLoop(),
                members::handOver,
                node.clock()),
            new AddressWatch(
                table,
                peer ->
                    addresses.clients(
                        Objects.requireNonNullElse(open.addressOf(table.self()), peer)),
                keeper::quorum),
            members::areDisksWell,
            node.clock());
    RequestBudget budget = node.shares().requests().budget();
    begun.warnOfPauses(
        HeapPressure.ofProcess(node.clock()::monotonicNs, budget::usedBytes)::isHigh);
    begun.raisePeerVersions(node.upgrade()::permit);
    open.side().talks().open(begun);
    talk = begun;
    if (!ClusterOptions.seeds(config).isEmpty()) {
      Seeds seeds = new Seeds(config, NodeSecrets.of(config, node.access()), new SecureRandom());
      var _ =
          seeking.scheduleWithFixedDelay(
              RootTask.of(() -> askIfAlone(seeds, offered)),
              SEEK_SECONDS,
              SEEK_SECONDS,
              TimeUnit.SECONDS);
    }
    return begun;
  }

  /// All the nodes of this node's map may have been replaced while it was down. It accepts none of
  /// the new ones as a peer until it has their map.
  private void askIfAlone(Seeds seeds, Consumer<ClusterMap> offered) {
    ClusterMap known = Objects.requireNonNull(table.facts().map());
    if (known.nodes().stream()
        .map(MapNode::id)
        .noneMatch(id -> !id.equals(table.self()) && table.facts().isHeard(id))) {
      seeds
          .maps()
          .filter(map -> table.isNews(map) && !seeking.isShutdown())
          .findFirst()
          .ifPresent(offered);
    }
  }

  /// The node has stored a newer map.
  void follow(ClusterMap map) {
    node.upgrade().follow(map.peerVersion());
    Objects.requireNonNull(peering).follow(map, map.shardsOf(table.self()).size());
  }

  /// Passes maps on, but stops the node instead if a newer one has dropped it. That map is never
  /// stored: a new node may have this one's name in it, and a restart must not act as that node.
  Consumer<ClusterMap> unlessRemoved(Consumer<ClusterMap> next) {
    return map -> {
      ClusterMap known = table.facts().map();
      MapNode before = known == null ? null : known.node(table.self());
      MapNode now = map.node(table.self());
      if (before != null
          && table.isNews(map)
          && (now == null || !now.peer().equals(before.peer()))) {
        stopAsRemoved();
      } else {
        next.accept(map);
      }
    };
  }

  /// A clean stop, which a service manager does not restart. Does not block, because the peer port
  /// calls it.
  private void stopAsRemoved() {
    if (isRemoved.compareAndSet(false, true)) {
      LOG.warn(
          "node {} was removed from the cluster, so it stops. Disable its service; to add it again,"
              + " start it with an empty dir",
          table.self());
      node.stop().stop(false, true);
    }
  }

  /// Whether the cluster has removed this node.
  boolean isRemoved() {
    return isRemoved.get();
  }

  /// The peer port; null before [#open].
  @Nullable PeerSide side() {
    Peering open = peering;
    return open == null ? null : open.side();
  }

  /// The gossip connections, for CLUSTER LINKS.
  List<NodeLinkFacts> links() {
    NodeTalk talking = talk;
    return talking == null ? List.of() : talking.links();
  }

  /// Tells the other nodes at once what this one serves.
  void tell() {
    NodeTalk talking = talk;
    if (talking != null) {
      talking.tell();
    }
  }

  /// See [NodeTalk#propose].
  void propose(ClusterMap next) {
    NodeTalk talking = talk;
    if (talking != null) {
      talking.propose(next);
    }
  }

  /// See [NodeTalk#hasSpread].
  boolean hasSpread(long version) {
    NodeTalk talking = talk;
    return talking == null || talking.hasSpread(version);
  }

  /// Ends the gossip; the groups still use the peer port.
  void stopGossip() {
    seeking.shutdown();
    NodeTalk talking = talk;
    if (talking != null) {
      talking.close();
    }
  }

  @Override
  public void close() {
    Peering open = peering;
    if (open != null) {
      open.close();
    }
  }
}
