package io.trivet.server.node;

import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.peer.PeerProtocol;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.forward.ForwardPort;
import io.trivet.server.forward.Forwarding;
import io.trivet.server.metrics.Health;
import io.trivet.server.net.Listener;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.HexId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The node port of a cluster node, and the connections over which other nodes forward commands.
///
/// Until the node has a map, an attendant without data answers there, so that it can be given one.
/// After that the port belongs to the home member: that of the shard whose preferred primary this
/// node is, since most commands can then be executed locally. A node without a running home member
/// serves the port through a member without data.
///
/// Threads: any.
final class NodePort {
  private final Node node;
  private final Config config;
  private final ClusterTable table;
  private final Health health;
  private final IntFunction<ClusterAccess> views;
  private final ForwardPort forwards;
  private final HostedMember attendant;
  private final AtomicBoolean isAttended = new AtomicBoolean();
  private final AtomicInteger homeShard = new AtomicInteger(ClusterAccess.NO_SHARD);
  private volatile @Nullable PeerTransport transport;
  private volatile @Nullable HostedMember standIn;
  private volatile @Nullable Forwarding forwarding; // of the present home
  private volatile boolean isOpen;
  private volatile boolean isLeaving;

  /// @param views the cluster as the port of a shard sees it
  NodePort(
      Node node,
      Config config,
      ClusterTable table,
      Health health,
      IntFunction<ClusterAccess> views) {
    this.node = node;
    this.config = config;
    this.table = table;
    this.health = health;
    this.views = views;
    this.forwards = new ForwardPort(GroupOptions.peerVersions(config));
    this.attendant = withoutShard((listener, _) -> node.ports().openForNode(listener, null));
  }

  /// Takes forwarding connections on the peer port.
  PeerProtocol protocol() {
    return forwards.protocol();
  }

  /// Has the attendant open the port, once. A home member without a vote opens no port before the
  /// other nodes have the map, and whoever brings it to them asks this node for it.
  void attend() throws IOException {
    if (!isOpen && isAttended.compareAndSet(false, true)) {
      attendant.start();
    }
  }

  /// The node has a map, and is about to start its members of these shards.
  void begin(List<MapShard> shards, PeerTransport peers) {
    transport = peers;
    if (shards.isEmpty()) {
      serveWithoutHome();
      return;
    }
    homeShard.set(
        shards.stream()
            .filter(shard -> shard.preferred().equals(table.self()))
            .findFirst()
            .orElse(shards.getFirst())
            .number());
  }

  /// The member of a shard takes clients, for the first time or after a restart.
  ///
  /// @throws IOException if it is the home member and the port is not available
  void opened(int shard, Listener listener) throws IOException {
    String clusterId = Objects.requireNonNull(table.facts().map()).clusterId();
    forwards.open(HexId.ofShard(clusterId, shard), listener::take);
    if (homeShard.get() == shard) {
      open(listener, shard);
    }
  }

  /// The member of a shard waits for other nodes before it takes clients.
  void waits(int shard) throws IOException {
    if (homeShard.get() == shard) {
      attend();
    }
  }

  /// The member of a shard failed to start. The port must not wait for it.
  void failed(int shard) {
    if (homeShard.compareAndSet(shard, ClusterAccess.NO_SHARD)) {
      serveWithoutHome();
    }
  }

  private void serveWithoutHome() {
    HostedMember member =
        withoutShard((listener, _) -> {
          table.opens();
          open(listener, ClusterAccess.NO_SHARD);
        });
    member.bind(health);
    standIn = member;
    var _ = Server.startThread("node-port", () -> start(member));
  }

  /// A node that cannot open its port exits, or whoever waits for its start would wait for ever.
  private void start(HostedMember member) {
    try {
      member.start();
    } catch (IOException e) {
      if (!isLeaving) {
        node.fail().accept(e);
      }
    }
  }

  private HostedMember withoutShard(MemberPlan.Doors doors) {
    MemberPlan plan =
        new MemberPlan(
            ClusterAccess.NO_SHARD,
            this::configWithoutShard,
            () -> null,
            views.apply(ClusterAccess.NO_SHARD),
            doors,
            () -> {},
            () -> {});
    return new HostedMember(node, plan, null);
  }

  private Config configWithoutShard() {
    ClusterMap map = table.facts().map();
    return config.ofNodePort(map == null ? Map.of() : map.settings());
  }

  /// Moves the port from the attendant to the home member.
  private void open(Listener listener, int shard) throws IOException {
    attendant.leave();
    attendant.close(false);
    Forwarding before = forwarding;
    if (before != null) {
      before.close();
    }
    Forwarding opened =
        new Forwarding(
            Objects.requireNonNull(transport),
            views.apply(shard),
            () -> config.get(ClusterOptions.FORWARD_TIMEOUT_MS),
            node.clock());
    forwarding = opened;
    forwards.openForNode(listener::take);
    node.ports().openForNode(listener, opened);
    isOpen = true;
  }

  /// Whether the port executes and forwards commands.
  boolean isOpen() {
    return isOpen;
  }

  /// Whether the port answers, if only to take a map.
  boolean hasStarted() {
    HostedMember member = standIn;
    return (isOpen || attendant.hasStarted()) && (member == null || !member.isRecovering());
  }

  /// The addresses of the port, unless a home member serves it.
  List<InetSocketAddress> addresses() {
    return members().stream().flatMap(member -> member.addresses().stream()).toList();
  }

  /// Disconnects its clients. Call it before the members leave: the attendant's start runs on the
  /// home member's thread, and would swallow that member's interrupt.
  void leave() {
    isLeaving = true;
    members().forEach(HostedMember::leave);
  }

  /// Frees what is left, after [#leave].
  void close() throws IOException {
    for (HostedMember member : members()) {
      member.close(false);
    }
  }

  private List<HostedMember> members() {
    HostedMember member = standIn;
    return member == null ? List.of(attendant) : List.of(attendant, member);
  }
}
