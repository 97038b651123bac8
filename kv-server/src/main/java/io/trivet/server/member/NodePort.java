package io.trivet.server.member;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MemberRole;
import io.trivet.raft.peer.PeerProtocol;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.forward.ForwardPort;
import io.trivet.server.forward.Forwarding;
import io.trivet.server.net.Listener;
import io.trivet.server.net.NodePortMembers;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.HexId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The node port of a cluster node, and the connections over which other nodes forward commands.
///
/// A member without data owns the port from its opening until the node stops, and the members of
/// shards attach to it while they run (ADR 0064). It opens when the home member serves or has
/// failed. Before that an attendant may answer there, so that the node can be given its map.
///
/// Threads: any.
public final class NodePort {
  private final Node node;
  private final Config config;
  private final ClusterTable table;
  private final IntFunction<ClusterAccess> views;
  private final ForwardPort forwards;
  private final HostedMember attendant;
  private final HostedMember owner;
  private final AtomicBoolean isAttended = new AtomicBoolean();

  /// The members that serve before the port is open, by shard.
  @GuardedBy("this")
  private final Map<Integer, Running> early = new HashMap<>();

  private volatile int homeShard = ClusterAccess.NO_SHARD;
  private volatile @Nullable PeerTransport transport;
  private volatile @Nullable Open open;
  private volatile boolean isLeaving;

  private record Running(Listener listener, Services services) {}

  /// @param services of the member that owns the port
  private record Open(
      NodePortMembers members,
      Services services,
      Forwarding forwarding,
      ClusterSnapshots snapshots) {
    void attach(Running member) {
      member.listener().forwardThrough(forwarding);
      member.listener().attachTo(members, member.services().shareWith(services));
    }

    void prefer(int shard) {
      members.prefer(shard);
      services.clients().prefer(shard);
    }
  }

  /// @param views the cluster as the port of a shard sees it
  public NodePort(Node node, Config config, ClusterTable table, IntFunction<ClusterAccess> views) {
    this.node = node;
    this.config = config;
    this.table = table;
    this.views = views;
    this.forwards = new ForwardPort(GroupOptions.peerVersions(config));
    this.attendant = withoutShard((listener, _, _) -> node.ports().openForNode(listener, null));
    this.owner = withoutShard((listener, _, services) -> serve(listener, services));
  }

  /// Takes forwarding connections on the peer port.
  public PeerProtocol protocol() {
    return forwards.protocol();
  }

  /// Has the attendant open the port, once. A home member without a vote opens no port before the
  /// other nodes have the map, and whoever brings it to them asks this node for it.
  public void attend() throws IOException {
    if (open == null && isAttended.compareAndSet(false, true)) {
      attendant.start();
    }
  }

  /// The node has a map, and is about to start its members.
  public void begin(PeerTransport peers) {
    transport = peers;
    homeShard = wantedHome();
    table.listen(() -> {
      if (wantedHome() != homeShard) {
        node.runtime().start("node-port", this::followHome);
      }
    });
    node.runtime().start("node-port", this::followHome);
  }

  /// The shard whose member executes commands without keys: the first that prefers this node as its
  /// primary, else the first that stays here; 0 if there is none.
  private int wantedHome() {
    NodeId self = table.self();
    List<MapShard> shards =
        Objects.requireNonNull(table.facts().map()).shards().stream()
            .filter(shard -> shard.wantedRole(self) != MemberRole.NONE)
            .toList();
    return shards.stream()
        .filter(shard -> shard.preferred().equals(self))
        .findFirst()
        .or(() -> shards.stream().findFirst())
        .map(MapShard::number)
        .orElse(ClusterAccess.NO_SHARD);
  }

  private synchronized void followHome() {
    homeShard = wantedHome();
    Open present = open;
    if (present != null && !isLeaving) {
      present.prefer(homeShard);
    } else if (homeShard == ClusterAccess.NO_SHARD || early.containsKey(homeShard)) {
      openOnce();
    }
  }

  /// The member of a shard takes clients, for the first time or after a restart. It stays attached
  /// until its listener is closed.
  public synchronized void opened(int shard, Listener listener, Services services) {
    String clusterId = Objects.requireNonNull(table.facts().map()).clusterId();
    String shardId = HexId.ofShard(clusterId, shard);
    ForwardPort.Host host = listener::take;
    forwards.open(shardId, host);
    listener.whenClosing(() -> forwards.close(shardId, host));
    Running member = new Running(listener, services);
    Open present = open;
    if (present != null) {
      present.attach(member);
      return;
    }
    early.put(shard, member);
    if (shard == homeShard) {
      openOnce();
    }
  }

  /// The member of a shard waits for other nodes before it takes clients.
  public void waits(int shard) throws IOException {
    if (shard == homeShard) {
      attend();
    }
  }

  /// The member of a shard failed to start. The port must not wait for it.
  public synchronized void failed(int shard) {
    if (shard == homeShard) {
      openOnce();
    }
  }

  /// A node that cannot open its port exits, or whoever waits for its start would wait for ever.
  @GuardedBy("this")
  private void openOnce() {
    if (open != null || isLeaving) {
      return;
    }
    try {
      attendant.leave();
      attendant.close(false);
      owner.start();
    } catch (IOException e) {
      node.fail().accept(e);
    }
  }

  private synchronized void serve(Listener listener, Services services) throws IOException {
    Forwarding forwarding =
        new Forwarding(
            Objects.requireNonNull(transport),
            views.apply(ClusterAccess.NO_SHARD),
            node.commands(),
            () -> ClusterOptions.forwardTimeoutMs(config),
            node.clock(),
            node.runtime().allocator());
    ClusterSnapshots snapshots = new ClusterSnapshots(node, config, table::facts, forwarding);
    snapshots.deleteFiles();
    services.clients().members().clusterSnapshots(snapshots);
    Open made = new Open(listener.asNodePort(services.member()), services, forwarding, snapshots);
    made.prefer(homeShard);
    early.values().forEach(made::attach);
    early.clear();
    table.opens();
    forwards.openForNode(listener::take);
    node.ports().openForNode(listener, forwarding);
    open = made;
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

  /// Whether the port executes and forwards commands.
  public boolean isOpen() {
    return open != null;
  }

  /// Whether the port answers, if only to take a map.
  public boolean hasStarted() {
    return open != null || attendant.hasStarted();
  }

  /// The addresses of the port.
  public List<InetSocketAddress> addresses() {
    return Stream.of(attendant, owner).flatMap(member -> member.addresses().stream()).toList();
  }

  /// Disconnects its clients, behind their last replies. Call it before the members leave: they
  /// give those replies, and the attendant's start would swallow the home member's interrupt.
  public void leave() {
    synchronized (this) {
      isLeaving = true;
    }
    attendant.leave();
    owner.leave();
  }

  /// Frees what is left, after [#leave].
  public void close() throws IOException {
    Open present = open;
    if (present != null) {
      present.snapshots().close();
    }
    attendant.close(false);
    owner.close(false);
  }
}
