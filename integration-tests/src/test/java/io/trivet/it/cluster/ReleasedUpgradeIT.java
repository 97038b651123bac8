package io.trivet.it.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.cli.cluster.Cluster;
import io.trivet.cli.cluster.FinalizeUpgrade;
import io.trivet.cli.doctor.Doctor;
import io.trivet.it.group.Patience;
import io.trivet.it.process.KvCall;
import io.trivet.it.process.KvCommand;
import io.trivet.it.process.NodeProcess;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.jraft.TestAuthority;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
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

/// A cluster with a password goes from a release to this build, one node at a time, and then grows,
/// while clients write. `-Dtrivet.released.COMMIT=FILE` names the launcher of that release. A
/// failure keeps the nodes' logs and data.
@Tag("upgrade")
final class ReleasedUpgradeIT {
  private static final String HOST = "127.0.0.1";
  private static final String PASSWORD = "upgrade-me";
  private static final List<Integer> NODES = List.of(1, 2, 3);
  private static final String WAIT = "--wait=240";
  private static final String LARGE_VALUE = "0123456789".repeat(150_000);
  private static final JedisClientConfig LOGIN =
      DefaultJedisClientConfig.builder().password(PASSWORD).autoNegotiateProtocol(false).build();

  /// A node upgraded from e3ef2d31 has only one port for each shard by default.
  private static final String SHARD_PORTS = "shard-ports 9";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @AutoClose private ProcessCluster cluster;
  private String released;

  @BeforeEach
  void configure() {
    cluster =
        new ProcessCluster(folder)
            .serverDefaults()
            .options(
                "--metrics-port=0",
                "--group-promise-ms=1500",
                "--requirepass-file=" + passwordFile());
  }

  @Test
  void nothingIsLostAndAfterwardsTheOldHandshakeIsRefusedAndTheClusterGrows() throws IOException {
    create("e3ef2d31");
    Files.copy(cluster.directory(3).resolve("map"), folder.resolve("old-map"));

    try (ClusterLoad load = new ClusterLoad(client(), "upgrade")) {
      for (int node : NODES) {
        assertThat(check(1).output()).contains("peer version in force: 2");
        assertThat(answersOldHandshake(1)).isTrue();
        assertThat(kv(new Doctor(), cluster.address(1)).output())
            .contains("n1 has an open peer port");
        upgrade(node, () -> load.awaitMore(100));
      }
      finalizeUpgrade();
      load.awaitMore(100);
      assertThat(load.lost()).isEmpty();

      for (int node : NODES) {
        Patience.until(cluster.process(node)::log, () -> !answersOldHandshake(node));
        expectForwarding(node);
      }
      assertThat(kv(new Doctor(), cluster.address(1)).output()).doesNotContain("open peer port");
      expectNoDowngrade();
      cluster.process(3).kill();
      start(3, true, SHARD_PORTS);

      grow();
      assertThat(load.lost()).isEmpty();
    }
    assertThat(cluster.logs()).doesNotContain(PASSWORD);
  }

  @Test
  void requestsAcrossShardsWorkThroughoutAnUpgradeFromPeerVersion3() throws IOException {
    create("b8b2bd16");
    try (ClusterLoad load = new ClusterLoad(client(), "upgrade")) {
      for (int node : NODES) {
        assertThat(check(1).output()).contains("peer version in force: 3");
        upgrade(node, () -> load.awaitMore(100));
        NODES.forEach(this::expectRequestsAcrossShards);
      }
      finalizeUpgrade();
      NODES.forEach(this::expectRequestsAcrossShards);
      grow();
      assertThat(load.lost()).isEmpty();
    }
  }

  @Test
  void anUpgradeIsRolledBackRepeatedAndFinalizedUnderWrites() throws IOException {
    create("b8b2bd16");
    try (ClusterLoad load = new ClusterLoad(client(), "rollback")) {
      Runnable writes = () -> load.awaitMore(100);
      NODES.forEach(node -> upgrade(node, writes));
      NODES.forEach(this::expectRequestsAcrossShards);
      try (Jedis jedis = connect(1)) {
        writeLargeValues(jedis);
        jedis.configSet("finalize-upgrade-after", "0");
        assertThatThrownBy(() -> jedis.aclSetUser("app", "-upgrade"))
            .hasMessageContaining("kv finalize-upgrade");
      }
      assertThat(colocate().output()).contains("kv finalize-upgrade");
      assertThat(check(1).output()).contains("in force: 3\n", "can be rolled back");

      restart(3, false, writes);
      assertThat(kv(new FinalizeUpgrade(), cluster.address(1)).output())
          .contains("n3 is not upgraded");
      cluster.kill(2); // the release must also replay this build's WAL
      start(2, false, SHARD_PORTS);
      succeed(check(1));
      restart(1, false, writes);
      until(1, ReleasedUpgradeIT::hasLargeValues);
      NODES.forEach(this::expectRequestsAcrossShards);

      NODES.forEach(node -> upgrade(node, writes));
      finalizeUpgrade();
      writes.run();
      succeed(colocate());
      writes.run();
      until(1, ReleasedUpgradeIT::hasLargeValues);
      assertThat(load.lost()).isEmpty();
    }
    cluster.kill(3);
    start(3, false, SHARD_PORTS);
    assertThat(cluster.process(3).endsWithin(60_000)).isTrue();
    assertThat(cluster.log(3)).contains("has gone on to peer version 4");
  }

  @Test
  void aSingleNodeIsRolledBack() throws IOException {
    useRelease("b8b2bd16");
    Files.writeString(passwordFile(), PASSWORD);
    start(1, false, "cluster-enabled no");
    until(1, jedis -> jedis.set("old", "1").equals("OK"));
    cluster.kill(1);
    start(1, true, "cluster-enabled no", "large-value-threshold 64kb");
    until(1, jedis -> jedis.exists("old"));
    try (Jedis jedis = connect(1)) {
      writeLargeValues(jedis);
    }
    assertThat(cluster.process(1).terminate()).isZero();

    start(1, false, "cluster-enabled no");
    until(1, ReleasedUpgradeIT::hasLargeValues);
  }

  /// After finalization, the copy would be staged in format 4.
  private static void writeLargeValues(Jedis jedis) {
    jedis.set("{a}large", LARGE_VALUE);
    assertThat(jedis.copy("{a}large", "{b}large", false)).isTrue();
  }

  private static boolean hasLargeValues(Jedis jedis) {
    return LARGE_VALUE.equals(jedis.get("{a}large")) && LARGE_VALUE.equals(jedis.get("{b}large"));
  }

  private KvCommand colocate() {
    return kv(new Cluster(), "colocate", cluster.address(1), "bull:*:");
  }

  private Jedis connect(int node) {
    Jedis jedis = new Jedis(new HostAndPort(HOST, cluster.port(node)), LOGIN);
    jedis.getConnection().setSoTimeout(30_000);
    return jedis;
  }

  @Test
  void tlsClusterWhichTheReleaseIgnoresTakesEffectAfterTheUpgrade() throws IOException {
    TestAuthority authority = TestAuthority.named("cluster");
    authority.write(folder.resolve("ca.crt"));
    authority.issue("any-name").write(folder, "node");
    cluster.options(
        "--tls-cluster=yes",
        "--tls-ca-cert-file=" + folder.resolve("ca.crt"),
        "--tls-cert-file=" + folder.resolve("node.crt"),
        "--tls-key-file=" + folder.resolve("node.key"));
    create("b8b2bd16");
    try (ClusterLoad load = new ClusterLoad(client(), "upgrade")) {
      NODES.forEach(node -> upgrade(node, () -> load.awaitMore(100)));
      finalizeUpgrade();
      NODES.forEach(
          node -> until(node, jedis -> jedis.info("server").contains("peer_protection:tls")));
      NODES.forEach(this::expectRequestsAcrossShards);
      load.awaitMore(100);
      assertThat(load.lost()).isEmpty();
    }
  }

  @Test
  void aRunningJobQueueLosesNoJobThroughAnUpgradeAndItsFirstRule() throws IOException {
    ClientProcess.install();
    create("b8b2bd16");
    List<String> program = new ArrayList<>(List.of("node", "running-queue.js", PASSWORD));
    NODES.forEach(node -> program.add(Integer.toString(cluster.port(node))));
    try (ClientProcess queue = new ClientProcess(program.toArray(String[]::new))) {
      awaitJobs(queue);
      NODES.forEach(node -> upgrade(node, () -> awaitJobs(queue)));
      finalizeUpgrade();
      succeed(colocate());
      until(
          2,
          jedis ->
              jedis.clusterKeySlot("bull:running:1") == jedis.clusterKeySlot("bull:running:wait"));
      awaitJobs(queue);

      Patience.until(
          () -> "jobs " + queue.call("unfinished"), () -> "[]".equals(queue.call("unfinished")));
    }
  }

  private static void awaitJobs(ClientProcess queue) {
    int wanted = Integer.parseInt(queue.call("processed")) + 20;
    Patience.until(
        () -> wanted + " jobs", () -> Integer.parseInt(queue.call("processed")) >= wanted);
  }

  @Test
  void writesThatThisBuildForwardsSurviveFailoversBetweenVersions() throws IOException {
    killPrimariesOfBothVersions(Set.of(1, 2));
  }

  @Test
  void writesThatTheReleaseForwardsSurviveFailoversBetweenVersions() throws IOException {
    killPrimariesOfBothVersions(Set.of(2));
  }

  /// Shard 2 fails over from this build on node 2 to the release on node 3, and back. The setup is
  /// that of [WritesInFlightTest].
  private void killPrimariesOfBothVersions(Set<Integer> upgraded) throws IOException {
    useRelease("b8b2bd16");
    cluster
        .serverDefaults()
        .options("--metrics-port=0", "--group-promise-ms=1500", "--io-threads=1")
        .password(PASSWORD)
        .command(node -> command(upgraded.contains(node)))
        .create();
    cluster.failOver(1);
    try (BusyClients clients = new BusyClients(cluster)) {
      clients.startWriters();
      clients.awaitProgress();
      expectPrimaryOfShard2(2);
      cluster.kill(2);
      clients.awaitProgress();

      cluster.start(2);
      expectPrimaryOfShard2(3);
      cluster.kill(3);
      clients.awaitProgress();
    }
  }

  private void expectPrimaryOfShard2(int node) {
    assertThat(cluster.status(1)).containsPattern("5461-10922 +\\d+ +n" + node);
  }

  private void useRelease(String release) {
    released = System.getProperty("trivet.released." + release, "");
    assertThat(released).as("-Dtrivet.released.%s, that release's launcher", release).isNotEmpty();
    assertThat(Path.of(released)).isExecutable();
  }

  private void create(String release) throws IOException {
    useRelease(release);
    Files.writeString(passwordFile(), PASSWORD);
    NODES.forEach(node -> start(node, false));
    NODES.forEach(node -> until(node, jedis -> jedis.ping().equals("PONG")));
    succeed(
        kv(
            new Cluster(),
            "create",
            "--yes",
            WAIT,
            cluster.address(1),
            cluster.address(2),
            cluster.address(3)));
  }

  private void finalizeUpgrade() {
    succeed(kv(new FinalizeUpgrade(), cluster.address(1)));
    assertThat(check(1).output()).contains("in force: " + PeerVersions.KNOWN.newest() + "\n");
  }

  private void expectRequestsAcrossShards(int node) {
    try (Jedis jedis = connect(node)) {
      jedis.sadd("{a}set", "x", "y");
      assertThat(jedis.rename("{a}set", "{b}set")).isEqualTo("OK");
      assertThat(jedis.sunionstore("{c}set", "{a}set", "{b}set")).isEqualTo(2);
      assertThat(jedis.eval("return redis.call('del', '{a}set', '{b}set', '{c}set')"))
          .isEqualTo(2L);
    }
  }

  /// Moves and splits shards whose files the release has written.
  private void grow() {
    start(4, true);
    until(4, jedis -> jedis.ping().equals("PONG"));
    succeed(check(1));
    try (ClusterLoad load = new ClusterLoad(client(), "growth")) {
      change("add-node", cluster.address(4), cluster.address(1));
      change("rebalance", cluster.address(1));
      change("reshard", cluster.address(4), "--shards=4");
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
    return kv(new Cluster(), "status", cluster.address(4));
  }

  private void upgrade(int node, Runnable whileStopped) {
    restart(node, true, whileStopped);
  }

  private void restart(int node, boolean isNewer, Runnable whileStopped) {
    int other = node % NODES.size() + 1;
    succeed(check(other, "--node=n" + node, "--hand-over"));
    assertThat(cluster.process(node).terminate()).isZero();
    whileStopped.run();
    start(node, isNewer, SHARD_PORTS);
    succeed(check(other));
    NODES.forEach(this::expectForwarding);
  }

  /// Not even after a restart, and not by an empty node of the old release at a member's address.
  private void expectNoDowngrade() throws IOException {
    cluster.kill(3);
    int earlier = cluster.log(3).length();
    start(
        3,
        false,
        "dir " + folder.resolve("empty"),
        "cluster-seeds " + HOST + ":" + cluster.peerPort(1));
    cluster.process(1).kill();
    start(1, true, SHARD_PORTS);
    expectForwarding(1);
    assertThat(answersOldHandshake(1)).isFalse();
    Patience.until(
        cluster.process(3)::log, () -> cluster.log(3).substring(earlier).contains("no map yet"));
    assertThat(folder.resolve("empty/map")).doesNotExist();

    cluster.process(3).kill();
    Files.createDirectories(folder.resolve("empty"));
    Files.copy(folder.resolve("old-map"), folder.resolve("empty/map"));
    start(3, false, "dir " + folder.resolve("empty"));
    Patience.until(
        cluster.process(3)::log,
        () -> cluster.log(3).substring(earlier).contains("connection closed"));
    until(1, jedis -> jedis.info("cluster").contains("cluster_hears:n1,n2\r\n"));
    Patience.until(
        cluster.process(1)::log, () -> cluster.process(1).log().contains("why=old_handshake"));
    assertThat(cluster.log(3).substring(earlier)).doesNotContain("joining the Raft group");
  }

  /// Whether a forwarding connection of peer version 2 is taken.
  private boolean answersOldHandshake(int node) {
    try (Socket socket = new Socket(HOST, cluster.peerPort(node))) {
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
        cluster.process(node)::log,
        () -> {
          try (Jedis jedis = new Jedis(new HostAndPort(HOST, cluster.port(node)), LOGIN)) {
            return holds.test(jedis);
          } catch (JedisException notYet) {
            return false;
          }
        });
  }

  private void start(int node, boolean isNewer, String... directives) {
    cluster.command(_ -> command(isNewer));
    cluster.launch(node, directives);
  }

  private List<String> command(boolean isNewer) {
    String jvm = "KV_JAVA_OPTS=-XX:TieredStopAtLevel=1 -Xmx" + ProcessCluster.HEAP_MB + "m";
    return isNewer
        ? NodeProcess.command(ProcessCluster.HEAP_MB)
        : List.of("env", jvm, released, "server");
  }

  private ClusterClient client() {
    Set<HostAndPort> nodes =
        NODES.stream()
            .map(node -> new HostAndPort(HOST, cluster.port(node)))
            .collect(Collectors.toSet());
    RedisClusterClient client =
        RedisClusterClient.builder().nodes(nodes).clientConfig(LOGIN).build();
    return new ClusterClient(client::set, client::get, client::close);
  }

  private KvCommand check(int asked, String... options) {
    List<String> words = new ArrayList<>(List.of("upgrade-check", cluster.address(asked), WAIT));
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
}
