package io.trivet.server.node;

import io.trivet.raft.NodeId;
import io.trivet.raft.QuorumRecovery;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapText;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.NodeTalk;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.crossshard.transport.TransactionPort;
import io.trivet.server.failover.PeerSide;
import io.trivet.server.forward.MessageRelay;
import io.trivet.server.member.HostedMember;
import io.trivet.server.member.Node;
import io.trivet.server.member.NodePort;
import io.trivet.server.member.ServingPart;
import io.trivet.server.metrics.Health;
import io.trivet.server.process.Probe;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterChanges;
import io.trivet.server.view.ClusterSettings;
import io.trivet.server.view.MapAccess;
import io.trivet.server.view.RestoreControl;
import io.trivet.server.web.JoinClient;
import io.trivet.storage.member.DataDirectory;
import io.trivet.storage.member.VolatileClones;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node of a cluster: its parts wired together, started and stopped in order.
///
/// ```
///  DIR/map      the newest map, and in map.copy the same (NodeMap)
///  DIR/keeper/  this node's vote on the map, if it is a metadata voter (MapKeeper)
///  DIR/shard-K/ the member of shard K (ShardDirectories)
/// ```
///
/// Threads: opened by one; maps arrive on any.
final class ClusterNode implements ServingPart, MapAccess {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);

  private final Node node;
  private final ClusterTable table;
  private final SlotMetrics slots;
  private final NodeMap maps;
  private final NodeAddresses addresses;
  private final ClusterPeers peers;
  private final MapKeeper keeper;
  private final RestoreUploads uploads;
  private final TransactionPort transactions;
  private final NodePort port;
  private final ShardMembers members;
  private final NodeControl control;
  private final Config config;
  private final AutoJoin autoJoin;
  private volatile boolean isLeaving;

  private ClusterNode(Node node, Config config, Health health, VolatileClones clones) {
    this.node = node;
    this.table = new ClusterTable(new NodeId(config.get(GroupOptions.NODE_ID)), node.clock());
    this.slots = new SlotMetrics(node.metrics());
    TransactionMetrics.bind(node.metrics(), node.runningShards().monitor());
    this.addresses = new NodeAddresses(config, table);
    this.peers = new ClusterPeers(node, config, table, addresses);
    this.maps = new NodeMap(node, config, table, new Maps());
    this.keeper = new MapKeeper(config, table, peers.unlessRemoved(maps::follow));
    this.uploads =
        new RestoreUploads(
            config.get(DurabilityOptions.DIR),
            DurabilityOptions.isVolatile(config),
            new SecureRandom());
    this.transactions =
        new TransactionPort(
            table.self(), table::facts, peers::expectsPauses, node.clock()::monotonicNs);
    this.port = new NodePort(node, config, table, this::seenFrom);
    this.members =
        new ShardMembers(node, config, table, health, port, clones, this::seenFrom, peers::tell);
    Joining joining = new Joining(node, config, table, addresses, maps);
    this.control = new NodeControl(node, config, table, members, keeper, joining);
    this.config = config;
    this.autoJoin = new AutoJoin(config, table, maps, health, node.clock());
  }

  /// Opens the node, with all its members if it has a map.
  ///
  /// @param node whose members are to come
  /// @throws IOException if the map is not readable, the directory is another node's, or an address
  ///   is not available
  static ClusterNode open(Node node, Config config, Health health, VolatileClones clones)
      throws IOException {
    MembershipFiles.setAsideIfRemoved(config.get(DurabilityOptions.DIR));
    ConversionStart.ofClusterNode(config);
    if (Files.isDirectory(config.get(DurabilityOptions.DIR))) {
      DataDirectory.prepare(config.get(DurabilityOptions.DIR)); // the map has password hashes
    }
    ClusterNode opened = new ClusterNode(node, config, health, clones);
    health.addReady("cluster", opened::absence);
    new ClusterReadiness(opened.table, config, node.clock())
        .bind(health, opened.port::isOpen, opened.keeper::hasVote);
    boolean isWhole = false;
    try {
      opened.start();
      isWhole = true;
      return opened;
    } finally {
      if (!isWhole) {
        opened.leave();
        opened.close(false);
      }
    }
  }

  /// Refuses the directory of a node of a cluster to a single node: its keys would seem to be gone.
  ///
  /// @throws IOException if it is one; the message says what to do
  static void requireNoNode(Path directory) throws IOException {
    if (NodeMap.isIn(directory)) {
      throw new IOException(
          "dir: %s is that of a node of a cluster, and the configuration lacks cluster-enabled yes"
              .formatted(directory.toAbsolutePath()));
    }
  }

  private void start() throws IOException {
    ClusterMap map = maps.read();
    if (map == null) {
      LOG.info("waiting for the cluster map: {}", maps.wayToMap());
      port.attend();
      maps.seek();
    } else {
      begin(map);
    }
    autoJoin.start();
  }

  /// Takes its part in the cluster of a map.
  private synchronized void begin(ClusterMap map) throws IOException {
    if (isLeaving) {
      return;
    }
    uploads.install(map, table.self());
    table.adopt(map);
    slots.follow(map);
    control.stopJoining();
    Peering peering = peers.open(map, port.protocol(), transactions.protocol());
    node.runningShards().connect(shard -> transactions.open(shard, peering.side().transport()));
    peering.introduce(maps.movedNodes());
    NodeTalk talk = peers.gossip(members, keeper, peers.unlessRemoved(maps::follow));
    new MessageRelay(
            node.loops().next(),
            peering.side().transport(),
            seenFrom(ClusterAccess.NO_SHARD),
            node.clock())
        .serve(node.channels());
    keeper.begin(peering.side());
    members.begin(map, peering);
    control.begin(talk);
  }

  private ClusterAccess seenFrom(int shard) {
    return table.seenFrom(shard, peers::links, this, node.runningShards());
  }

  @Override
  public List<InetSocketAddress> addresses() {
    List<InetSocketAddress> all = new ArrayList<>(port.addresses());
    members.all().forEach(member -> all.addAll(member.addresses()));
    return all;
  }

  @Override
  public boolean hasStarted() {
    return port.hasStarted() && members.all().stream().noneMatch(HostedMember::isRecovering);
  }

  @Override
  public String status() {
    String absence = absence();
    if (!absence.isEmpty()) {
      return table.self() + ": " + absence;
    }
    return members.all().stream()
        .map(HostedMember::status)
        .collect(Collectors.joining("; ", table.self() + ": ", ""));
  }

  private String absence() {
    if (table.facts().isCutOff(node.clock().monotonicNs())) {
      return "it cannot reach a majority of the nodes";
    }
    if (table.facts().map() != null) {
      return "";
    }
    String obstacle = autoJoin.obstacle();
    return "it has no map: " + (obstacle.isEmpty() ? maps.wayToMap() : obstacle);
  }

  @Override
  public List<Probe> probeLogs() {
    return members.all().stream().flatMap(member -> member.probeLogs().stream()).toList();
  }

  @Override
  public @Nullable PeerSide peers() {
    return peers.side();
  }

  @Override
  public String stopRisk(boolean drains) {
    return members.all().stream()
        .map(member -> member.stopRisk(drains, table.facts()::isHeard))
        .filter(risk -> !risk.isEmpty())
        .findFirst()
        .orElse("");
  }

  @Override
  public CompletableFuture<?> drain(long timeoutMs) {
    return members.drain(timeoutMs);
  }

  @Override
  public void leave() {
    autoJoin.close();
    maps.stopSeeking();
    synchronized (this) {
      isLeaving = true;
    }
    control.close();
    keeper.stopStarting();
    members.stopStarting();
    port.leave();
    peers.stopGossip();
    members.leave();
    keeper.close();
    maps.close();
    peers.close();
  }

  @Override
  public void close(boolean withCheckpoint) throws IOException {
    port.close();
    members.close(withCheckpoint);
    if (isRemoved() && !ClusterOptions.nodes(config).isEmpty()) {
      MembershipFiles.markRemoved(config.get(DurabilityOptions.DIR));
    }
    if (isRemoved()) {
      members.releaseDroppedCopies();
    }
  }

  @Override
  public String self() {
    String consent =
        autoJoin.mayBootstrap() && !uploads.isPending() ? "\n" + JoinClient.MAY_BOOTSTRAP : "";
    String refusal = ClusterOptions.failsOver(config) ? "" : "\n" + JoinClient.NO_FAILOVER;
    return maps.wantedSettings().entrySet().stream()
        .map(setting -> "\n" + setting.getKey() + " " + setting.getValue())
        .collect(Collectors.joining("", addresses.describe(), consent + refusal));
  }

  @Override
  public @Nullable String map() {
    ClusterMap map = table.facts().map();
    return map == null ? null : MapText.encode(map);
  }

  @Override
  public List<String> votes() {
    List<String> votes = new ArrayList<>(keeper.hasVote() ? List.of("map") : List.of());
    members.all().stream()
        .filter(HostedMember::votes)
        .forEach(each -> votes.add(Integer.toString(each.shard())));
    return votes;
  }

  @Override
  public SortedMap<Integer, String> corruptCopies() {
    SortedMap<Integer, String> reasons = new TreeMap<>();
    members.all().forEach(each -> reasons.put(each.shard(), each.corruption()));
    reasons.values().removeIf(String::isEmpty);
    return reasons;
  }

  @Override
  public QuorumRecovery quorums() {
    PeerSide side = peers.side();
    return side == null
        ? QuorumRecovery.NONE
        : side.raft()
            .recovery(
                table.self(), () -> Objects.requireNonNull(table.facts().map()), peers::propose);
  }

  @Override
  public ClusterChanges changes() {
    return control;
  }

  @Override
  public RestoreControl restores() {
    return uploads;
  }

  @Override
  public ClusterSettings settings() {
    return maps.settings();
  }

  /// Whether the cluster has removed this node.
  boolean isRemoved() {
    return peers.isRemoved();
  }

  @Override
  public @Nullable String adopt(String text) {
    return maps.adopt(text);
  }

  /// Connects the map to the other parts.
  private final class Maps implements NodeMap.Listener {
    @Override
    public void adopted(ClusterMap map) {
      var _ = Server.startThread("cluster", () -> beginOrFail(map));
    }

    private void beginOrFail(ClusterMap map) {
      try {
        begin(map);
      } catch (IOException e) {
        node.fail().accept(e);
      }
    }

    @Override
    public void followed(ClusterMap map) {
      slots.follow(map);
      peers.follow(map);
      keeper.follow();
    }

    @Override
    public void propose(ClusterMap next) {
      if (!isLeaving) {
        peers.propose(next);
      }
    }

    @Override
    public boolean hasSpread(long version) {
      return peers.hasSpread(version);
    }
  }
}
