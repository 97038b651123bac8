package io.trivet.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.node.Polling;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.peer.PortLease;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.node.Server;
import io.trivet.storage.value.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `kv cluster create --from` with whole nodes in this process, and an operator who makes mistakes.
@Timeout(60)
@Tag("servers")
final class ConversionTest {
  private static final String HOST = "127.0.0.1";
  private static final String PASSWORD = "sesame";
  private static final String CLUSTER = "cluster-enabled yes";
  private static final int PORTS_PER_NODE = 20;
  private static final int WAIT_MS = 20_000;

  @AutoClose private final PortLease ports = PortLease.block();
  private final Map<Integer, Server> running = new ConcurrentHashMap<>();
  private StringWriter printed = new StringWriter();

  @TempDir Path folder;

  ConversionTest() throws IOException {}

  @AfterEach
  void stopAll() {
    running.values().parallelStream().forEach(Server::stop);
  }

  @Test
  void aSingleNodeBecomesAClusterWithItsData() throws Exception {
    start(1, peerPort(1));
    start(2, CLUSTER, "node-id n2", peerPort(2));
    start(3, CLUSTER, "node-id n3", peerPort(3), "requirepass other");
    ask(1, "ACL", "SETUSER", "app", "on", ">pw", "~*", "+@all");
    ask(
        1,
        "FUNCTION",
        "LOAD",
        "#!lua name=l\nredis.register_function('f', function() return 7 end)");
    ask(1, "SET", "early", "1");
    ask(1, "MOVE", "early", "5");
    String other = "redis://:other@" + address(3);
    assertThatThrownBy(() -> convert(address(2), other, "--yes"))
        .hasMessageContainingAll("the same password", "Nothing has been changed");
    start(3, CLUSTER, "node-id n3", peerPort(3));
    assertThat(convert(address(2), address(3), "--dry-run", "--json")).isZero();
    assertThat(printed.toString()).contains("\"planned\"", "node-id n1");
    assertThat(convert(address(2), address(3))).as("without an answer").isOne();
    assertThat(data(1).resolve("conversion")).doesNotExist();

    assertThatThrownBy(() -> convert(address(2), address(3), "--yes", "--timeout", "0"))
        .hasMessageContaining("Run the same command again");
    ask(1, "SET", "late", "2");
    assertThatThrownBy(() -> start(1, CLUSTER, "node-id n2"))
        .hasMessageContainingAll("prepared for n1", "not converted yet");
    start(1, CLUSTER, "node-id n1", peerPort(1), seeds(2), "dir " + folder.resolve("wrong"));
    await(() -> Files.exists(folder.resolve("wrong/shard-1/group/awaits-data")));
    await(() -> Files.exists(data(2).resolve("shard-1/group/awaits-data")));
    start(1, peerPort(1));

    CompletableFuture<Integer> command = inBackground(address(2), address(3));
    awaitPrinted("Restart n1");
    start(1, peerPort(1));
    awaitPrinted("runs without cluster-enabled yes");
    ask(1, "SET", "latest", "3");
    start(1, CLUSTER, "node-id n1", peerPort(1));
    assertThat(command.get()).isZero();
    assertThat(printed.toString()).contains("Take a new backup");
    assertThatThrownBy(() -> convert("--cancel")).hasMessageContaining("cannot be undone");
    assertThat(convert(address(2), address(3))).isZero();
    assertThat(ask(2, "CLUSTER", "CANCEL-CONVERSION")).contains("does not wait for the data");

    assertThatThrownBy(() -> start(1)).hasMessageContaining("lacks cluster-enabled yes");
    await(() -> ask(3, "GET", "latest").equals("3"));
    Login user = new Login("app", Bytes.utf8("pw"), Map.of());
    try (RespClient client = new ClientPort(port(3).address(), user).connect(WAIT_MS)) {
      assertThat(client.call("GET", "late").text()).isEqualTo("2");
      assertThat(client.call("FCALL", "f", "0").text()).isEqualTo("7");
      client.call("SELECT", "5");
      assertThat(client.call("GET", "early").text()).isEqualTo("1");
    }
  }

  @Test
  void newNodesAreEmptyAgainAfterACancellation() throws Exception {
    start(1, peerPort(1));
    start(2, CLUSTER, "node-id n2", peerPort(2));
    start(3, CLUSTER, "node-id n3", peerPort(3));
    ask(1, "SET", "key", "1");
    assertThat(ask(2, "CLUSTER", "CANCEL-CONVERSION")).contains("does not wait for the data");
    assertThatThrownBy(() -> convert(address(2), address(3), "--yes", "--timeout", "0"))
        .hasMessageContaining("Run the same command again");
    await(() -> Files.exists(data(2).resolve("shard-1/wal")));

    assertThat(convert("--cancel")).isZero();

    assertThat(printed.toString()).contains("n2 is stopping", "n3 is stopping");
    for (int node : List.of(2, 3)) {
      await(() -> !info(node).isAnswer());
      start(node, CLUSTER, "node-id n" + node, peerPort(node));
      assertThat(data(node)).isEmptyDirectory();
    }
    assertThat(ask(1, "GET", "key")).isEqualTo("1");
    assertThat(convert(address(2), address(3), "--dry-run")).isZero();
  }

  @Test
  void aCancellationLeavesAReusedNodeAlone() throws Exception {
    start(1, peerPort(1));
    start(2, CLUSTER, "node-id n2", peerPort(2));
    start(3, CLUSTER, "node-id n3", peerPort(3));
    assertThatThrownBy(() -> convert(address(2), address(3), "--yes", "--timeout", "0"))
        .hasMessageContaining("Run the same command again");
    running.remove(2).stop();
    start(3, "dir " + folder.resolve("reused"));
    ask(3, "SET", "key", "1");

    assertThat(convert("--cancel", "--json")).isZero();

    assertThat(printed.toString())
        .containsPattern("\"nodes_to_empty\":\\s*\\[\\s*\"n2\"\\s*]")
        .contains("n2 was not reset")
        .doesNotContain("n3 was not reset");
    assertThat(ask(3, "GET", "key")).isEqualTo("1");
  }

  @Test
  void aGroupBecomesAClusterWhileItServes() throws Exception {
    List<CompletableFuture<?>> starts = new ArrayList<>();
    for (int node : List.of(1, 2, 3)) {
      starts.add(CompletableFuture.runAsync(() -> startMember(node), ConversionTest::inThread));
    }
    starts.forEach(CompletableFuture::join);
    await(() -> info(1).field("standby0").contains(",in_sync=1,"));
    await(() -> info(1).field("peer_version").equals("" + PeerVersions.KNOWN.newest()));
    await(() -> info(3).field("group_has_vote").equals("1"));
    assertThatThrownBy(() -> convert("--yes", "--timeout", "0")).hasMessageContaining("prepared");
    assertThatThrownBy(() -> start(3)).hasMessageContaining("Add cluster-enabled yes");
    startMember(3);
    assertThat(convert("--cancel")).isZero();
    assertThatThrownBy(() -> convertMember(3)).hasMessageContaining("no conversion is prepared");
    startMember(3);
    await(() -> info(3).field("group_has_vote").equals("1"));
    long epoch = Long.parseLong(info(1).field("epoch"));

    CompletableFuture<Integer> command = inBackground("--yes");
    int writes = 0;
    String firstPrimary = HOST + " " + port(1).address().port();
    for (int node : List.of(3, 2, 1)) {
      awaitPrinted("Restart n" + node);
      await(() -> ask(3, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "orders").equals(firstPrimary));
      assertThat(ask(1, "INCR", "writes")).isEqualTo(Integer.toString(++writes));
      convertMember(node);
    }
    assertThat(command.get()).isZero();

    assertThat(ask(1, "GET", "writes")).isEqualTo("3");
    assertThat(info(2).fields())
        .containsEntry("group_id", "orders")
        .containsEntry("epoch", Long.toString(epoch + 1))
        .containsEntry("last_change_planned", "1");
    String shardPort = HOST + " " + (port(2).address().port() + 1);
    await(() -> ask(3, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "orders").equals(shardPort));
    assertThatThrownBy(() -> start(2, member(2))).hasMessageContaining("lacks cluster-enabled");
    await(() -> ask(3, "INCRBY", "writes", "0").equals("3"));
  }

  private void startMember(int node) {
    try {
      start(node, member(node));
    } catch (IOException | ConfigException e) {
      throw new IllegalStateException(e);
    }
  }

  private String member(int self) {
    StringBuilder lines = new StringBuilder("group-id orders\nnode-id n" + self);
    for (int node : List.of(1, 2, 3)) {
      lines.append(
          "\ngroup-member n%d %s %s %s:%d"
              .formatted(node, node == 3 ? "voter" : "data", address(node), HOST, peer(node)));
    }
    return lines.toString();
  }

  private void convertMember(int node) throws IOException, ConfigException {
    start(node, CLUSTER, "node-id n" + node, peerPort(node), "shutdown-timeout 0");
  }

  /// Stops the node if it runs, and starts it with these lines.
  private void start(int node, String... lines) throws IOException, ConfigException {
    Server before = running.remove(node);
    if (before != null) {
      before.stop();
    }
    List<String> all =
        new ArrayList<>(
            List.of(
                "port " + port(node).address().port(),
                "dir " + data(node),
                "requirepass " + PASSWORD,
                "metrics-port 0",
                "io-threads 1",
                "log-ring-size 1mb",
                "wal-segment-size 1mb",
                "rocksdb-block-cache-size 1mb",
                "rocksdb-write-buffer-size 1mb"));
    all.addAll(List.of(lines));
    Path file = Files.write(folder.resolve(node + ".conf"), all);
    running.put(node, Server.start(ConfigLoader.load(file, List.of())));
    await(() -> info(node).isAnswer() || info(node).refusesUser());
  }

  private int convert(String... words) throws IOException {
    return command(words).call();
  }

  private CompletableFuture<Integer> inBackground(String... words) {
    ClusterCreate command = command(words);
    CompletableFuture<Integer> exit = new CompletableFuture<>();
    inThread(() -> {
      try {
        exit.complete(command.call());
      } catch (IOException | RuntimeException e) {
        printed.append(e.toString());
        exit.completeExceptionally(e);
      }
    });
    return exit;
  }

  private static void inThread(Runnable work) {
    Thread.ofPlatform().daemon().start(work);
  }

  private ClusterCreate command(String... words) {
    ClusterCreate command = new ClusterCreate(new ByteArrayInputStream(new byte[0]));
    List<String> all = new ArrayList<>(List.of("--from", address(1), "-a", PASSWORD));
    all.addAll(List.of(words));
    printed = new StringWriter();
    PrintWriter out = new PrintWriter(printed, true);
    new CommandLine(command).setOut(out).setErr(out).parseArgs(all.toArray(new String[0]));
    return command;
  }

  private void awaitPrinted(String text) throws IOException {
    assertThat(Polling.await(printed::toString, all -> all.contains(text), WAIT_MS)).contains(text);
  }

  private static void await(Polling.Question<Boolean> condition) throws IOException {
    assertThat(Polling.await(condition, isMet -> isMet, WAIT_MS)).isTrue();
  }

  private String ask(int node, String... words) throws IOException {
    return text(port(node).call(WAIT_MS, words));
  }

  private static String text(RespValue reply) {
    return switch (reply) {
      case RespValue.Array(List<RespValue> items) ->
          items.stream().map(ConversionTest::text).collect(Collectors.joining(" "));
      case RespValue.Bulk(Bytes bytes) -> bytes.toString();
      case RespValue.Int(long value) -> Long.toString(value);
      default -> reply.toString();
    };
  }

  private NodeInfo info(int node) {
    return NodeInfo.ask(port(node));
  }

  private ClientPort port(int node) {
    int port = ports.first() + (node - 1) * PORTS_PER_NODE;
    return new ClientPort(new ServerAddress(HOST, port), new Login(Bytes.utf8(PASSWORD)));
  }

  private String address(int node) {
    return port(node).address().toString();
  }

  private int peer(int node) {
    return port(node).address().port() + PORTS_PER_NODE - 1;
  }

  private String peerPort(int node) {
    return "cluster-port " + peer(node);
  }

  private String seeds(int node) {
    return "cluster-seeds " + HOST + ":" + peer(node);
  }

  private Path data(int node) {
    return folder.resolve("n" + node);
  }
}
