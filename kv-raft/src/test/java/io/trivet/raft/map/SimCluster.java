package io.trivet.raft.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.SplitRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The map's leader and keepers over [SimShard]s. Shards sometimes act on the map before the
/// newest, and the leader on reports that are a tick old. Every map passes [MapMachine].
final class SimCluster {
  static final long TICK_MS = 20_000;
  static final long REPAIR_AFTER_MS = 600_000;
  static final long GIGABYTE = 1L << 30;
  private static final int MOST_TICKS = 1_500;

  final Map<Integer, SimShard> shards = new TreeMap<>();
  final Map<NodeId, NodeStatus.Up> machines = new TreeMap<>();
  ClusterMap map;
  List<Obstacle> obstacles = List.of();
  boolean isImporting;
  int minInSync = 1;

  /// A node that restarts does not start the members of shards that its map lacks.
  boolean runsUnlistedShards = true;

  /// A failover changes who sends, so transfers are only counted without further faults.
  boolean countsTransfers = true;

  private final Random random;
  private final Map<NodeId, Long> downSinceMs = new HashMap<>();
  private ClusterMap previous;
  private List<NodeId> keepers;
  private long nowMs;

  SimCluster(ClusterMap first, long seed) {
    random = new Random(seed);
    map = first;
    previous = first;
    keepers = first.keepers();
    first.nodes().forEach(node -> machines.put(node.id(), machine(node.client().host())));
    first.shards().forEach(s -> shards.put(s.number(), new SimShard(s.preferred(), s.copies())));
    runUntil(() -> map.isElastic() && map.isSettled());
  }

  /// A new cluster with two copies of each shard.
  static SimCluster of(List<MapNode> nodes, int shards, long seed) throws PlacementException {
    return new SimCluster(firstMap(nodes).empty(shards, 2), seed);
  }

  static FirstMap firstMap(List<MapNode> nodes) {
    return new FirstMap(
        SampleMap.CLUSTER, nodes, new TreeMap<>(Map.of(ClusterMap.PEER_VERSION, "3")));
  }

  static NodeId node(int number) {
    return new NodeId("n" + number);
  }

  static NodeStatus.Up machine(String host) {
    return machine(host, MapNode.DEFAULT_SHARD_PORTS, 100 * GIGABYTE, 100);
  }

  static NodeStatus.Up machine(String host, int ports, long freeDiskBytes, int maxCopies) {
    return new NodeStatus.Up(
        new NodeAddress(host, 6379),
        new NodeAddress(host, 16379),
        ports,
        freeDiskBytes,
        maxCopies,
        PeerVersions.KNOWN,
        true);
  }

  /// Starts a machine that is not in the cluster yet.
  NodeStatus.Up boot(int number) {
    return machines.computeIfAbsent(node(number), _ -> machine("10.0.0." + number));
  }

  void add(int number, String zone) {
    request(planner -> planner.addNode(node(number), zone, boot(number)));
  }

  /// Gives a machine `replica-priority 0`.
  void refusePromotion(int number) {
    NodeStatus.Up up = boot(number);
    machines.put(
        node(number),
        new NodeStatus.Up(
            up.client(),
            up.peerAddress(),
            up.shardPorts(),
            up.freeDiskBytes(),
            up.maxCopies(),
            up.versions(),
            false));
  }

  void stop(NodeId node) {
    downSinceMs.putIfAbsent(node, nowMs);
  }

  void start(NodeId node) {
    downSinceMs.remove(node);
  }

  Planner planner() {
    return new Planner(map, observe(), "admin", nowMs);
  }

  /// Commits a request that must be accepted.
  PlanResult.Accepted request(Function<Planner, PlanResult> request) {
    PlanResult result = request.apply(planner());
    assertThat(result).isInstanceOf(PlanResult.Accepted.class);
    commit(((PlanResult.Accepted) result).next());
    return (PlanResult.Accepted) result;
  }

  /// Runs a request to its end.
  PlanResult.Accepted run(Function<Planner, PlanResult> request) {
    PlanResult.Accepted plan = request(request);
    settle();
    assertThat(map.operation().status()).isEqualTo(Operation.Status.DONE);
    return plan;
  }

  void commit(ClusterMap next) {
    assertThat(MapMachine.refusal(map, next)).isNull();
    previous = map;
    map = next;
  }

  /// Continues from an older map, as after the loss of most keepers.
  void recover(ClusterMap older) {
    map = older.recovered();
    previous = map;
  }

  /// Runs until nothing is in progress, and checks that the shards are what the map says.
  void settle() {
    runUntil(this::isQuiet);
    assertThat(shards.keySet()).containsExactlyElementsOf(numbers());
    for (MapShard shard : map.shards()) {
      SimShard real = shards.get(shard.number());
      assertThat(real.members()).containsExactlyInAnyOrderElementsOf(shard.members());
      assertThat(real.config().roster().copies())
          .containsExactlyInAnyOrderElementsOf(shard.copies());
      assertThat(real.config().shard().range()).isEqualTo(shard.range());
    }
    assertThat(map.repairs()).isEmpty();
  }

  private List<Integer> numbers() {
    return map.shards().stream().map(MapShard::number).toList();
  }

  private boolean isQuiet() {
    return map.isSettled() && step(observe()).next() == null;
  }

  void runUntil(BooleanSupplier isDone) {
    for (int i = 0; !isDone.getAsBoolean(); i++) {
      if (i == MOST_TICKS) {
        throw new AssertionError("no convergence: " + obstacles + "\n" + MapText.encode(map));
      }
      tick();
    }
  }

  void runFor(long ms) {
    for (long end = nowMs + ms; nowMs < end; ) {
      tick();
    }
  }

  /// Lets time pass in which nothing else happens.
  void skip(long ms) {
    nowMs += ms;
  }

  void tick() {
    nowMs += TICK_MS;
    Observations seen = observe();
    Set<NodeId> up = up();
    for (int number : List.copyOf(shards.keySet())) {
      ClusterMap known = random.nextInt(4) == 0 && previous.shard(number) != null ? previous : map;
      SimShard shard = shards.get(number);
      MapShard listed = known.shard(number);
      if (listed != null && !shard.isIdle(listed, up)) {
        shard.tick(known.intent(listed), up, random);
      }
      SplitRecord split = shard.config().shard() == null ? null : shard.config().shard().split();
      if (split != null && !shards.containsKey(split.child()) && random.nextBoolean()) {
        shards.put(split.child(), SimShard.child(map.intent(map.shard(split.child()))));
      }
    }
    if (random.nextBoolean()) {
      keepers = map.wantedKeepers();
    }
    MapLeader.Step step = step(seen);
    obstacles = step.obstacles();
    previous = map;
    if (step.next() != null) {
      commit(step.next());
      checkTransfers(seen);
    }
    checkNothingIsForgotten();
  }

  private MapLeader.Step step(Observations seen) {
    return MapLeader.step(map, seen, REPAIR_AFTER_MS, nowMs);
  }

  private Set<NodeId> up() {
    Set<NodeId> up = new HashSet<>(machines.keySet());
    up.removeAll(downSinceMs.keySet());
    return up;
  }

  Observations observe() {
    Map<NodeId, NodeStatus> nodes = new HashMap<>(machines);
    Map<NodeId, Long> missingMs = new HashMap<>();
    downSinceMs.forEach((node, sinceMs) -> missingMs.put(node, nowMs - sinceMs));
    missingMs.forEach((node, ms) -> nodes.put(node, new NodeStatus.Missing(ms)));
    Map<NodeId, Long> missing = Map.copyOf(missingMs);
    Set<NodeId> up = up();
    Map<Integer, ShardStatus> reports = new HashMap<>();
    shards.forEach((number, shard) -> {
      GroupConfig config = shard.config();
      boolean runs = runsUnlistedShards || map.shard(number) != null;
      if (runs && config.shard() != null && shard.hasPrimary(up)) {
        reports.put(
            number,
            new ShardStatus(
                config.primary(),
                config.shard(),
                config.roster().newcomer() == null,
                Set.copyOf(config.inSync().nodes()),
                minInSync,
                GIGABYTE,
                missing,
                number == 1 ? 7 : 0));
      }
    });
    return new Observations(nodes, reports, keepers, isImporting);
  }

  /// Nodes delete what the map does not list, so it lists every member of every roster.
  private void checkNothingIsForgotten() {
    for (MapShard shard : map.allShards()) {
      SimShard real = shards.get(shard.number());
      if (real != null && real.config().roster() != null) {
        if (!shard.members().containsAll(real.members())
            || !shard
                .copies()
                .containsAll(shard.isSettled() ? real.config().roster().copies() : List.of())) {
          throw new AssertionError(real.config() + " is not in\n" + MapText.encode(map));
        }
      }
    }
    assertThat(keepers).as("a keeper that is in neither list retires").allMatch(map::runsKeeper);
  }

  /// A transfer starts only between nodes that the leader saw idle.
  private void checkTransfers(Observations seen) {
    List<String> ends = new ArrayList<>();
    List<String> started = new ArrayList<>();
    for (MapShard shard : map.shards()) {
      ShardStatus status = seen.shards().get(shard.number());
      for (NodeId node : shard.receivers()) {
        if (countsTransfers && status != null && !status.inSync().contains(node)) {
          List<String> both = List.of("to " + node, "from " + status.primary());
          ends.addAll(both);
          if (!previous.shard(shard.number()).receivers().contains(node)) {
            started.addAll(both);
          }
        }
      }
    }
    assertThat(started).allMatch(end -> Collections.frequency(ends, end) == 1, "once in " + ends);
  }

  /// How often each node, in the map's order, has a role.
  List<Integer> count(Function<MapShard, List<NodeId>> role) {
    Map<NodeId, Long> counts =
        map.shards().stream()
            .flatMap(shard -> role.apply(shard).stream())
            .collect(Collectors.groupingBy(node -> node, Collectors.counting()));
    return map.nodes().stream().map(n -> counts.getOrDefault(n.id(), 0L).intValue()).toList();
  }

  /// How many shards each node really leads.
  List<Integer> primaries() {
    return count(shard -> List.of(shards.get(shard.number()).config().primary()));
  }

  /// What the moves of a plan send over the network.
  static long bytes(PlanResult.Accepted plan) {
    return plan.moves().stream().mapToLong(move -> move.bytes()).sum();
  }
}
