package io.trivet.it.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.cluster.Cluster;
import io.trivet.cli.doctor.Doctor;
import io.trivet.it.group.Patience;
import io.trivet.it.process.KvCall;
import io.trivet.it.process.KvCommand;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.ServerProcess;
import io.trivet.raft.peer.FreePort;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisException;

/// A cluster with a password goes from the released version e3ef2d31 to this build, one node at a
/// time, and then grows, while clients write. `-Dtrivet.released=FILE` names the launcher of that
/// release. A failure keeps the nodes' logs and data.
@Tag("upgrade")
final class ReleasedUpgradeIT {
  private static final String RELEASED = System.getProperty("trivet.released", "");
  private static final String HOST = "127.0.0.1";
  private static final String PASSWORD = "upgrade-me";
  private static final int PORT = FreePort.any() - 10_000;
  private static final int PEER_PORT_DISTANCE = 10_000;
  private static final List<Integer> NODES = List.of(1, 2, 3);
  private static final String WAIT = "--wait=240";
  private static final int HEAP_MB = 256;
  private static final JedisClientConfig LOGIN =
      DefaultJedisClientConfig.builder().password(PASSWORD).autoNegotiateProtocol(false).build();

  /// The ports between two nodes. An upgraded node has only one for each shard by default.
  private static final String SHARD_PORTS = "--shard-ports=9";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final Map<Integer, ServerProcess> running = new TreeMap<>();

  @AfterEach
  void stop() {
    running.values().forEach(ServerProcess::close);
  }

  @Test
  void nothingIsLostAndAfterwardsTheOldHandshakeIsRefusedAndTheClusterGrows() throws IOException {
    assertThat(RELEASED).as("-Dtrivet.released, the launcher of e3ef2d31").isNotEmpty();
    assertThat(Path.of(RELEASED)).isExecutable();
    Files.writeString(passwordFile(), PASSWORD);
    NODES.forEach(node -> start(node, false, "n" + node));
    NODES.forEach(node -> until(node, jedis -> jedis.ping().equals("PONG")));
    succeed(kv(new Cluster(), "create", "--yes", WAIT, address(1), address(2), address(3)));
    Files.copy(folder.resolve("n3/map"), folder.resolve("old-map"));

    try (ClusterLoad load = new ClusterLoad(client(), "upgrade")) {
      for (int node : NODES) {
        assertThat(check(1).output()).contains("peer version in force: 2");
        assertThat(answersOldHandshake(1)).isTrue();
        assertThat(kv(new Doctor(), address(1)).output()).contains("n1 has an open peer port");
        upgrade(node, load);
      }
      Patience.until(() -> check(1).output(), () -> check(1).output().contains("in force: 3"));
      load.awaitMore(100);
      assertThat(load.lost()).isEmpty();

      for (int node : NODES) {
        Patience.until(running.get(node)::log, () -> !answersOldHandshake(node));
        expectForwarding(node);
      }
      assertThat(kv(new Doctor(), address(1)).output()).doesNotContain("open peer port");
      expectNoDowngrade();
      running.get(3).kill();
      start(3, true, "n3", SHARD_PORTS);

      grow();
      assertThat(load.lost()).isEmpty();
    }
    assertThat(running.values()).noneMatch(node -> node.log().contains(PASSWORD));
  }

  /// Moves and splits shards whose files the release has written.
  private void grow() {
    start(4, true, "n4");
    until(4, jedis -> jedis.ping().equals("PONG"));
    succeed(check(1));
    try (ClusterLoad load = new ClusterLoad(client(), "growth")) {
      change("add-node", address(4), address(1));
      change("rebalance", address(1));
      change("reshard", address(4), "--shards=4");
      load.awaitMore(100);
      assertThat(load.lost()).isEmpty();
    }
    Patience.until(() -> status().output(), () -> status().exitCode() == 0);
    assertThat(status().output()).contains("4 of 4 standbys in sync", "n4 " + HOST);
    expectForwarding(4);
  }

  private void change(String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--yes", "--timeout=120"));
    succeed(kv(new Cluster(), all.toArray(String[]::new)));
  }

  private KvCommand status() {
    return kv(new Cluster(), "status", address(4));
  }

  private void upgrade(int node, ClusterLoad load) {
    int other = node % NODES.size() + 1;
    succeed(check(other, "--node=n" + node, "--hand-over"));
    assertThat(running.get(node).terminate()).isZero();
    load.awaitMore(100);
    start(node, true, "n" + node, SHARD_PORTS);
    succeed(check(other));
    NODES.forEach(this::expectForwarding);
  }

  /// Not even after a restart, and not by an empty node of the old release at a member's address.
  private void expectNoDowngrade() throws IOException {
    running.get(3).kill();
    start(3, false, "empty", "--cluster-seeds=" + HOST + ":" + peerPort(1));
    running.get(1).kill();
    start(1, true, "n1", SHARD_PORTS);
    expectForwarding(1);
    assertThat(answersOldHandshake(1)).isFalse();
    Patience.until(running.get(3)::log, () -> running.get(3).log().contains("no map yet"));
    assertThat(folder.resolve("empty/map")).doesNotExist();

    running.get(3).kill();
    Files.createDirectories(folder.resolve("empty"));
    Files.copy(folder.resolve("old-map"), folder.resolve("empty/map"));
    start(3, false, "empty");
    Patience.until(running.get(3)::log, () -> running.get(3).log().contains("connection closed"));
    until(1, jedis -> jedis.info("cluster").contains("cluster_hears:n1,n2\r\n"));
    Patience.until(running.get(1)::log, () -> running.get(1).log().contains("why=old_handshake"));
    assertThat(running.get(3).log()).doesNotContain("joining the Raft group");
  }

  /// Whether a forwarding connection of peer version 2 is taken.
  private static boolean answersOldHandshake(int node) {
    try (Socket socket = new Socket(HOST, peerPort(node))) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(("TRVF\2\2" + "0".repeat(40)).getBytes(US_ASCII));
      return socket.getInputStream().read() >= 0;
    } catch (IOException reset) {
      return false;
    }
  }

  /// The keys are of all three shards.
  private void expectForwarding(int node) {
    until(
        node,
        jedis ->
            jedis.mset("a", "1", "b", "2", "c", "" + node).equals("OK")
                && jedis.mget("a", "b", "c").equals(List.of("1", "2", "" + node)));
  }

  private void until(int node, Predicate<Jedis> holds) {
    Patience.until(
        running.get(node)::log,
        () -> {
          try (Jedis jedis = new Jedis(new HostAndPort(HOST, port(node)), LOGIN)) {
            return holds.test(jedis);
          } catch (JedisException notYet) {
            return false;
          }
        });
  }

  private void start(int node, boolean isNewer, String dir, String... more) {
    List<String> command =
        isNewer
            ? NodeProcess.command(HEAP_MB)
            : new ArrayList<>(
                List.of(
                    "env",
                    "KV_JAVA_OPTS=-XX:TieredStopAtLevel=1 -Xmx" + HEAP_MB + "m",
                    RELEASED,
                    "server"));
    command.addAll(List.of("--cluster-enabled=yes", "--node-id=n" + node, "--port=" + port(node)));
    command.addAll(List.of("--dir=" + folder.resolve(dir), "--metrics-port=0"));
    command.addAll(List.of("--requirepass-file=" + passwordFile(), "--group-promise-ms=1500"));
    command.addAll(List.of(more));
    running.put(
        node, new ServerProcess("n" + node, command, port(node), folder.resolve(dir + ".log")));
    running.get(node).launch();
  }

  private static ClusterClient client() {
    Set<HostAndPort> nodes =
        NODES.stream().map(node -> new HostAndPort(HOST, port(node))).collect(Collectors.toSet());
    RedisClusterClient client =
        RedisClusterClient.builder().nodes(nodes).clientConfig(LOGIN).build();
    return new ClusterClient(client::set, client::get, client::close);
  }

  private KvCommand check(int asked, String... options) {
    List<String> words = new ArrayList<>(List.of("upgrade-check", address(asked), WAIT));
    words.addAll(List.of(options));
    return kv(new Cluster(), words.toArray(String[]::new));
  }

  private KvCommand kv(Object subcommand, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.add("--password-file=" + passwordFile());
    return KvCall.run(subcommand, all.toArray(String[]::new));
  }

  private static void succeed(KvCommand command) {
    assertThat(command.exitCode()).as(command.output()).isZero();
  }

  private Path passwordFile() {
    return folder.resolve("password");
  }

  private static int port(int node) {
    return PORT + 10 * node;
  }

  private static int peerPort(int node) {
    return port(node) + PEER_PORT_DISTANCE;
  }

  private static String address(int node) {
    return HOST + ":" + port(node);
  }
}
