package io.trivet.it.nemesis;

import io.trivet.it.history.Workload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import redis.clients.jedis.util.JedisClusterCRC16;

/// Nodes of Trivet with as many shards, made a cluster by `kv cluster create`: of three nodes each
/// is primary of one shard, standby of another and voter of the third.
///
/// Threads: the test thread.
final class TrivetCluster implements Target {
  private static final long LOOK_MS = 100;
  private static final long WITHIN_S = 180;
  private static final int SLOTS = 16384;

  private final Ground ground;
  private final TrivetNodes nodes;
  private final Set<Workload> workloads = EnumSet.complementOf(EnumSet.of(Workload.FLUSH));

  private int copies = 2;

  /// @param kinds of faults that it must be possible to do
  /// @param seed chooses the settings
  TrivetCluster(Ground ground, Path folder, Set<FaultKind> kinds, long seed) {
    this(ground, folder, kinds, TrivetNodes.chosen(seed));
  }

  /// @param chosen lines of the configuration, the same for all nodes
  TrivetCluster(Ground ground, Path folder, Set<FaultKind> kinds, List<String> chosen) {
    this(ground, folder, kinds, chosen, false);
  }

  private TrivetCluster(
      Ground ground, Path folder, Set<FaultKind> kinds, List<String> chosen, boolean hasZones) {
    this.ground = ground;
    this.nodes =
        new TrivetNodes(
            "cluster", ground, folder, kinds, chosen, number -> part(ground, number, hasZones));
  }

  /// With a copy of every shard in each of the zones `site1` to `site3`.
  static TrivetCluster overSites(
      Ground ground, Path folder, Set<FaultKind> kinds, List<String> chosen) {
    TrivetCluster cluster = new TrivetCluster(ground, folder, kinds, chosen, true);
    cluster.copies = 3;
    return cluster;
  }

  @Override
  public int copies(int shard) {
    return copies;
  }

  private static TrivetNodes.Part part(Ground ground, int number, boolean hasZones) {
    return new TrivetNodes.Part(
        TrivetNodes.DATA_HEAP_MB,
        List.of(
            "cluster-enabled yes",
            "node-id n" + number,
            "zone " + (hasZones ? "site" + NamespaceGround.siteOf(number) : "\"\""),
            "cluster-port " + ground.peer(number).getPort()));
  }

  @Override
  public String name() {
    return nodes.name();
  }

  @Override
  public List<Member> members() {
    return nodes.members();
  }

  @Override
  public String password() {
    return nodes.password();
  }

  @Override
  public TrivetNodes nodes() {
    return nodes;
  }

  /// All but FLUSH, which is checked only without a cluster.
  @Override
  public Set<Workload> workloads() {
    return workloads;
  }

  TrivetCluster without(Workload workload) {
    workloads.remove(workload);
    return this;
  }

  @Override
  public boolean isGroup() {
    return true;
  }

  /// As many as nodes.
  @Override
  public List<Integer> shards() {
    return IntStream.rangeClosed(1, ground.members()).boxed().toList();
  }

  /// The slots are spread evenly, from the first shard to the last.
  @Override
  public int shard(String key) {
    int slot = JedisClusterCRC16.getSlot(key);
    return (int) ((slot + 0.5) * ground.members() / SLOTS) + 1;
  }

  @Override
  public void start() throws InterruptedException {
    nodes.start();
    create(ground.members(), List.of("--copies=" + copies));
  }

  /// A node whose disk was lost needs its map again.
  @Override
  public void heal() throws InterruptedException {
    boolean isDiskLost =
        members().stream().anyMatch(member -> Files.notExists(TrivetNodes.data(member)));
    nodes.heal();
    if (isDiskLost) {
      create(ground.members(), List.of("--copies=" + copies));
    }
  }

  /// As an operator does it at first, and again for a node whose disk was lost.
  ///
  /// @param count of nodes, from the first on
  /// @param options of `kv cluster create`
  /// @throws IllegalStateException if that fails, or a node does not answer
  void create(int count, List<String> options) throws InterruptedException {
    long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WITHIN_S);
    for (int number = 1; number <= count; number++) {
      while (Question.ask(ground, this, ground.client(number), "PING").isEmpty()) {
        if (System.nanoTime() > endNs) {
          throw new IllegalStateException("n" + number + " does not answer, and needs its map");
        }
        Nemesis.last(LOOK_MS);
      }
    }
    List<String> words =
        new ArrayList<>(List.of("cluster", "create", "--yes", "--wait", "" + WITHIN_S));
    words.addAll(options);
    IntStream.rangeClosed(1, count).mapToObj(nodes::address).forEach(words::add);
    Command.run(nodes.tool(words));
  }

  @Override
  public void close() {
    nodes.close();
  }
}
