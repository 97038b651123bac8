package io.trivet.server.forward;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.peer.PeerPort;
import io.trivet.raft.peer.PeerProtocol;
import io.trivet.raft.peer.PeerTls;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.FakeMaps;
import io.trivet.server.cluster.Maps;
import io.trivet.server.cluster.Served;
import io.trivet.server.cluster.Tenure;
import io.trivet.server.config.Transport;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.net.IoTransport;
import io.trivet.server.net.ListenAddress;
import io.trivet.server.net.Listener;
import io.trivet.server.net.NodePortMembers;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.session.Session;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.HexId;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.key.Slot;
import io.trivet.storage.time.Clock;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.time.SystemClock;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Three nodes in one process, with sockets between them and a member for each of the three shards.
/// Shard N is served by node N at first; node 3 has a member of shard 2 as well, and both others of
/// shard 1, without their data. Node 1 has a port for everybody.
final class LiveMembers implements AutoCloseable {
  static final int PATIENCE_MS = 5_000;

  private static final int NODES = 3;
  private static final int CHILD = 4;

  private final IoTransport io = IoTransport.of(Transport.AUTO);
  private final EventLoopGroup loops = io.eventLoops(2, Thread::new);
  private final List<MapNode> nodes = new ArrayList<>();
  private final List<ClusterTable> tables = new ArrayList<>();
  private final List<PeerTransport> transports = new ArrayList<>();
  private final List<ForwardPort> ports = new ArrayList<>();
  private final List<Runnable> closings = new ArrayList<>();
  private final Map<String, Member> members = new HashMap<>();
  private final Queue<Taken> taken = new ConcurrentLinkedQueue<>();
  private final Queue<Taken> accepted = new ConcurrentLinkedQueue<>();
  private final Map<Integer, Integer> homes = new HashMap<>();
  private final ScarceBuffers buffers = new ScarceBuffers();
  private final AtomicLong skippedNs = new AtomicLong();
  private final Member port;
  private final NodePortMembers attached;
  private int epoch = 1;

  /// A member and the sockets of its clients.
  record Member(NodeFixture node, Listener listener) {}

  private record Taken(int node, Channel channel) {}

  LiveMembers() throws IOException {
    this(null);
  }

  /// @param tls between the nodes; null for plain text
  LiveMembers(@Nullable PeerTls tls) throws IOException {
    this(tls, NODES);
  }

  /// @param shards how many of the three there are
  LiveMembers(@Nullable PeerTls tls, int shards) throws IOException {
    for (int i = 1; i <= NODES; i++) {
      int peer = freePort();
      nodes.add(
          new MapNode(
              new NodeId("n" + i),
              "",
              new NodeAddress("127.0.0.1", 7000 + 100 * i),
              new NodeAddress("127.0.0.1", peer)));
      ForwardPort forwards = new ForwardPort(PeerVersions.KNOWN);
      PeerTransport transport = new PeerTransport(io.peerIo(), tls);
      closings.add(transport::close);
      PeerPort peers =
          PeerPort.open(
              transport,
              new InetSocketAddress(InetAddress.getLoopbackAddress(), peer),
              List.of(recorded(i, forwards.protocol())));
      closings.add(peers::close);
      ports.add(forwards);
      transports.add(transport);
    }
    for (MapNode node : nodes) {
      ClusterTable table = new ClusterTable(node.id(), new SkippingClock());
      table.adopt(Maps.of(Maps.CLUSTER, 1, nodes, shards));
      tables.add(table);
    }
    port = open(new NodeFixture(AllCommands.declared(), view(1, 0), new SettableClock()));
    attached = port.listener().asNodePort(port.node().member());
    attached.prefer(1);
    ports.getFirst().openForNode(port.listener()::take);
    for (int i = 1; i <= shards; i++) {
      add(i, i);
    }
    if (shards > 1) {
      add(3, 2);
    }
    add(2, 1);
    add(3, 1);
    hear(1, 1, 1);
    hear(2, 1, 2);
    hear(3, 1, 3);
    listen();
    relayFrom(1, 1);
  }

  private PeerProtocol recorded(int node, PeerProtocol protocol) {
    return PeerProtocol.bounded(
        Greeting.MAGIC,
        channel -> {
          protocol.acceptor().accept(channel);
          accepted.add(new Taken(node, channel));
        });
  }

  /// The forwarding connections that have reached a node, also those that have not greeted.
  List<Channel> accepted(int node) {
    return accepted.stream().filter(each -> each.node() == node).map(Taken::channel).toList();
  }

  /// All nodes learn that the cluster has reached the newest peer version.
  void raisePeerVersion() {
    tables.forEach(Maps::raisePeerVersion);
  }

  /// The same for any version.
  void raisePeerVersion(int version) {
    for (ClusterTable table : tables) {
      ClusterMap map = Objects.requireNonNull(table.facts().map());
      table.adopt(map.nextWith(ClusterMap.PEER_VERSION, Integer.toString(version)));
    }
  }

  /// Routers use transactions across shards from now on. No member here can be their home.
  void allowCrossShard() {
    tables.forEach(Maps::allowCrossShard);
  }

  /// What is published at a member goes to the other nodes from now on.
  void relayFrom(int node, int shard) {
    MessageRelay relay =
        new MessageRelay(
            loops.next(), transports.get(node - 1), view(node, shard), new SystemClock());
    member(node, shard).node().access().channels().relayTo(relay);
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private Member add(int node, int shard) {
    return add(node, shard, ServingState.SERVING);
  }

  private Member add(int node, int shard, ServingState state) {
    NodeFixture made =
        node == 1
            ? port.node().sibling(view(node, shard))
            : new NodeFixture(AllCommands.declared(), view(node, shard), new SettableClock());
    made.group().serving(state);
    Member member = open(made);
    members.put(node + "/" + shard, member);
    ports
        .get(node - 1)
        .open(
            HexId.ofShard(Maps.CLUSTER, shard),
            (channel, protocol) -> {
              taken.add(new Taken(node, channel));
              member.listener().take(channel, protocol);
            });
    if (node == 1) {
      member.listener().attachTo(attached, made.shareWith(port.node()));
    } else if (shard == 1) {
      ports.get(node - 1).openForNode(member.listener()::take);
    }
    return member;
  }

  private Member open(NodeFixture made) {
    Listener listener = made.listener(io, loops);
    closings.add(made::close);
    closings.add(listener::close);
    return new Member(made, listener);
  }

  /// Starts an empty member that does not serve yet.
  void start(int node, int shard) {
    add(node, shard, new ServingState.Unsettled());
  }

  /// Stops a member, as for a full resync or after a move.
  void stop(int node, int shard) {
    Member member = member(node, shard);
    member.listener().close();
    member.listener().releaseLoops();
  }

  /// The member that owns the port of node 1.
  Member port() {
    return port;
  }

  /// How many clients of the node port wait at the first primary of a shard.
  int waitingFor(int shard) {
    return (shard == 1 ? port : member(shard, shard)).node().access().clients().blockedCount();
  }

  /// The first primary of a shard gives the upper half of its slots to an empty member of a new
  /// shard on its node, which is returned. No node knows of that yet.
  NodeFixture split(int shard) {
    Member parent = member(shard, shard);
    parent.node().group().range(half(shard, false));
    parent.listener().closeClients().toCompletableFuture().join();
    NodeFixture child = add(shard, CHILD).node();
    child.group().range(half(shard, true));
    return child;
  }

  /// All nodes learn of the [#split].
  void announceSplit(int shard) {
    MapShard parent = shard(shard).shard();
    ClusterMap next =
        Objects.requireNonNull(tables.getFirst().facts().map())
            .edit()
            .put(parent.withRange(half(shard, false)))
            .put(MapShard.of(CHILD, List.of(half(shard, true)), parent.copies(), parent.voters()))
            .build();
    tables.forEach(table -> table.adopt(next));
    hear(shard, 2, shard, CHILD);
  }

  private SlotRange half(int shard, boolean isUpper) {
    SlotRange all = shard(shard).range();
    int middle = all.first() + all.count() / 2;
    return isUpper ? new SlotRange(middle, all.last()) : new SlotRange(all.first(), middle - 1);
  }

  /// A key in one half of a shard that has not been split.
  String keyOfHalf(int shard, boolean isUpper) {
    for (int i = 0; ; i++) {
      if (half(shard, isUpper).contains(Slot.of(Bytes.utf8("key" + i).array()))) {
        return "key" + i;
      }
    }
  }

  private ClusterAccess view(int node, int shard) {
    return tables.get(node - 1).seenFrom(shard, List::of, new FakeMaps(), new RunningShards());
  }

  private void listen() throws IOException {
    Forwarding forwarding =
        new Forwarding(
            transports.getFirst(),
            view(1, 0),
            port.node().commands(),
            () -> PATIENCE_MS,
            new SkippingClock(),
            buffers);
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    port.listener().bind(new ListenAddress(any, false), 10, forwarding);
  }

  /// The memory of the lanes.
  ScarceBuffers buffers() {
    return buffers;
  }

  /// For the lanes so much time has passed.
  void skipMs(long ms) {
    skippedNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
  }

  private final class SkippingClock implements Clock {
    private final Clock running = new SystemClock();

    @Override
    public long wallMs() {
      return running.wallMs();
    }

    @Override
    public long monotonicNs() {
      return running.monotonicNs() + skippedNs.get();
    }
  }

  Member member(int node, int shard) {
    return Objects.requireNonNull(members.get(node + "/" + shard));
  }

  /// All nodes hear that one serves these shards, and no others.
  void hear(int node, int epoch, int... shards) {
    List<Tenure> tenures = new ArrayList<>();
    for (int shard : shards) {
      tenures.add(new Tenure(shard, epoch));
    }
    Served served = new Served(tenures, List.of());
    tables.forEach(table -> table.heard(new NodeId("n" + node), served));
  }

  /// A shard goes over to its member on another node, as in a planned failover.
  void move(int shard, int node) {
    for (Map.Entry<String, Member> each : members.entrySet()) {
      if (each.getKey().endsWith("/" + shard) && !each.getKey().equals(node + "/" + shard)) {
        each.getValue().node().group().serving(new ServingState.Unsettled());
        Listener before = each.getValue().listener();
        before
            .passLoops()
            .thenCompose(_ -> before.passLoops()) // what was executed is answered
            .thenCompose(_ -> before.closeClients())
            .join();
      }
    }
    member(node, shard).node().group().serving(ServingState.SERVING);
    epoch++;
    for (int i = 1; i <= NODES; i++) {
      int other = i;
      hear(
          i,
          epoch,
          IntStream.rangeClosed(1, NODES).filter(s -> home(s, shard, node) == other).toArray());
    }
  }

  /// Where a shard is served, one of which has moved.
  private int home(int shard, int moved, int node) {
    if (shard == moved) {
      homes.put(shard, node);
    }
    return homes.getOrDefault(shard, shard);
  }

  /// Has somebody else take what comes next for a member, and die of it.
  DyingHost replaceOnce(int node, int shard, String answers, String lastWord) {
    ForwardPort forwards = ports.get(node - 1);
    Listener itself = member(node, shard).listener();
    DyingHost host =
        new DyingHost(answers, lastWord, () -> forwards.open(shard(shard).id(), itself::take));
    forwards.open(shard(shard).id(), host);
    return host;
  }

  /// Has somebody else take the connections that come for a member from now on.
  void replace(int node, int shard, ForwardPort.Host host) {
    ports.get(node - 1).open(shard(shard).id(), host);
  }

  /// Closes the forwarding connections to a node's members, as the death of its process does.
  void breakConnections(int node) {
    taken.stream()
        .filter(each -> each.node() == node)
        .forEach(each -> each.channel().close().syncUninterruptibly());
  }

  /// Has a member take connections and say nothing.
  void silence(int node, int shard) {
    replace(node, shard, (_, _) -> {});
  }

  /// A shard as node 1 knows it.
  ShardFacts shard(int number) {
    return Objects.requireNonNull(tables.getFirst().facts().shard(number));
  }

  /// A key of a shard, one of many.
  String key(int shard, int number) {
    for (int i = 0; ; i++) {
      String key = "key" + number + ":" + i;
      int slot = Slot.of(key.getBytes(StandardCharsets.US_ASCII));
      if (shard(shard).equals(tables.getFirst().facts().ofSlot(slot))) {
        return key;
      }
    }
  }

  /// A connection to the node port.
  Socket socket() throws IOException {
    Socket socket =
        new Socket(
            InetAddress.getLoopbackAddress(), port.listener().addresses().getFirst().getPort());
    socket.setSoTimeout(4 * PATIENCE_MS);
    socket.setTcpNoDelay(true); // else a request would wait for the reply to the one before
    return socket;
  }

  /// A client that knows nothing of the cluster.
  RedisTalk talk() throws IOException {
    return new RedisTalk(socket());
  }

  /// Clients whose requests share their forwarding connections.
  List<RedisTalk> talkTogether(int count) throws IOException {
    List<RedisTalk> talks = new ArrayList<>();
    Session first = null;
    while (talks.size() < count) {
      RedisTalk talk = talk();
      talk.ask("PING");
      Session session = port.node().lastAccepted();
      first = first == null ? session : first;
      if (session.loop().equals(first.loop())
          && (session.id() - first.id()) % LaneLoop.LANES == 0) {
        talks.add(talk);
      } else {
        talk.close();
      }
    }
    return talks;
  }

  /// A connection to a node's peer port.
  Socket peerSocket(int node) throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), nodes.get(node - 1).peer().port());
  }

  /// Waits until a condition holds, or the test's timeout interrupts.
  static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      if (Thread.interrupted()) {
        throw new AssertionError("the condition never held");
      }
      LockSupport.parkNanos(100_000);
    }
  }

  @Override
  public void close() {
    port.listener().close(); // first, as a node does
    closings.reversed().forEach(Runnable::run);
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
