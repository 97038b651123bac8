package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.process.KvCommand;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MapText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// A single node becomes three nodes, five nodes with six shards, and three other nodes, while four
/// client libraries and plain clients use it. It prints the gaps and errors of each step, and a
/// failure keeps the nodes' logs and data.
@Tag("clients")
final class GrowAndShrinkIT {
  static final String PASSWORD = "sesame";

  /// Longer than the defaults, or a busy machine would add lapsed leases, elections and failovers.
  private static final String[] TIMEOUTS = {
    "--group-lease-ms=2000", "--group-promise-ms=5000", "--group-election-timeout-ms=1000"
  };

  private static final List<Integer> LAST_NODES = List.of(4, 5, 6);

  /// One for each list of a writer, so that it has reached every shard.
  private static final int ANSWERS_IN_ROW = HashTags.SPREAD.size();

  private final ProcessCluster cluster;
  private final Map<String, Caller> callers = new LinkedHashMap<>();
  private final List<ListWriter> writers = new ArrayList<>();
  private final List<AutoCloseable> connections = new ArrayList<>();

  /// The callers that must see no error.
  private final Set<String> plain = new HashSet<>();

  private final SoftAssertions softly = new SoftAssertions();

  GrowAndShrinkIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) {
    System.out.println("logs and data in " + folder);
    this.cluster = new ProcessCluster(folder).password(PASSWORD).options(TIMEOUTS);
  }

  @AfterEach
  void stop() throws Exception {
    try (cluster) {
      callers.values().forEach(Caller::stop);
      writers.forEach(ListWriter::close);
      for (AutoCloseable connection : connections) {
        connection.close();
      }
    }
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void nothingIsLostOrRepeatedAndPlainClientsSeeNoError() throws Exception {
    ClientProcess.install();
    cluster.launchSingle(1);
    cluster.start(2, 3, 4, 5, 6);
    cluster.awaitAnswer(1);
    ListWriter.libraries(ClientMode.ONE_SERVER, cluster.port(1)).forEach(this::start);
    ListWriter first = plainWriter(1);
    start(first);
    awaitAnswers();
    step("create --from", this::convert);
    plain.add(first.name());

    ListWriter.libraries(ClientMode.CLUSTER, cluster.port(1)).forEach(this::start);
    startPlainClients(1, 2);
    awaitAnswers();
    change("add-node @4 @1");
    change("add-node @5 @2");
    startPlainClients(4, 5);
    change("reshard @3 --shards 6");
    change("rebalance @1");
    assertThat(cluster.status(4)).contains("6 of 6 standbys in sync");
    assertThat(nodesWithCopies(map(4))).containsExactly("n1", "n2", "n3", "n4", "n5");

    stopCallers(name -> name.endsWith("n1") || name.endsWith("ONE_SERVER"));
    remove(1, "replace-node @1 n1 @6");
    ListWriter last = plainWriter(6);
    plain.add(last.name());
    start(last);
    remove(2, "remove-node @6 n2");
    remove(3, "remove-node @3 n3");
    stopCallers(_ -> true);

    assertThat(cluster.status(6)).contains("6 of 6 standbys in sync");
    assertThat(nodesWithCopies(map(6))).containsExactly("n4", "n5", "n6");
    try (Wire node = cluster.connect(6)) {
      for (ListWriter writer : writers) {
        softly.check(() -> writer.assertStored(node));
      }
    }
    softly.check(this::assertNoLeftovers);
    softly.assertThat(cluster.logs().lines().filter(line -> line.contains(" ERROR "))).isEmpty();
    softly.assertAll();
  }

  /// The command asks for the restart once the new nodes are connected.
  private void convert() {
    CompletableFuture<KvCommand> command =
        CompletableFuture.supplyAsync(
            () -> cluster.kv("create --from @1 @2 @3 --yes --timeout 120"),
            Thread.ofPlatform().daemon()::start);
    Patience.until(cluster::logs, () -> command.isDone() || (hasLinks(2) && hasLinks(3)));
    assertThat(command).isNotDone();
    assertThat(cluster.process(1).terminate()).isZero();
    cluster.start(1);
    assertThat(command.join().exitCode()).as(command.join().output()).isZero();
  }

  private boolean hasLinks(int node) throws IOException {
    try (Wire wire = cluster.connect(node)) {
      return !wire.call("CLUSTER", "LINKS").children().isEmpty();
    }
  }

  private void change(String line) {
    step(line, () -> cluster.done(line + " --yes"));
  }

  private void remove(int node, String line) {
    step(
        line,
        () -> {
          cluster.done(line + " --yes");
          Patience.until(cluster::logs, () -> !cluster.process(node).isRunning());
          assertThat(cluster.process(node).endedWith()).hasValue(0);
        });
  }

  /// Returns when every client works again. Errors fail the test at its end.
  private void step(String name, Runnable work) {
    long beganNs = System.nanoTime();
    try {
      work.run();
      System.out.printf("%s: %d ms%n", name, (System.nanoTime() - beganNs) / 1_000_000);
      awaitAnswers();
    } finally {
      callers.forEach((client, caller) -> report(name, client, caller));
    }
  }

  private void report(String step, String client, Caller caller) {
    List<String> errors = caller.errors();
    List<String> kinds = errors.stream().distinct().limit(3).toList();
    System.out.printf(
        "  %-20s gap %5d ms, %d errors %s%n", client, caller.longestGapMs(), errors.size(), kinds);
    if (plain.contains(client)) {
      softly.assertThat(kinds).as("errors of %s during %s", client, step).isEmpty();
    }
    caller.countAnew();
  }

  /// A plain client that has failed may never recover, and fails the test anyway.
  private void awaitAnswers() {
    callers.values().forEach(Caller::beginRow);
    callers.forEach((name, caller) ->
        Patience.until(
            () -> "answers for " + caller,
            () ->
                caller.answersInRow() >= ANSWERS_IN_ROW
                    || (plain.contains(name) && !caller.errors().isEmpty())));
  }

  private void startPlainClients(int node, int otherNode) throws IOException {
    NodePortClients clients = new NodePortClients(cluster, node, otherNode);
    connections.add(clients);
    plain.addAll(clients.calls().keySet());
    clients.calls().forEach(this::start);
  }

  /// Connects again after a failure.
  private ListWriter plainWriter(int node) {
    List<Wire> open = new ArrayList<>();
    Runnable close = () -> open.removeIf(GrowAndShrinkIT::close);
    return new ListWriter(
        "RPUSH on n" + node,
        (key, element) -> {
          try {
            if (open.isEmpty()) {
              open.add(cluster.connect(node));
            }
            NodePortClients.call(open.getFirst(), "RPUSH", key, element);
          } catch (IOException e) {
            close.run();
            throw new UncheckedIOException(e);
          }
        },
        close);
  }

  private static boolean close(Wire wire) {
    try {
      wire.close();
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void start(ListWriter writer) {
    writers.add(writer);
    start(writer.name(), writer::write);
  }

  private void start(String name, Runnable call) {
    callers.put(name, new Caller(name, call));
    callers.get(name).start();
  }

  private void stopCallers(Predicate<String> isChosen) {
    List<String> names = callers.keySet().stream().filter(isChosen).toList();
    names.forEach(name -> callers.get(name).stop());
    for (String name : names) {
      Caller caller = callers.remove(name);
      Patience.until(() -> "the end of " + caller, caller::hasEnded);
    }
  }

  private ClusterMap map(int node) throws IOException, MalformedMapException {
    try (Wire wire = cluster.connect(node)) {
      return MapText.decode(wire.call("CLUSTER", "MAP").text());
    }
  }

  private static Set<String> nodesWithCopies(ClusterMap map) {
    return map.shards().stream()
        .flatMap(shard -> shard.copies().stream())
        .map(NodeId::toString)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void assertNoLeftovers() throws IOException, MalformedMapException {
    ClusterMap map = map(6);
    assertThat(map.isSettled()).isTrue();
    assertThat(map.nodes()).hasSameSizeAs(LAST_NODES);
    for (int removed = 1; removed <= 3; removed++) {
      // A removed node may stop before it has deleted its last vote, but it keeps no copy.
      assertThat(directories(cluster.directory(removed))).noneMatch(name -> name.contains("/"));
    }
    for (int node : LAST_NODES) {
      Path directory = cluster.directory(node);
      Set<String> wanted = wantedDirectories(map, new NodeId("n" + node));
      Patience.until(
          () -> wanted + " in " + directory + ", not " + directories(directory),
          () -> directories(directory).equals(wanted));
    }
    for (int node : LAST_NODES) {
      assertThat(openOffsets(node)).isEqualTo(wantedOffsets(map, new NodeId("n" + node)));
      try (Wire wire = cluster.connect(node)) {
        NodePortClients.call(wire, "CONFIG", "SET", "wal-keep-size", "0");
        NodePortClients.call(wire, "CONFIG", "SET", "checkpoint-interval-ms", "500");
      }
    }
    for (MapShard shard : map.shards()) {
      assertWalIsPruned(map, shard);
    }
  }

  private static Set<String> wantedDirectories(ClusterMap map, NodeId node) {
    Set<String> wanted = new TreeSet<>();
    for (MapShard shard : map.shardsOf(node)) {
      wanted.add("shard-" + shard.number());
      if (shard.isCopy(node)) {
        wanted.add("shard-" + shard.number() + "/wal");
      }
    }
    return wanted;
  }

  /// Those of members, and inside them those of WALs, clones and images.
  private static Set<String> directories(Path root) {
    try (Stream<Path> all = Files.walk(root, 2)) {
      return all.filter(Files::isDirectory)
          .map(path -> root.relativize(path).toString())
          .filter(name -> name.matches("[^/]*shard-[^/]*(/(wal|incoming|.*clone.*|image.*))?"))
          .collect(Collectors.toCollection(TreeSet::new));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// A freed port answers MOVED for as long as the map lists it.
  private static Set<Integer> wantedOffsets(ClusterMap map, NodeId node) {
    Set<Integer> wanted = new TreeSet<>();
    map.shardsOf(node).forEach(shard -> wanted.add(shard.portOffset(node)));
    map.freedPorts().stream()
        .filter(port -> port.node().equals(node))
        .forEach(port -> wanted.add(port.portOffset()));
    return wanted;
  }

  private Set<Integer> openOffsets(int node) {
    return IntStream.rangeClosed(1, 16)
        .filter(offset -> isOpen(cluster.port(node) + offset))
        .boxed()
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static boolean isOpen(int port) {
    try (Wire _ = Wire.connect(port)) {
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  /// A pin that a move or a split has left would keep the WAL's present end for ever.
  private void assertWalIsPruned(ClusterMap map, MapShard shard) throws IOException {
    try (Wire node = cluster.connect(6)) {
      for (NodeId copy : shard.copies()) {
        try (Wire member = Wire.connect(map.node(copy).client(shard).port())) {
          long end = field(member.login(PASSWORD), "master_repl_offset");
          for (int i = 0; i < 8; i++) {
            NodePortClients.call(node, "SET", HashTags.in(shard.range()), "x".repeat(1 << 18));
          }
          Patience.until(
              () -> "shard " + shard.number() + " on " + copy + " to prune its WAL to " + end,
              () -> field(member, "repl_backlog_first_byte_offset") > end);
        }
      }
    }
  }

  private static long field(Wire member, String name) throws IOException {
    WireReply info = member.call("INFO", "replication");
    Matcher field = Pattern.compile("\n" + name + ":(\\d+)").matcher(info.text());
    assertThat(field.find()).as(info.text()).isTrue();
    return Long.parseLong(field.group(1));
  }
}
