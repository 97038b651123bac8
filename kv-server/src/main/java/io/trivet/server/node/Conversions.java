package io.trivet.server.node;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapText;
import io.trivet.server.acl.AccessControl;
import io.trivet.server.cluster.ConfiguredUsers;
import io.trivet.server.cluster.MapSettings;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.config.KeyspaceOptions;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.config.RedisEquivalents;
import io.trivet.server.config.SharedOptions;
import io.trivet.server.config.TlsOptions;
import io.trivet.server.member.Settings;
import io.trivet.server.view.ConversionControl;
import io.trivet.server.view.UpgradeGate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Describes a running node to `kv cluster create --from`, and prepares or cancels its conversion.
/// The fields of the description are listed in docs/internals/protocols.md.
///
/// Threads: any; preparing and cancelling exclude each other.
final class Conversions implements ConversionControl {
  private static final Logger LOG = LoggerFactory.getLogger(Conversions.class);
  private static final int LAST_PORT = 65_535;

  private final Config config;
  private final AccessControl access;
  private final UpgradeGate upgrade;

  /// @param config of the member whose clients ask
  Conversions(Config config, AccessControl access, UpgradeGate upgrade) {
    this.config = config.get(ClusterOptions.CLUSTER_ENABLED) ? config.node() : config;
    this.access = access;
    this.upgrade = upgrade;
  }

  @Override
  public synchronized List<String> describe(NodeId idIfUnnamed) throws IOException {
    List<String> fields = new ArrayList<>();
    String named = config.get(GroupOptions.NODE_ID);
    NodeId self = named.isEmpty() ? idIfUnnamed : new NodeId(named);
    GroupSettings group = GroupSettings.of(config);
    add(fields, "kind", isInCluster() ? "cluster" : group == null ? "single" : "group");
    add(fields, "id", self);
    add(fields, "login-required", access.isLoginRequired() ? "yes" : "no");
    add(fields, "tls-replication", config.get(TlsOptions.TLS_REPLICATION) ? "yes" : "no");
    add(fields, "tls-cluster", config.get(TlsOptions.TLS_CLUSTER) ? "yes" : "no");
    if (config.get(TlsOptions.TLS_PORT) != 0) {
      add(fields, "tls-distance", ClusterOptions.tlsDistance(config));
    }
    add(fields, "free-bytes", freeBytes());
    add(fields, "shard-ports", shardPorts(config));
    if (!isInCluster()) {
      describeSource(fields, self, group);
    }
    return fields;
  }

  private void describeSource(List<String> fields, NodeId self, @Nullable GroupSettings group)
      throws IOException {
    add(fields, "host", ClusterOptions.announcedHost(config));
    add(fields, "port", ClusterOptions.announcedPort(config));
    add(fields, "zone", RedisEquivalents.zoneInCluster(config));
    add(fields, "data-bytes", layout().dataBytes());
    settings(self).forEach((name, value) -> add(fields, "setting", name + " " + value));
    add(fields, "directive", "cluster-enabled yes");
    if (group == null) {
      int announced = config.get(ClusterOptions.CLUSTER_ANNOUNCE_BUS_PORT);
      add(fields, "peer-port", announced == 0 ? ClusterOptions.peerPort(config) : announced);
      add(fields, "directive", "node-id " + self);
    } else {
      describeGroup(fields, group);
    }
    ClusterMap prepared = layout().conversion().prepared();
    if (prepared != null) {
      add(fields, "prepared", MapText.encode(prepared));
      return;
    }
    try {
      requirePreparable(group);
    } catch (IOException e) {
      add(fields, "obstacle", String.valueOf(e.getMessage()));
    }
  }

  /// The member keeps its addresses, which a cluster node takes from other directives.
  private void describeGroup(List<String> fields, GroupSettings group) throws IOException {
    GroupMember self = group.self();
    add(fields, "group-identity", identity(group));
    add(fields, "peer", self.peer());
    add(fields, "directive", "cluster-port " + self.peer().port());
    if (ClusterOptions.announcedHost(config).isEmpty()
        && !self.client().host().equals(self.peer().host())) {
      add(fields, "directive", "cluster-announce-ip " + self.client().host());
    }
    if (!isBound(config, self.peer())) {
      String bound = String.join(" ", config.get(NetworkOptions.BIND));
      add(fields, "directive", "bind " + bound + " " + self.peer().host());
    }
  }

  private static void add(List<String> fields, String name, Object value) {
    fields.add(name);
    fields.add(value.toString());
  }

  /// Unlike on a new node, `cluster-databases` must not hide databases that have keys.
  private SortedMap<String, String> settings(NodeId self) {
    SortedMap<String, String> settings = SharedOptions.of(config);
    settings.putAll(MapSettings.ofNewMap(config));
    settings.merge(
        KeyspaceOptions.DATABASES.name(),
        Integer.toString(config.get(KeyspaceOptions.DATABASES)),
        (one, other) -> Integer.parseInt(one) > Integer.parseInt(other) ? one : other);
    settings.putAll(ConfiguredUsers.ofNewMap(access, self));
    int version =
        upgrade.activeVersion() == PeerVersions.PREVIOUS_RELEASE
            ? PeerVersions.PREVIOUS_RELEASE // a conversion does not finalize an upgrade
            : GroupOptions.peerVersions(config).newest();
    settings.put(ClusterMap.PEER_VERSION, Integer.toString(version));
    return settings;
  }

  /// As in a new cluster, the default block ends below a nearby `tls-port`.
  private static int shardPorts(Config config) {
    int distance = Math.abs(ClusterOptions.tlsDistance(config));
    boolean isNear = distance > 1 && distance <= MapNode.DEFAULT_SHARD_PORTS;
    return ClusterOptions.shardPorts(config, isNear ? distance - 1 : 0);
  }

  /// A node that waits for its map may not have created its `dir` yet.
  private long freeBytes() {
    Path existing = config.get(DurabilityOptions.DIR).toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    return existing.toFile().getUsableSpace();
  }

  @Override
  public synchronized void prepare(String text) throws IOException {
    requireStandalone();
    GroupSettings group = GroupSettings.of(config);
    ClusterMap map = decode(text);
    if (!ConvertedFrom.isUnfinished(map) || !isSourceOf(map, group)) {
      throw new IOException("the map is not the first map of a conversion of this node");
    }
    DirectoryConversion conversion = layout().conversion();
    ClusterMap prepared = conversion.prepared();
    if (prepared != null && !prepared.clusterId().equals(map.clusterId())) {
      throw new IOException(
          "this node is prepared for cluster %s. Continue or cancel that conversion"
              .formatted(prepared.clusterId()));
    }
    requirePreparable(group);
    conversion.prepare(map);
    LOG.info(
        "conversion prepared; the next start with cluster-enabled yes makes this a cluster node"
            + " cluster={}",
        map.clusterId());
  }

  private static ClusterMap decode(String text) throws IOException {
    try {
      ClusterMap map = MapText.decode(text);
      String refusal = SharedOptions.refusal(map.settings());
      if (refusal != null) {
        throw new IOException(refusal);
      }
      return map;
    } catch (MalformedMapException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private boolean isSourceOf(ClusterMap map, @Nullable GroupSettings group) {
    String identity = ConvertedFrom.groupIdentity(map);
    String named = config.get(GroupOptions.NODE_ID);
    boolean isListed =
        ConvertedFrom.sources(map).stream()
            .anyMatch(id -> named.isEmpty() || id.text().equals(named));
    return isListed && (group == null ? identity == null : identity(group).equals(identity));
  }

  private String identity(GroupSettings group) {
    return Membership.ofGroup(group, config.get(DurabilityOptions.DIR)).cluster();
  }

  private void requirePreparable(@Nullable GroupSettings group) throws IOException {
    requireRoom(config, layout());
    if (group == null) {
      requireFree(config, ClusterOptions.peerPort(config), "peer");
    }
  }

  /// Refuses a node that lacks the peer version, the shard's ports or a `dir` that can be
  /// converted.
  ///
  /// @throws IOException with the remedy
  static void requireRoom(Config config, ConversionLayout layout) throws IOException {
    if (DurabilityOptions.isVolatile(config)) {
      throw new IOException(
          "a conversion restarts the node, which is empty then with persistence none. Create a new"
              + " cluster instead, and copy the keys with kv import");
    }
    if (!GroupOptions.peerVersions(config).has(PeerVersions.WITH_ROSTER)) {
      throw new IOException("max-peer-version: a conversion needs peer version 3: raise it");
    }
    String lack = ClusterOptions.lackOfPorts(config, shardPorts(config), ConvertedFrom.SHARD);
    if (lack != null) {
      throw new IOException(lack);
    }
    for (int port : List.of(config.get(NetworkOptions.PORT), config.get(TlsOptions.TLS_PORT))) {
      if (port != 0) {
        requireFree(config, port + ConvertedFrom.SHARD, "shard");
      }
    }
    layout.requireMovable();
  }

  /// Refuses a port that the cluster node could not listen on.
  ///
  /// @param use what kind of port it is to be
  static void requireFree(Config config, int port, String use) throws IOException {
    String problem =
        "the cluster node needs port %d as a %s port, and cannot listen there. Free it, or change %s"
            .formatted(port, use, use.equals("peer") ? "cluster-port" : "port");
    if (port > LAST_PORT) {
      throw new IOException(problem);
    }
    try {
      Settings.requireFreePort(config, port);
    } catch (IOException e) {
      throw new IOException(problem, e);
    }
  }

  /// Whether a cluster node with this `bind` listens at a peer address; true if DNS cannot tell.
  static boolean isBound(Config config, NodeAddress peer) throws IOException {
    InetSocketAddress wanted = new InetSocketAddress(peer.host(), peer.port());
    return wanted.isUnresolved()
        || Settings.peerAddresses(config, peer.port()).stream()
            .anyMatch(bound -> bound.equals(wanted) || bound.getAddress().isAnyLocalAddress());
  }

  @Override
  public synchronized void cancel() throws IOException {
    if (isInCluster()) {
      CancelledConversion.mark(config);
      return;
    }
    layout().conversion().cancel();
    LOG.info("conversion cancelled; this node stays as it is");
  }

  private void requireStandalone() throws IOException {
    if (isInCluster()) {
      throw new IOException("this node runs with cluster-enabled yes already");
    }
  }

  private boolean isInCluster() {
    return config.get(ClusterOptions.CLUSTER_ENABLED);
  }

  private ConversionLayout layout() {
    return new ConversionLayout(config.get(DurabilityOptions.DIR));
  }
}
