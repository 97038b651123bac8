package io.trivet.server.node;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.QuorumRecovery;
import io.trivet.raft.jraft.JRaftMapQuorum;
import io.trivet.raft.jraft.MapFile;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapQuorum;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MapText;
import io.trivet.server.cluster.AddressWatch;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.MapUsers;
import io.trivet.server.cluster.NodeTalk;
import io.trivet.server.cluster.PortWatch;
import io.trivet.server.cluster.Seeds;
import io.trivet.server.cluster.Served;
import io.trivet.server.cluster.Tenure;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.config.SharedOptions;
import io.trivet.server.failover.PeerSide;
import io.trivet.server.forward.ForwardPort;
import io.trivet.server.forward.Forwarding;
import io.trivet.server.forward.MessageRelay;
import io.trivet.server.metrics.Health;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.net.Listener;
import io.trivet.server.process.DescriptorLimit;
import io.trivet.server.process.FatalError;
import io.trivet.server.process.Probe;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.MapAccess;
import io.trivet.server.view.NodeLinkFacts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's part in a cluster: its map, and a member for each shard that the map gives it.
///
/// ```
///  DIR/map      the newest map, and in map.copy the same (MapFile)
///  DIR/keeper/  this node's part in deciding on the next one, if it is a keeper
///  DIR/shard-K/ the member of shard K
/// ```
///
/// Until it has a map, an attendant without data answers on the node's own port, so that it can be
/// given one, and it asks its [Seeds]. After that the port is the business of its home member: that
/// of the shard whose primary this node is meant to be, since most that comes there can be executed
/// at once.
///
/// Threads: opened by one; maps come on any. Members start on threads of their own, for one that
/// waits for its group holds up no other.
final class ClusterNode implements ServingPart, MapAccess {

  private static final String MAP = "map";

  private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);

  private final Node node;
  private final Config config;
  private final Health health;
  private final NodeId self;
  private final MapFile file;
  private final List<NodeAddress> formerPeers;
  private final ClusterTable table;
  private final MapUsers users;
  private final ForwardPort forwards;
  private final List<HostedMember> members = new CopyOnWriteArrayList<>();
  private final HostedMember attendant;
  private final AtomicBoolean isAttended = new AtomicBoolean();
  private final StartRetries retries = new StartRetries();
  private final ExecutorService maps =
      Executors.newSingleThreadExecutor(Server.THREADS.daemons("map"));
  private final ScheduledExecutorService seeking =
      Executors.newSingleThreadScheduledExecutor(Server.THREADS.daemons("seeds"));
  private volatile @Nullable Peering peering;
  private volatile @Nullable NodeTalk talk;
  private volatile @Nullable MapQuorum keeper;
  private volatile @Nullable Forwarding forwarding; // of the present home
  private volatile boolean isOwnPortOpen;
  private volatile boolean isLeaving;

  private ClusterNode(Node node, Config config, Health health) {
    this.node = node;
    this.config = config;
    this.health = health;
    this.self = new NodeId(config.get(GroupOptions.NODE_ID));
    this.forwards = new ForwardPort(GroupOptions.peerVersions(config));
    this.file = new MapFile(config.get(DurabilityOptions.DIR).resolve(MAP));
    this.formerPeers = FormerPeers.in(config.get(DurabilityOptions.DIR));
    this.table = new ClusterTable(self, node.clock());
    boolean isNew = !isNode(config.get(DurabilityOptions.DIR));
    this.users =
        new MapUsers(node.access(), self, isNew, this::propose, node.loops().next(), node.clock());
    table.listen(() -> members.forEach(HostedMember::membersMoved));
    this.attendant =
        new HostedMember(
            node,
            new MemberPlan(
                ClusterAccess.NO_SHARD,
                this::configWithoutShard,
                List::of,
                seenFrom(ClusterAccess.NO_SHARD),
                (listener, _) -> node.ports().openForNode(listener, null),
                () -> {},
                () -> {}),
            null);
  }

  /// Opens the node, with all its members if it has a map.
  ///
  /// @param node whose members are to come
  /// @throws IOException if the map is not readable, the directory is another node's, or an address
  ///   is not to be had
  static ClusterNode open(Node node, Config config, Health health) throws IOException {
    Path directory = config.get(DurabilityOptions.DIR);
    if (!isNode(directory) && new DataFiles(directory).areThere()) {
      throw new IOException(
          "dir: %s has the keys of a node without cluster-enabled yes, and a cluster would not show"
                  .formatted(directory.toAbsolutePath())
              + " them: give it a dir of its own");
    }
    ClusterNode opened = new ClusterNode(node, config, health);
    health.addReady("cluster", opened::absence);
    new ClusterReadiness(opened.table, config, node.clock())
        .bind(health, () -> opened.isOwnPortOpen, () -> opened.votes().contains(MAP));
    ClusterMap map = opened.file.repair();
    node.metrics().bind(MetricSpecs.MAP_REPAIRS, opened.file::repairs);
    if (map != null && map.node(opened.self) == null) {
      throw new IOException(
          "node-id: the cluster of this dir has %s, and not %s: put the name back, or give the node a dir of its own"
              .formatted(
                  map.nodes().stream()
                      .map(each -> each.id().text())
                      .collect(Collectors.joining(", ")),
                  opened.self));
    }
    boolean isWhole = false;
    try {
      if (map == null) {
        LOG.info("waiting for the cluster map: {}", opened.wayToMap());
        opened.attend();
        opened.seek();
      } else {
        opened.requireFit(map);
        Settings.requireFreePort(config); // now, before its groups count on it
        opened.users.follow(map);
        opened.begin(map);
      }
      isWhole = true;
      return opened;
    } finally {
      if (!isWhole) {
        opened.leave();
        opened.close(false);
      }
    }
  }

  private void requirePeerVersion(ClusterMap map) throws IOException {
    String exclusion =
        GroupOptions.peerVersions(config).exclusion("the cluster", map.peerVersion());
    if (exclusion != null) {
      throw new IOException(exclusion);
    }
  }

  private void requireFit(ClusterMap map) throws IOException {
    requirePeerVersion(map);
    String lack = ClusterOptions.lackOfPorts(config, map.shards().getLast().number());
    if (lack != null) {
      throw new IOException(lack);
    }
  }

  /// Has the attendant open the node's own port, once. A home member without a vote opens none
  /// before the others have the map, and whoever brings it to them asks this node for it.
  private void attend() throws IOException {
    if (!isOwnPortOpen && isAttended.compareAndSet(false, true)) {
      attendant.start();
    }
  }

  private Path directory(int shard) {
    return config.get(DurabilityOptions.DIR).resolve("shard-" + shard);
  }

  /// Asks the seeds each second, until there is a map.
  private void seek() {
    Seeds seeds = new Seeds(config, NodeSecrets.of(config, node.access()), new SecureRandom());
    var _ = seeking.scheduleWithFixedDelay(RootTask.of(() -> ask(seeds)), 0, 1, TimeUnit.SECONDS);
  }

  private void ask(Seeds seeds) {
    if (table.facts().map() != null) {
      seeking.shutdown();
      return;
    }
    ClusterMap map = seeds.ask(formerPeers);
    String refusal = map == null ? null : adopt(MapText.encode(map));
    if (refusal != null) {
      LOG.warn("rejected a seed's cluster map reason={}", refusal);
    }
  }

  @Override
  public List<InetSocketAddress> addresses() {
    List<InetSocketAddress> all = new ArrayList<>(attendant.addresses());
    members.forEach(member -> all.addAll(member.addresses()));
    return all;
  }

  @Override
  public boolean hasStarted() {
    return (isOwnPortOpen || attendant.hasStarted())
        && members.stream().noneMatch(HostedMember::isRecovering);
  }

  @Override
  public String status() {
    String absence = absence();
    if (!absence.isEmpty()) {
      return self + ": " + absence;
    }
    return members.stream()
        .filter(member -> member.shard() != ClusterAccess.NO_SHARD)
        .map(HostedMember::status)
        .collect(Collectors.joining("; ", self + ": ", ""));
  }

  @Override
  public List<Probe> probeLogs() {
    return members.stream().flatMap(member -> member.probeLogs().stream()).toList();
  }

  @Override
  public @Nullable PeerSide peers() {
    Peering open = peering;
    return open == null ? null : open.side();
  }

  @Override
  public String stopRisk(boolean drains) {
    return members.stream()
        .map(member -> member.stopRisk(drains, table.facts()::isHeard))
        .filter(risk -> !risk.isEmpty())
        .findFirst()
        .orElse("");
  }

  @Override
  public CompletableFuture<?> drain(long timeoutMs) {
    return CompletableFuture.allOf(
        members.stream().map(member -> member.drain(timeoutMs)).toArray(CompletableFuture[]::new));
  }

  @Override
  public void leave() {
    synchronized (this) {
      isLeaving = true;
    }
    retries.stop();
    seeking.shutdown();
    attendant.leave(); // first: its start, on the home's thread, would swallow the home's interrupt
    NodeTalk talking = talk;
    if (talking != null) {
      talking.close();
    }
    try {
      forEachMember(HostedMember::leave);
    } catch (IOException e) {
      LOG.error("error during shutdown; continuing", e);
    }
    MapQuorum kept = keeper;
    if (kept != null) {
      kept.close();
    }
    maps.shutdown();
    Peering open = peering;
    if (open != null) {
      open.close();
    }
  }

  @Override
  public void close(boolean withCheckpoint) throws IOException {
    attendant.close(withCheckpoint);
    forEachMember(member -> member.close(withCheckpoint));
  }

  /// Something that is done with a member.
  @FunctionalInterface
  private interface Step {
    void accept(HostedMember member) throws IOException;
  }

  /// Does something with all members side by side: a hand-over or a last checkpoint takes its time.
  private void forEachMember(Step step) throws IOException {
    List<Future<?>> steps = new ArrayList<>();
    try (ExecutorService threads = Executors.newThreadPerTaskExecutor(Server.THREADS)) {
      for (HostedMember member : members) {
        steps.add(
            threads.submit(() -> {
              step.accept(member);
              return null;
            }));
      }
    }
    for (Future<?> each : steps) {
      if (each.state() == Future.State.FAILED) {
        throw new IOException("a member did not stop cleanly", each.exceptionNow());
      }
    }
  }

  @Override
  public String self() {
    String client = ClusterOptions.announcedHost(config).isEmpty() ? "*" : "";
    String words =
        self
            + " "
            + client
            + announced()
            + " *:"
            + peerPort()
            + " "
            + config.get(ClusterOptions.ZONE);
    SortedMap<String, String> settings = SharedOptions.of(config);
    settings.putAll(users.wishes());
    settings.put(
        ClusterMap.PEER_VERSION, Integer.toString(GroupOptions.peerVersions(config).newest()));
    return settings.entrySet().stream()
        .map(setting -> "\n" + setting.getKey() + " " + setting.getValue())
        .collect(Collectors.joining("", words.strip(), ""));
  }

  /// Where clients reach this node now, given where other nodes do: at the same host, unless the
  /// configuration names one. Where the map says may be wrong: another node took the address.
  private NodeAddress clients(NodeAddress peer) {
    NodeAddress named = NodeAddress.parse(announced());
    return named == null
        ? new NodeAddress(peer.host(), ClusterOptions.announcedPort(config))
        : named;
  }

  /// `HOST:PORT` of the clients; no host if the configuration names none.
  private String announced() {
    String host = ClusterOptions.announcedHost(config);
    boolean isBare = host.contains(":") && !host.startsWith("[");
    return (isBare ? "[" + host + "]" : host) + ":" + ClusterOptions.announcedPort(config);
  }

  private int peerPort() {
    int announced = config.get(ClusterOptions.CLUSTER_ANNOUNCE_BUS_PORT);
    return announced == 0 ? boundPeerPort() : announced;
  }

  /// The other nodes look for this one where its first map has it. So a port that only follows that
  /// of the clients stays there when that one changes.
  private int boundPeerPort() {
    ClusterMap map = table.facts().map();
    boolean isNamed =
        config.get(ClusterOptions.CLUSTER_PORT) != 0
            || config.get(ClusterOptions.CLUSTER_ANNOUNCE_BUS_PORT) != 0;
    return map == null || isNamed ? ClusterOptions.peerPort(config) : known(map).port();
  }

  /// By what the other nodes know this one.
  private NodeAddress known(ClusterMap map) {
    return Objects.requireNonNull(map.node(self)).peer();
  }

  @Override
  public @Nullable String map() {
    ClusterMap map = table.facts().map();
    return map == null ? null : MapText.encode(map);
  }

  @Override
  public List<String> votes() {
    MapQuorum kept = keeper;
    List<String> votes =
        new ArrayList<>(kept != null && kept.isMember() ? List.of(MAP) : List.of());
    members.stream()
        .filter(HostedMember::votes)
        .forEach(each -> votes.add(Integer.toString(each.shard())));
    return votes;
  }

  @Override
  public SortedMap<Integer, String> corruptCopies() {
    SortedMap<Integer, String> reasons = new TreeMap<>();
    members.forEach(each -> reasons.put(each.shard(), each.corruption()));
    reasons.values().removeIf(String::isEmpty);
    return reasons;
  }

  @Override
  public QuorumRecovery quorums() {
    PeerSide side = peers();
    return side == null ? QuorumRecovery.NONE : side.raft().recovery();
  }

  @Override
  public synchronized @Nullable String adopt(String text) {
    ClusterMap present = table.facts().map();
    try {
      ClusterMap map = MapText.decode(text);
      if (present != null) {
        return map.clusterId().equals(present.clusterId())
            ? null
            : "this node is in the cluster " + present.clusterId();
      }
      if (map.node(self) == null) {
        return "this node is " + self + ", and the map has no such node";
      }
      String refusal = isLeaving ? "this node is stopping" : SharedOptions.refusal(map.settings());
      if (refusal != null) {
        return refusal;
      }
      requireFit(map);
      users.follow(map);
      file.write(map);
      table.adopt(map);
      var _ = Server.startThread("cluster", () -> beginOrFail(map));
      return null;
    } catch (MalformedMapException | IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private void beginOrFail(ClusterMap map) {
    try {
      begin(map);
    } catch (IOException e) {
      node.fail().accept(e);
    }
  }

  /// Takes its part in the cluster of a map.
  private synchronized void begin(ClusterMap map) throws IOException {
    if (isLeaving) {
      return;
    }
    table.adopt(map);
    NodeMetrics.bindShards(node.metrics(), map);
    warnOfOtherPeerPort(map);
    Peering open = peering(map);
    peering = open;
    NodeTalk begun =
        new NodeTalk(
            open.side().transport(),
            open.tls(),
            table,
            this::served,
            this::follow,
            open.side().raft().pulse(),
            new PortWatch(
                table,
                work -> Server.startThread("port-watch", work),
                open.side().transport().eventLoop(),
                this::handOver,
                node.clock()),
            new AddressWatch(table, this::clients, () -> keeper),
            () -> members.stream().allMatch(HostedMember::isDiskWell),
            node.clock());
    open.side().talks().open(begun);
    talk = begun;
    node.channels()
        .relayTo(
            new MessageRelay(
                node.loops().next(),
                open.side().transport(),
                seenFrom(ClusterAccess.NO_SHARD),
                node.clock()));
    if (map.keepers().contains(self)) {
      keep(map, open.side());
    }
    List<MapShard> shards = map.shardsOf(self);
    int copies = (int) shards.stream().filter(shard -> shard.isCopy(self)).count();
    LiveSettings.shareMaxClients(
        config, DescriptorLimit.ofProcess(), Math.max(1, shards.size()), Math.max(1, copies));
    Node home = node.with(open.tls(), Shares.of(config, Math.max(1, copies)));
    int homeShard = homeShard(shards);
    for (MapShard shard : shards) {
      AtomicBoolean isHome = new AtomicBoolean(shard.number() == homeShard);
      add(new HostedMember(home, plan(map, shard, isHome), open.side()), isHome);
    }
    if (shards.isEmpty()) {
      serveOwnPort();
    }
  }

  /// @param isHome whether the node's own port is its business
  private void add(HostedMember member, AtomicBoolean isHome) {
    member.bind(health);
    members.add(member);
    var _ = Server.startThread(member.toString(), () -> start(member, isHome));
  }

  private Peering peering(ClusterMap map) throws IOException {
    List<GroupMember> all =
        map.nodes().stream()
            .map(each ->
                new GroupMember(each.id(), GroupMember.Kind.DATA, each.client(), each.peer()))
            .toList();
    GroupMember own = all.get(map.nodes().indexOf(map.node(self)));
    return Peering.open(
        config,
        node,
        Membership.ofCluster(() -> Objects.requireNonNull(table.facts().map())),
        own,
        all,
        map.shardsOf(self).size(),
        Settings.peerAddresses(config, boundPeerPort()),
        forwards.protocol());
  }

  /// The groups know their members by these addresses.
  private void warnOfOtherPeerPort(ClusterMap map) {
    NodeAddress known = known(map);
    if (known.port() != peerPort()) {
      LOG.error(
          "the cluster map fixes this node's peer address at {}, but its configuration has"
              + " port {}, so other nodes cannot reach it. Restore cluster-port or"
              + " cluster-announce-bus-port",
          known,
          peerPort());
    }
  }

  /// No shard needs the map's quorum: one that cannot take part in it serves its shards.
  private void keep(ClusterMap map, PeerSide side) {
    try {
      startMapVoter(map, side);
    } catch (IOException e) {
      LOG.error("the metadata voter failed to start and will be retried: {}", e.getMessage(), e);
      var _ =
          Server.startThread(
              "map-voter",
              () -> retries.retry("the metadata voter", () -> startMapVoter(map, side)));
    }
  }

  private synchronized void startMapVoter(ClusterMap map, PeerSide side) throws IOException {
    if (isLeaving) {
      throw new IOException(HostedMember.STOPPING);
    }
    Path directory = config.get(DurabilityOptions.DIR).resolve("keeper");
    Consumer<Throwable> onFailure = FatalError.haltUnless(() -> isLeaving);
    JRaftMapQuorum begun =
        JRaftMapQuorum.start(map, self, directory, side.raft(), new SecureRandom(), onFailure);
    begun.rebuildFrom(() -> Objects.requireNonNull(table.facts().map()));
    begun.watch(this::follow);
    keeper = begun;
  }

  /// One that cannot start holds up nobody else: `/ready` and the log say what to do. But a node
  /// that cannot open its own port ends, or whoever waits for its start would wait for ever.
  ///
  /// A failed member is retried. It gives up the node port, which must not wait for it.
  private void start(HostedMember member, AtomicBoolean isHome) {
    try {
      member.start();
    } catch (IOException e) {
      if (isLeaving) {
        return;
      }
      if (member.shard() == ClusterAccess.NO_SHARD) {
        node.fail().accept(e);
        return;
      }
      LOG.error("{} failed to start and will be retried: {}", member, e.getMessage(), e);
      if (isHome.getAndSet(false)) {
        serveOwnPort();
      }
      retries.retry(member.toString(), member::start);
    }
  }

  /// The shard whose member also serves the node's own port.
  private int homeShard(List<MapShard> shards) {
    for (MapShard shard : shards) {
      if (shard.first().equals(self)) {
        return shard.number();
      }
    }
    return shards.isEmpty() ? ClusterAccess.NO_SHARD : shards.getFirst().number();
  }

  /// Refuses the directory of a node of a cluster to a single node: its keys would seem to be gone.
  ///
  /// @throws IOException if it is one; the message says what to do
  static void requireNoNode(Path directory) throws IOException {
    if (isNode(directory)) {
      throw new IOException(
          "dir: %s is that of a node of a cluster, and the configuration lacks cluster-enabled yes"
              .formatted(directory.toAbsolutePath()));
    }
  }

  private static boolean isNode(Path directory) {
    return new MapFile(directory.resolve(MAP)).exists();
  }

  private MemberPlan plan(ClusterMap map, MapShard shard, AtomicBoolean isHome) {
    Path directory = directory(shard.number());
    Supplier<List<GroupMember>> group = () -> group(shard);
    ClusterAccess seen = seenFrom(shard.number());
    return new MemberPlan(
        shard.number(),
        () ->
            config.ofMember(
                directory, shard.number(), map.groupId(shard), group.get(), map.settings()),
        group,
        seen,
        (listener, member) -> {
          table.opens();
          node.ports().openForShard(listener, member);
          forwards.open(shardId(shard), listener::take);
          if (isHome.get()) {
            openOwnPort(listener, seen);
          }
        },
        () -> {
          if (isHome.get()) {
            attend();
          }
        },
        this::tell);
  }

  /// The members of a shard, where today's map has them.
  private List<GroupMember> group(MapShard shard) {
    ClusterMap map = Objects.requireNonNull(table.facts().map());
    return shard.members().stream()
        .map(id -> Objects.requireNonNull(map.node(id)))
        .map(each ->
            new GroupMember(
                each.id(),
                shard.isCopy(each.id()) ? GroupMember.Kind.DATA : GroupMember.Kind.VOTER,
                each.client(shard),
                each.peer()))
        .toList();
  }

  /// Without a home member the node serves its own port all the same.
  private void serveOwnPort() {
    ClusterAccess seen = seenFrom(ClusterAccess.NO_SHARD);
    MemberPlan plan =
        new MemberPlan(
            ClusterAccess.NO_SHARD,
            this::configWithoutShard,
            List::of,
            seen,
            (listener, _) -> {
              table.opens();
              openOwnPort(listener, seen);
            },
            () -> {},
            () -> {});
    add(new HostedMember(node, plan, null), new AtomicBoolean());
  }

  private Config configWithoutShard() {
    ClusterMap map = table.facts().map();
    return config.ofNodePort(map == null ? Map.of() : map.settings());
  }

  /// The node's own port goes over from the attendant to its home.
  private void openOwnPort(Listener listener, ClusterAccess seen) throws IOException {
    attendant.leave();
    attendant.close(false);
    Forwarding before = forwarding;
    if (before != null) {
      before.close();
    }
    Forwarding opened =
        new Forwarding(
            Objects.requireNonNull(peering).side().transport(),
            seen,
            () -> config.get(ClusterOptions.FORWARD_TIMEOUT_MS),
            node.clock());
    forwarding = opened;
    forwards.openForNode(listener::take);
    node.ports().openForNode(listener, opened);
    isOwnPortOpen = true;
  }

  private String shardId(MapShard shard) {
    return Objects.requireNonNull(table.facts().shard(shard.number())).id();
  }

  private ClusterAccess seenFrom(int shard) {
    return table.seenFrom(shard, this::links, this);
  }

  private List<NodeLinkFacts> links() {
    NodeTalk talking = talk;
    return talking == null ? List.of() : talking.links();
  }

  private Served served() {
    return new Served(
        members.stream().map(HostedMember::tenure).filter(Objects::nonNull).toList(),
        members.stream().filter(HostedMember::isReadable).map(HostedMember::shard).toList());
  }

  /// Clients do not reach this node, say the others.
  private void handOver(Tenure tenure) {
    members.stream()
        .filter(member -> tenure.equals(member.tenure()))
        .forEach(HostedMember::handOver);
  }

  private void tell() {
    NodeTalk talking = talk;
    if (talking != null) {
      talking.tell();
    }
  }

  private void propose(ClusterMap next) {
    NodeTalk talking = talk;
    if (talking != null && !isLeaving) {
      talking.propose(next);
    }
  }

  /// A newer map has been decided on: it is on disk before anybody goes by it.
  private void follow(ClusterMap map) {
    maps.execute(() -> {
      try {
        if (table.isNews(map)) { // also than one that came meanwhile
          requirePeerVersion(map);
          store(map);
          table.adopt(map);
          users.follow(map);
          Objects.requireNonNull(peering).agreedOn(map.peerVersion());
        }
      } catch (IOException e) {
        node.fail().accept(e);
      }
    });
  }

  private void store(ClusterMap map) {
    try {
      file.write(map);
    } catch (IOException e) {
      FatalError.halt(e);
    }
  }

  private String absence() {
    if (table.facts().isCutOff(node.clock().monotonicNs())) {
      return "it cannot reach a majority of the nodes";
    }
    return table.facts().map() == null ? "it has no map: " + wayToMap() : "";
  }

  private String wayToMap() {
    if (!formerPeers.isEmpty()) {
      return "it asks its former peers and its cluster-seeds; start another node of its cluster";
    }
    return ClusterOptions.seeds(config).isEmpty()
        ? "make a cluster with kv cluster create"
        : "it asks its cluster-seeds; make a new cluster with kv cluster create";
  }
}
