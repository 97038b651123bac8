package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static io.trivet.server.failover.SimWatch.check;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.SlotRange;
import io.trivet.raft.agent.SimWorld;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapEdit;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.server.cluster.Maps;
import io.trivet.server.config.GroupMember;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Machines with two shards or three and a map: a fault of one hits its members of all shards.
final class SimulatedCluster {
  private static final int FIRST_PORT = 7000;
  private static final int PORTS = 100; // from one node to the next
  private static final long AGREE_WITHIN_NS = 10_000 * MS;
  private static final long SETTLES_WITHIN_NS = 60_000 * MS;
  private static final long SPLITS_WITHIN_NS = 30_000 * MS;
  private static final long ARRIVE_WITHIN_NS = 2_000 * MS;
  private static final long LEASE_COMES_BACK_WITHIN_NS = 500 * MS;

  final SimWorld world;
  final SimMachines machines;
  final SimKeepers keepers;
  final SimClusterWatch watch = new SimClusterWatch(this);
  final List<SimulatedGroup> groups = new CopyOnWriteArrayList<>(); // splits add some
  final List<SimVotes> votes = new ArrayList<>();
  final SimPlant plant;

  /// By default no node is ever missing for long enough.
  long repairAfterMs = Long.MAX_VALUE;

  /// What the nodes configure; by default nothing.
  int shardPorts;

  /// Every clone that was made, by its storage id.
  final Map<UUID, SimClone> clones = new HashMap<>();

  /// Every shard as the map first listed it.
  private final List<MapShard> planned = new ArrayList<>();

  private final ClusterMap first;
  private final List<SimNodePart> nodes;
  final Simulation simulation;
  private int lostDisks;
  private @Nullable SimSplits splits;

  /// Three machines, at the first peer version: shards have no rosters.
  SimulatedCluster(long seed, SimPlant plant) {
    this(seed, plant, world -> Maps.of(3, world.chance(70) ? 2 : 3));
  }

  private SimulatedCluster(long seed, SimPlant plant, Function<SimWorld, ClusterMap> map) {
    this.world = new SimWorld(seed);
    this.plant = plant;
    this.first = map.apply(world);
    this.machines = new SimMachines(world, first.nodes().size());
    this.keepers = new SimKeepers(this, first);
    this.nodes =
        machines.all().stream().map(machine -> new SimNodePart(this, machine, first)).toList();
    for (MapShard shard : first.shards()) {
      add(shard, null);
    }
    this.simulation = new Simulation(machines, groups, this);
  }

  /// So many machines with two shards, at the newest peer version.
  static SimulatedCluster upgraded(long seed, SimPlant plant, int machines) {
    var cluster = new SimulatedCluster(seed, plant, _ -> Maps.upgraded(Maps.of(machines, 2)));
    cluster.groups.forEach(group -> group.transferImages(0));
    return cluster;
  }

  /// Four machines in three zones with two shards.
  static SimulatedCluster inZones(long seed, SimPlant plant) {
    List<MapNode> nodes = new ArrayList<>();
    for (MapNode node : Maps.of(4, 2).nodes()) {
      String zone = "abcb".substring(nodes.size(), nodes.size() + 1);
      nodes.add(new MapNode(node.id(), zone, node.client(), node.peer()));
    }
    var cluster =
        new SimulatedCluster(seed, plant, _ -> Maps.upgraded(Maps.of(Maps.CLUSTER, 1, nodes, 2)));
    cluster.groups.forEach(group -> group.transferImages(0));

    return cluster;
  }

  /// Three machines with one shard, at the newest peer version.
  static SimulatedCluster ofOneShard(long seed, SimPlant plant) {
    var cluster = new SimulatedCluster(seed, plant, _ -> Maps.upgraded(Maps.of(3, 1)));
    cluster.groups.getFirst().transferImages(0);
    cluster.shardPorts = MapNode.DEFAULT_SHARD_PORTS;
    return cluster;
  }

  /// The group of a pending child; it is made at the first call.
  SimulatedGroup groupOf(MapShard child, SimulatedGroup parent) {
    if (child.number() > groups.size()) {
      add(child, parent);
      groups.getLast().transferImages(0);
    }
    return groups.get(child.number() - 1);
  }

  private void add(MapShard shard, @Nullable SimulatedGroup parent) {
    SimulatedGroup group = group(shard, parent);
    group.copies().forEach(copy -> copy.host(null));
    planned.add(shard);
    groups.add(group);
    votes.add(new SimVotes(this, group, shard));
  }

  /// Each machine has disks for the shard, which it uses while its host runs a copy.
  private SimulatedGroup group(MapShard shard, @Nullable SimulatedGroup parent) {
    List<GroupMember> members =
        first.nodes().stream()
            .map(node ->
                new GroupMember(
                    node.id(),
                    shard.isCopy(node.id()) ? GroupMember.Kind.DATA : GroupMember.Kind.VOTER,
                    node.client(shard),
                    node.peer()))
            .toList();
    List<Bytes> keys =
        first.shards().size() == 1
            ? keysOfAllQuarters()
            : keysIn(shard.range()).limit(SimulatedGroup.KEYS).toList();
    return new SimulatedGroup(
        first.groupId(shard), members, machines, machines.all(), keys, plant, parent);
  }

  /// So that every shard has a key after two splits.
  private static List<Bytes> keysOfAllQuarters() {
    int width = SlotRange.SLOTS / 4;
    return IntStream.range(0, SimulatedGroup.KEYS)
        .mapToObj(i ->
            keysIn(new SlotRange(i % 4 * width, (i % 4 + 1) * width - 1))
                .skip(i / 4)
                .findFirst()
                .orElseThrow())
        .toList();
  }

  private static Stream<Bytes> keysIn(SlotRange slots) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> Bytes.utf8("list:" + i))
        .filter(key -> isIn(slots, Slot.of(key.array())));
  }

  private static boolean isIn(SlotRange slots, int slot) {
    return slots.first() <= slot && slot <= slots.last();
  }

  /// How many machines lost their disks.
  int lostDisks() {
    return lostDisks;
  }

  int shardOf(SimulatedGroup group) {
    return groups.indexOf(group) + 1;
  }

  /// A port that a member may have.
  int anyShardPort() {
    return port(machines.any().index, 1 + world.random.nextInt(groups.size()));
  }

  static int nodePort(SimMachine machine) {
    return port(machine.index, 0);
  }

  /// The group that has a key now. A split's child comes after its parent.
  SimulatedGroup ownerOf(Bytes key) {
    int slot = Slot.of(key.array());
    int index = groups.size() - 1;
    while (groups.get(index).isDormant() || !isIn(planned.get(index).range(), slot)) {
      index--;
    }
    return groups.get(index);
  }

  private static int port(int node, int offset) {
    return FIRST_PORT + PORTS * node + offset;
  }

  int offsetOf(int port) {
    return port % PORTS;
  }

  /// The node with that port; null if it does not run.
  @Nullable SimNode nodeAt(int port) {
    return nodes.get((port - FIRST_PORT) / PORTS).node();
  }

  /// The node of that name; null unless it runs and is not paused.
  @Nullable SimNode awake(NodeId id) {
    SimNodePart part = nodes.get(first.nodes().indexOf(first.node(id)));
    return part.machine.pausedUntilNs <= world.nowNs() ? part.node() : null;
  }

  SimNodePart part(SimMachine machine) {
    return nodes.get(machine.index);
  }

  /// Whether that port leads to a member that has served that slot.
  boolean isCopy(int port, int slot) {
    SimMachine machine = machines.all().get((port - FIRST_PORT) / PORTS);
    boolean mayBeUnlisted = keepers.newest().isElastic() && offsetOf(port) == 0;
    return planned.stream()
        .filter(shard -> isIn(shard.range(), slot))
        .filter(shard -> offsetOf(port) == shard.portOffset(machine.id) || mayBeUnlisted)
        .anyMatch(shard -> watch.hasAnnounced(groups.get(shard.number() - 1).copyOn(machine)));
  }

  /// Runs a history in which the only shard is split twice under writes.
  ///
  /// @param hasFaults whether the usual faults come too, from the first clone on
  /// @param onMoment may bring about faults of its own
  SimSplits runSplits(boolean hasFaults, BiConsumer<SimSplits, SimSplits.Moment> onMoment)
      throws IOException {
    SimMoves moves = new SimMoves(this);
    SimSplits made = new SimSplits(this, moment -> onMoment.accept(splits, moment));
    splits = made;
    Simulation.Chapter begin =
        () -> {
          simulation.await(SETTLES_WITHIN_NS, moves::isSettled, () -> "no roster: " + this);
          made.begin();
          simulation.await(
              AGREE_WITHIN_NS, () -> !made.reached.isEmpty(), () -> "no clone: " + made + this);
        };
    Simulation.Chapter finish =
        () -> {
          keepers.comeBack();
          simulation.await(
              SPLITS_WITHIN_NS, made::isOver, () -> "a split is stuck: " + made + this);
          made.end();
        };
    Simulation.Chapter quiet =
        () -> {
          agree();
          Supplier<String> leftovers =
              () ->
                  nodes.stream()
                      .map(SimNodePart::node)
                      .map(node ->
                          node == null
                              ? "a node is down"
                              : moves.leftovers(node) + made.leftovers(node))
                      .collect(Collectors.joining());
          simulation.await(SETTLES_WITHIN_NS, () -> leftovers.get().isEmpty(), leftovers);
          arrive();
        };
    if (hasFaults) {
      simulation.run(
          () -> {
            begin.tell();
            changeOften();
          },
          finish,
          quiet);
    } else {
      simulation.runWith(
          () -> {
            begin.tell();
            finish.tell();
          },
          quiet);
    }
    return made;
  }

  /// Lets a test split the only shard within a chapter of its own.
  SimSplits watchSplits() {
    splits = new SimSplits(this, _ -> {});
    return splits;
  }

  /// Runs a history in which members are moved and converted during the faults.
  ///
  /// @return how many members and copies were deleted
  int runMoves() throws IOException {
    SimMoves moves = new SimMoves(this);
    simulation.run(
        () -> {
          simulation.await(SETTLES_WITHIN_NS, moves::isSettled, () -> "no rosters: " + this);
          moves.begin();
          changeOften();
        },
        () -> {
          keepers.comeBack();
          simulation.pass(1_000 * MS); // a last change may be on its way
          simulation.await(SETTLES_WITHIN_NS, moves::isSettled, () -> "a move is stuck: " + this);
        },
        () -> {
          agree();
          Supplier<String> leftovers =
              () ->
                  nodes.stream().map(p -> moves.leftovers(p.node())).collect(Collectors.joining());
          simulation.await(SETTLES_WITHIN_NS, () -> leftovers.get().isEmpty(), leftovers);
          arrive();
        });
    return nodes.stream().mapToInt(part -> part.directories.deletions).sum();
  }

  /// Runs a history whose only faults are those of one chapter, which begins when all is in sync.
  void runWith(Consumer<Simulation> chapter) throws IOException {
    groups.forEach(group -> group.quorum.keepPromises(MS));
    simulation.runWith(() -> {
      simulation.await(
          SETTLES_WITHIN_NS,
          () -> groups.stream().allMatch(group -> group.quorum.newest().inSync().size() == 2),
          () -> "the shards do not form: " + this);
      groups.forEach(group -> group.holdClients(true));
      chapter.accept(simulation);
      groups.forEach(group -> group.holdClients(false));
    });
  }

  /// Waits until every shard serves with all its copies, at the peer version of transactions.
  void awaitRedundancy() {
    simulation.await(
        5 * MS,
        SETTLES_WITHIN_NS,
        () ->
            keepers.newest().isElastic()
                && groups.stream().allMatch(SimulatedCluster::isWhole)
                && nodes.stream().allMatch(this::isUpToDate),
        () -> "not all copies are in sync: " + this);
  }

  private static boolean isWhole(SimulatedGroup group) {
    GroupConfig config = group.quorum.newest();
    return group.isServed()
        && config.peerVersion() >= PeerVersions.WITH_TRANSACTIONS
        && group.holders().stream()
            .allMatch(copy ->
                copy.server() != null
                    && config.vouchesFor(copy.member())
                    && !copy.server().isHandingOver());
  }

  /// Runs the history to its end.
  void run() throws IOException {
    changeOften();
    simulation.run(() -> {
      keepers.comeBack();
      agree();
      arrive();
      restartOneMember();
    });
  }

  /// An operator changes the map, its keepers go away, a disk is lost, or news comes late. After
  /// the faults the keepers come back, or not before all shards serve without them.
  private void changeOften() {
    if (machines.areFaultsOver()) {
      if (world.chance(70)) {
        keepers.comeBack();
      }
      return;
    }
    switch (world.random.nextInt(8)) {
      case 0 -> keepers.leave(world.between(100 * MS, 20_000 * MS));
      case 1 -> wipe(machines.any());
      case 2 -> moveUnheard(groups.get(world.random.nextInt(groups.size())));
      default -> changeMap();
    }
    world.after(world.between(100 * MS, 1500 * MS), this::changeOften);
  }

  /// A shard goes to and fro between its copies. The third machine hears at once what one of them
  /// says, and what the other one said when it is long out of date.
  private void moveUnheard(SimulatedGroup group) {
    List<SimCopy> holders = group.holders();
    SimMachine late = holders.get(world.random.nextInt(holders.size())).machine;
    for (SimMachine other : machines.all()) {
      if (!holders.contains(group.copyOn(other))) {
        machines.network.cut(late, other, 4500 * MS);
      }
    }
    for (int i = 0; i < 4; i++) {
      world.after(i * 1000 * MS, group::handOver);
    }
  }

  /// The next map is made from what some node knows, which may be old.
  private void changeMap() {
    SimNode node = nodes.get(world.random.nextInt(nodes.size())).node();
    if (node == null) {
      return;
    }
    ClusterMap known = Objects.requireNonNull(node.facts().map());
    MapEdit next = known.edit().setting("slowlog-max-len", Long.toString(world.between(1, 1000)));
    int moved = world.random.nextInt(nodes.size());
    MapNode before = known.nodes().get(moved);
    if (!known.isElastic() && world.chance(30)) {
      String zone = "rack-" + moved + "-" + world.random.nextInt(9);
      next.put(new MapNode(before.id(), zone, before.client(), before.peer()));
    }
    keepers.propose(node.machine, next.build());
  }

  /// All disks of a machine are lost, if other machines have what was on them.
  private void wipe(SimMachine machine) {
    if (machine.copies.stream()
        .allMatch(copy -> copy.group.isDormant() || copy.group.isHeldBeside(copy))) {
      lostDisks++;
      machines.stopFor(
          machine,
          world.between(MS, 1000 * MS),
          () -> {
            machine.killed();
            machine.copies.forEach(SimCopy::replace);
            nodes.get(machine.index).replace(first);
          });
    }
  }

  void look() {
    if (splits != null) {
      splits.look();
    }
    for (SimNodePart part : nodes) {
      SimNode node = part.node();
      if (node != null) {
        watch.look(node);
      }
    }
  }

  /// All nodes come to know the same: the newest map, and of each shard the newest primary.
  private void agree() {
    simulation.await(
        AGREE_WITHIN_NS,
        () -> nodes.stream().allMatch(this::isUpToDate),
        () -> "the nodes do not agree: " + this);
  }

  private boolean isUpToDate(SimNodePart part) {
    SimNode node = part.node();
    if (node == null || !keepers.newest().equals(node.facts().map())) {
      return false;
    }
    return hopeful().allMatch(group -> isNewest(node.facts(), group));
  }

  private boolean isNewest(ClusterFacts facts, SimulatedGroup group) {
    ShardFacts shard = Objects.requireNonNull(facts.shard(shardOf(group)));
    GroupConfig newest = group.quorum.newest();
    return shard.isServed()
        && shard.epoch() == newest.epoch()
        && newest.isPrimary(shard.primary().node().id())
        && shard.readable().size() == group.holders().size() - 1;
  }

  /// The groups that have not lost both copies.
  Stream<SimulatedGroup> hopeful() {
    return groups.stream().filter(SimulatedGroup::isHopeful);
  }

  /// Whichever port a client asks, it is served there or at the next one.
  private void arrive() {
    for (SimNodePart part : nodes) {
      SimNode node = Objects.requireNonNull(part.node());
      for (int offset = 0; offset <= groups.size(); offset++) {
        int port = port(part.machine.index, offset);
        if (offset == 0 || node.memberAt(offset) != null || node.redirects.containsKey(offset)) {
          hopeful().forEach(group -> arrive(port, group));
        }
      }
    }
  }

  private void arrive(int port, SimulatedGroup group) {
    SimRequest request = read(port, group);
    if (request.error.startsWith("MOVED ")) {
      request = read(SimClusterWatch.portOf(request.error), group);
    }
    check(request.isAcknowledged(), "a client of port %d gets '%s': %s", port, request.error, this);
  }

  private SimRequest read(int port, SimulatedGroup group) {
    SimRequest request = new SimRequest(SimRequest.read(group.ownKeys().getFirst()));
    send(port, request);
    simulation.await(
        MS,
        ARRIVE_WITHIN_NS,
        () -> request.isOver,
        () -> "a client of port " + port + " is not answered: " + this);
    return request;
  }

  /// Sends one request, on a connection of its own.
  void send(int port, SimRequest request) {
    SimConnection connection = new SimConnection(machines, port, false);
    request.whenAnswered =
        () -> {
          watch.answered(port, request);
          connection.disconnect();
        };
    connection.send(List.of(request));
  }

  /// A member begins anew, and no other shard notices.
  private void restartOneMember() {
    List<SimCopy> copies = groups.get(world.random.nextInt(groups.size())).holders();
    SimCopy restarted = copies.get(world.random.nextInt(copies.size()));
    List<SimulatedGroup> others =
        hopeful().filter(group -> !group.equals(restarted.group)).toList();
    List<GroupConfig> before = others.stream().map(group -> group.quorum.newest()).toList();
    groups.forEach(
        group -> group.quorum.keepPromises(MS)); // what happens now is nobody else's doing
    machines.restart(restarted);
    for (int i = 0; i < 40; i++) {
      simulation.pass(50 * MS);
      for (SimulatedGroup group : others) {
        simulation.await(
            LEASE_COMES_BACK_WITHIN_NS,
            group::isServed,
            () -> "a neighbour's restart stops " + group);
      }
    }
    for (int i = 0; i < others.size(); i++) {
      int epoch = others.get(i).quorum.newest().epoch();
      check(epoch == before.get(i).epoch(), "a neighbour's restart moves %s", others.get(i));
    }
    agree();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("newest map ").append(keepers.newest().version());
    nodes.forEach(part -> text.append('\n').append(part.machine).append(": ").append(part.node()));
    groups.forEach(group -> text.append('\n').append(group));
    return text.toString();
  }
}
