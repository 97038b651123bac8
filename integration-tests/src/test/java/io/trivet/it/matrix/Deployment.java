package io.trivet.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.cluster.ProcessCluster;
import io.trivet.it.difference.References;
import io.trivet.it.group.Patience;
import io.trivet.it.matrix.Scenario.Event;
import io.trivet.it.matrix.Scenario.Placement;
import io.trivet.it.matrix.Scenario.Server;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.Reference;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.util.JedisClusterCRC16;

/// A single node or a cluster of 512 MB nodes in one [Server] mode, and the reference servers.
///
/// `-Dtrivet.matrix.launcher=PATH` runs the `kv` of another build.
///
/// Threads: any may connect; one does everything else.
final class Deployment implements AutoCloseable {
  static final int NODE_MB = 512;

  private static final int REPLY_TIMEOUT_MS = 120_000;

  /// Cases share slots, and one whose script sorts cold data on a node that has just started can
  /// exceed the default. The other cases would then rightly get BUSY.
  private static final int BUSY_THRESHOLD_MS = 15_000;

  private static final int FILLER_BYTES = 20_000;
  private static final Pattern SHORT_PAUSE = Pattern.compile(" Pause .* [1-4]?\\d?\\d\\.\\d+ms$");
  private static final String LAUNCHER = System.getProperty("trivet.matrix.launcher", "");

  private final Server server;
  private final boolean isCluster;
  private final References references;
  private final @Nullable SmallDisk disk;
  private final ProcessCluster cluster;
  private final MemoryWatch memory = new MemoryWatch();
  private final List<Integer> nodes = new CopyOnWriteArrayList<>();

  /// The node with the primary of the first of [KeyNames#TAGS].
  private volatile int owner = 1;

  private double knownFailovers;
  private long fillers;
  private boolean hasRule;

  /// Starts only the references.
  Deployment(Path root, Server server, boolean isCluster) throws IOException {
    this.server = server;
    this.isCluster = isCluster;
    Path directory = Files.createTempDirectory(root, "nodes");
    this.disk = server == Server.DISK_FULL ? new SmallDisk(directory) : null;
    this.references = new References(root, List.of());
    this.cluster = new ProcessCluster(directory).command(_ -> serverCommand());
  }

  private List<String> serverCommand() {
    if (!LAUNCHER.isEmpty()) {
      return List.of("env", "KV_JAVA_OPTS=-XX:MaxRAM=" + NODE_MB + "m", LAUNCHER, "server");
    }
    List<String> command = NodeProcess.smallCommand(NODE_MB);
    command.add(command.indexOf("-cp"), "-Xlog:gc:stdout:utctime");
    if (server == Server.TLS_AND_PASSWORD) { // only C2 uses the processor's AES instructions
      command.add(command.indexOf("-cp"), "-XX:TieredStopAtLevel=4");
    }
    return command;
  }

  /// Starts the nodes, and returns their data commands.
  List<DataCommand> start() throws IOException {
    cluster.options("--maxmemory=" + server.maxMemoryBytes(), "--enable-debug-command=yes");
    cluster.options("--wal-segment-size=8mb", "--wal-keep-size=16mb");
    cluster.options("--busy-reply-threshold=" + BUSY_THRESHOLD_MS);
    switch (server) {
      case EVICTING -> cluster.options("--maxmemory-policy=volatile-ttl");
      case NO_PERSISTENCE -> cluster.options("--persistence=none");
      case NEAREST_READS -> cluster.options("--read-from=nearest");
      case TIERED ->
          cluster.options(
              "--tier-to=" + Files.createDirectories(cluster.directory(1).resolveSibling("store")),
              "--tier-local-size=1",
              "--tier-delete-delay-ms=5000");
      case TLS_AND_PASSWORD -> cluster.tls().password("sesame");
      case DURABLE, DISK_FULL, ONE_COPY, THREE_COPIES -> {}
    }
    if (isCluster) {
      int copies =
          switch (server) {
            case ONE_COPY -> 1;
            case THREE_COPIES, NEAREST_READS -> 3;
            default -> 2;
          };
      cluster.create("--copies=" + copies);
      nodes.addAll(ProcessCluster.FIRST_NODES);
    } else {
      startNode(1);
      nodes.add(1);
    }
    settle();
    List<String> load = List.of("FUNCTION", "LOAD", Context.LIBRARY);
    for (Reference reference : Reference.values()) {
      try (Wire wire = connect(reference)) {
        Replies.requireAll(wire, List.of(load, ClientConnection.CREATE_USER));
      }
    }
    try (Wire wire = connect(Placement.LOCAL)) {
      Replies.requireAll(wire, List.of(load, ClientConnection.CREATE_USER));
      return DataCommand.table(references, wire);
    }
  }

  Wire connect(Reference reference) throws IOException {
    return Wire.connect(references.port(reference));
  }

  Wire connect(Placement placement) throws IOException {
    Wire wire = cluster.connect(placement == Placement.LOCAL ? owner : otherNode());
    wire.patienceMs(REPLY_TIMEOUT_MS);
    return wire;
  }

  private int otherNode() {
    return nodes.get((nodes.indexOf(owner) + 1) % nodes.size());
  }

  /// Applies an event to the owner, and returns when the deployment is healthy again.
  void inject(Event event) throws IOException {
    switch (event) {
      case NONE -> {}
      case FAILOVER -> {
        cluster.kill(owner);
        cluster.served(otherNode(), "EXISTS", KeyNames.TAGS.getFirst());
        startNode(owner);
      }
      case RESTART -> {
        assertThat(cluster.process(owner).terminate()).as(cluster::logs).isZero();
        startNode(owner);
      }
      case SPLIT -> cluster.done("reshard @%d --shard %d --yes".formatted(owner, ownerShard()));
      case RULE_CHANGE -> {
        cluster.done(
            "colocate @%d %s%s".formatted(owner, KeyNames.RULE, hasRule ? " --remove" : ""));
        hasRule = !hasRule;
      }
      case MOVE -> {
        int added = nodes.getLast() + 1;
        startNode(added);
        cluster.done("replace-node @%d n%d @%d --yes".formatted(otherNode(), owner, added));
        assertThat(cluster.awaitExit(owner)).as(cluster::logs).isZero();
        nodes.add(added);
        nodes.remove(Integer.valueOf(owner));
      }
    }
    if (isCluster) { // or the primaries would return to their nodes during a later case
      cluster.awaitWhole();
      cluster.done("rebalance @%d --yes".formatted(nodes.getFirst()));
    } else { // a single node stores no users
      cluster.served(owner, ClientConnection.CREATE_USER.toArray(String[]::new));
    }
    settle();
  }

  private void startNode(int node) {
    if (isCluster) {
      cluster.start(node);
    } else {
      cluster.launchSingle(node);
      cluster.awaitAnswer(node);
    }
  }

  private void settle() throws IOException {
    for (int node : nodes) {
      memory.add(cluster.process(node).pid());
      cluster.served(node, "SUNION", "{a}", "{b}", "{c}");
    }
    if (isCluster) {
      int port = primaryPort(KeyNames.TAGS.getFirst());
      owner =
          nodes.reversed().stream().filter(n -> cluster.port(n) <= port).findFirst().orElseThrow();
    }
    knownFailovers = metric("trivet_group_failovers_total", "unplanned");
  }

  private int primaryPort(String key) throws IOException {
    int slot = JedisClusterCRC16.getSlot(key);
    for (WireReply range :
        callPlain(cluster.port(nodes.getFirst()), "CLUSTER", "SLOTS").children()) {
      List<WireReply> fields = range.children();
      if (number(fields.get(0)) <= slot && slot <= number(fields.get(1))) {
        return number(fields.get(2).children().get(1));
      }
    }
    throw new AssertionError("no shard serves " + key);
  }

  private int ownerShard() throws IOException {
    String info = callPlain(primaryPort(KeyNames.TAGS.getFirst()), "INFO").text();
    Matcher shard = Pattern.compile(":shard-(\\d+)").matcher(info);
    assertThat(shard.find()).as(info).isTrue();
    return Integer.parseInt(shard.group(1));
  }

  private WireReply callPlain(int port, String... request) throws IOException {
    try (Wire wire = Wire.connect(port).login(server == Server.TLS_AND_PASSWORD ? "sesame" : "")) {
      return Replies.require(wire, request);
    }
  }

  private static int number(WireReply reply) {
    return Integer.parseInt(reply.text());
  }

  /// Moves all keys of the primaries out of memory.
  void unloadKeys() throws IOException {
    if (server == Server.TIERED) {
      reload();
      awaitUploads();
    }
    reload();
  }

  /// Returns when no node has uploaded anything for longer than a sweep rests.
  private void awaitUploads() {
    for (double before = -1; before != tierRequests("put"); ) {
      before = tierRequests("put");
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1_500));
    }
  }

  double tierRequests(String kind) {
    return metric("trivet_tier_requests_total", '"' + kind + '"');
  }

  private void reload() throws IOException {
    for (String tag : isCluster ? KeyNames.TAGS : List.of("")) {
      callPlain(isCluster ? primaryPort(tag) : cluster.port(owner), "DEBUG", "RELOAD");
    }
  }

  /// Fills an evicting server with keys that it evicts before those of the cases.
  void fillCache() throws IOException {
    if (server != Server.EVICTING) {
      return;
    }
    String value = "x".repeat(FILLER_BYTES);
    try (Wire wire = connect(Placement.LOCAL)) {
      long capacity = (long) server.maxMemoryBytes() / FILLER_BYTES * (isCluster ? 3 : 2) / 2;
      long missing = capacity - number(Replies.require(wire, "DBSIZE"));
      Stream<List<String>> writes =
          Stream.generate(() -> List.of("SET", "filler:" + fillers++, value, "EX", "100000"));
      Replies.requireAll(wire, writes.limit(Math.max(0, missing)).toList());
    }
  }

  /// In the mode [Server#DISK_FULL], returns when all shards refuse new data.
  void fillDisk() throws IOException {
    if (disk != null) {
      disk.fill();
      awaitWrites("MISCONF");
    }
  }

  /// Undoes [#fillDisk].
  void freeDisk() throws IOException {
    if (disk != null) {
      disk.free();
      awaitWrites("OK");
    }
  }

  private void awaitWrites(String reply) throws IOException {
    try (Wire wire = connect(Placement.LOCAL)) {
      Replies.require(wire, "SELECT", "9");
      for (String tag : KeyNames.TAGS) {
        Patience.until(
            () -> "a write gets " + reply,
            () -> wire.call("SET", tag, "1").text().startsWith(reply));
      }
    }
  }

  /// Checks that every node runs, every shard takes a write, and no reservation is left: FLUSHDB
  /// conflicts with each.
  void checkHealth() throws IOException {
    for (int node : nodes) {
      assertThat(cluster.process(node).endedWith()).as("the exit code of n" + node).isEmpty();
    }
    try (Wire wire = connect(Placement.FORWARDED)) {
      Replies.require(wire, "SELECT", "9");
      Replies.require(wire, "MSET", "{a}", "1", "{b}", "1", "{c}", "1");
      Replies.require(wire, "FLUSHDB");
    }
  }

  /// Checks that no primary was lost since the last injected event.
  void checkNoFailover() {
    assertThat(metric("trivet_group_failovers_total", "unplanned"))
        .as(() -> "unplanned failovers\n" + warnings())
        .isLessThanOrEqualTo(knownFailovers);
  }

  private double metric(String name, String label) {
    return nodes.stream()
        .flatMap(node -> cluster.served(node, "METRICS").text().lines())
        .filter(line -> line.startsWith(name) && line.contains(label))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  /// The sum of a field of INFO cluster over all nodes.
  long clusterCount(String field) {
    return nodes.stream()
        .flatMap(node -> cluster.served(node, "INFO", "cluster").text().lines())
        .filter(line -> line.startsWith(field + ":"))
        .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1)))
        .sum();
  }

  double readsAnsweredByStandbys() {
    return nodes.stream()
        .flatMap(node -> cluster.served(node, "METRICS").text().lines())
        .filter(line -> line.startsWith("trivet_standby_reads_answered_total"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  long peakMemoryBytes() {
    return memory.peakBytes();
  }

  /// The last lines of each node's log above the level INFO, with GC pauses of 500 ms or more.
  String warnings() {
    List<String> shown = new ArrayList<>();
    for (int node : nodes) {
      List<String> lines =
          cluster
              .log(node)
              .lines()
              .filter(l -> !l.contains(" INFO ") && !SHORT_PAUSE.matcher(l).find())
              .toList();
      lines.stream()
          .skip(Math.max(0, lines.size() - 40))
          .forEach(l -> shown.add("n" + node + " " + l));
    }
    return String.join("\n", shown);
  }

  @Override
  public void close() {
    try (disk;
        references;
        memory) {
      cluster.close();
    }
  }
}
