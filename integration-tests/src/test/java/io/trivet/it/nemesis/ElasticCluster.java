package io.trivet.it.nemesis;

import io.trivet.it.history.Workload;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.Goal;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MemberRole;
import io.trivet.raft.map.Operation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import redis.clients.jedis.util.JedisClusterCRC16;

/// A cluster whose nodes, shards and copies change: its shape is that of the newest map. It begins
/// with two shards on three or four nodes; the ground's other places are for spare nodes.
///
/// Threads: as [Target].
final class ElasticCluster implements Target {
  static final int MOST_NODES = 5;
  static final int LEAST_NODES = 3;

  private static final List<Integer> FIRST_COPIES = List.of(1, 2, 2, 2, 2, 3);

  /// A transfer of a shard's [Ballast] takes seconds, a slow restart starts a repair, and a pinned
  /// WAL shows after a few megabytes.
  private static final List<String> SETTINGS =
      List.of("transfer-rate 2mb", "repair-after 5", "wal-segment-size 1mb");

  private final TrivetCluster cluster;
  private final MapWatch maps;
  private final int firstNodes;
  private final int firstCopies;

  /// @param kinds of faults that it must be possible to do
  /// @param seed chooses the settings and the first shape
  ElasticCluster(Ground ground, Path folder, Set<FaultKind> kinds, long seed) {
    List<String> lines = new ArrayList<>(TrivetNodes.chosen(seed));
    lines.removeIf(line -> line.startsWith("wal-segment-size "));
    lines.addAll(SETTINGS);
    lines.add(
        IntStream.rangeClosed(1, ground.members())
            .mapToObj(ground::peer)
            .map(peer -> peer.getHostString() + ":" + peer.getPort())
            .collect(Collectors.joining(" ", "cluster-seeds ", "")));
    SplittableRandom random = new SplittableRandom(seed);
    this.cluster = new TrivetCluster(ground, folder, kinds, lines);
    this.maps = new MapWatch(ground, cluster.password());
    this.firstNodes = Math.min(ground.members(), LEAST_NODES + random.nextInt(2));
    this.firstCopies = FIRST_COPIES.get(random.nextInt(FIRST_COPIES.size()));
  }

  /// The target of a scene that has such a cluster.
  static ElasticCluster of(Scene scene) {
    return (ElasticCluster) scene.target();
  }

  /// A member's name in the map.
  static NodeId id(Member member) {
    return new NodeId(member.toString());
  }

  /// The newest map; there is one once it is started.
  ClusterMap map() {
    return Objects.requireNonNull(maps.newest(), "map");
  }

  /// Whether the newest map lists a member as a node.
  boolean lists(Member member) {
    return map().node(id(member)) != null;
  }

  /// Whether a member's disk has a map. That of a new or wiped node gets one from the others.
  static boolean hasMap(Member member) {
    return Files.exists(TrivetNodes.data(member).resolve("map"));
  }

  /// Whether nothing is changing, and no node of the map is lost or still without it.
  boolean isSettled() {
    ClusterMap map = map();
    return map.isSettled() && map.repairs().isEmpty() && hosts(0).size() == map.nodes().size();
  }

  @Override
  public String name() {
    return "%s, from %d nodes, copies %d".formatted(cluster.name(), firstNodes, firstCopies);
  }

  @Override
  public List<Member> members() {
    return cluster.members();
  }

  @Override
  public List<Integer> hosts(int shard) {
    ClusterMap map = map();
    MapShard placed = map.shard(shard);
    return members().stream()
        .filter(member -> map.node(id(member)) != null && !member.isParked() && hasMap(member))
        .filter(member -> placed == null || placed.member(id(member)) != null)
        .map(Member::number)
        .toList();
  }

  @Override
  public int portOffset(int member, int shard) {
    MapShard placed = map().shard(shard);
    return placed == null ? 0 : placed.portOffset(id(members().get(member - 1)));
  }

  /// The lower number while it changes.
  @Override
  public int copies(int shard) {
    MapShard placed = Objects.requireNonNull(map().shard(shard));
    long reported =
        placed.placement().stream().filter(each -> each.reported() == MemberRole.COPY).count();
    return (int) Math.min(reported, placed.wantedCopies().size());
  }

  @Override
  public boolean isRedundant() {
    ClusterMap map = map();
    Operation open = map.openOperation();
    return hosts(0).size() == map.nodes().size()
        && (open == null || !open.goal().equals(new Goal.SetCopies(1)))
        && shards().stream().allMatch(shard -> copies(shard) > 1);
  }

  @Override
  public boolean isElastic() {
    return true;
  }

  @Override
  public String password() {
    return cluster.password();
  }

  @Override
  public TrivetNodes nodes() {
    return cluster.nodes();
  }

  @Override
  public Set<Workload> workloads() {
    return cluster.workloads();
  }

  @Override
  public boolean isGroup() {
    return true;
  }

  @Override
  public List<Integer> shards() {
    return map().shards().stream().map(MapShard::number).toList();
  }

  @Override
  public List<Integer> children() {
    return map().pending().stream().map(MapShard::number).toList();
  }

  @Override
  public int shard(String key) {
    int slot = JedisClusterCRC16.getSlot(key);
    return map().allShards().reversed().stream()
        .filter(shard -> shard.range().contains(slot))
        .findFirst()
        .orElseThrow()
        .number();
  }

  @Override
  public void start() throws InterruptedException {
    members().subList(firstNodes, members().size()).forEach(Member::park);
    nodes().start();
    cluster.create(firstNodes, List.of("--shards", "2", "--copies", "" + firstCopies));
    maps.start();
  }

  /// A node whose disk was lost gets the map from its seeds.
  @Override
  public void heal() {
    nodes().heal();
  }

  @Override
  public void close() {
    maps.close();
    cluster.close();
  }
}
