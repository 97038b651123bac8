package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.process.Folder;
import io.trivet.it.process.KvCommand;
import io.trivet.it.process.RedisProcess;
import io.trivet.raft.peer.PortLease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClusterClient;

/// Three nodes with three shards, run by `kv cluster`.
@TestMethodOrder(OrderAnnotation.class)
final class LocalClusterTest {
  @AutoClose private static final PortLease LEASE = PortLease.block();

  /// So that the ports above it, for nodes and metrics, are below those that the system gives away.
  private static final int PORT = LEASE.first();

  private static final List<Integer> PORTS = List.of(PORT, PORT + 100, PORT + 200);

  /// Of a client at a failover: three seconds of `group-promise-ms`, some for its library to
  /// notice, and the rest for a busy machine.
  private static final long MAX_GAP_MS = 15_000;

  @TempDir private static Path folder;

  /// Makes the cluster, or brings back what the test before has left dead.
  @BeforeEach
  void start() {
    cluster().start(PORT, 3_000);
  }

  @AfterAll
  static void stop() {
    cluster().stop();
  }

  @Tag("servers")
  @Test
  void nodeThatIsKilledAndLosesItsDiskTakesNothingWithItAndIsBroughtBack() throws IOException {
    cluster().awaitWhole();
    try (ClusterLoad load = new ClusterLoad(ClusterClient.jedis(PORTS), "kill")) {
      KvCluster.kill(PORTS.get(1));
      load.awaitMore(800);
      KvCommand status = cluster().kv("status");
      assertThat(status.exitCode()).isEqualTo(1);
      assertThat(status.output()).contains("16384 of 16384 slots served").contains(" down ");

      Folder.remove(folder.resolve("n2").resolve("data"));
      start();
      cluster().awaitWhole();
      load.awaitMore(800);
      assertThat(load.lost()).isEmpty();
    }
  }

  /// The failover of `mvn verify`. It runs last, so that no test waits for the node's restart.
  @Order(Integer.MAX_VALUE)
  @Test
  void writesGoOnAndNoneIsLostWhenANodeIsKilled() throws IOException {
    cluster().awaitWhole();
    try (ClusterLoad load = new ClusterLoad(ClusterClient.jedis(PORTS), "failover")) {
      KvCluster.kill(PORTS.get(nodeWithAPrimary()));
      load.awaitMore(400);

      assertThat(load.lost()).isEmpty();
    }
  }

  /// docs/develop/clients.md says what each of them does meanwhile.
  @Tag("servers")
  @Test
  void clientsOfAllLibrariesGoOnWhenANodeIsKilled() throws IOException {
    cluster().awaitWhole();
    int seed = PORTS.get(1);
    try (ClusterLoad jedis = new ClusterLoad(ClusterClient.jedis(List.of(seed)), "jedis");
        ClusterLoad lettuce =
            new ClusterLoad(ClusterClient.lettuce(ClientMode.CLUSTER, seed), "lettuce");
        ClusterLoad redisson =
            new ClusterLoad(ClusterClient.redisson(ClientMode.CLUSTER, seed), "redisson")) {
      KvCluster.kill(PORTS.getFirst());
      for (ClusterLoad load : List.of(jedis, lettuce, redisson)) {
        load.awaitMore(400);
        assertThat(load.longestGapMs()).as(load.toString()).isLessThan(MAX_GAP_MS);
      }
      for (ClusterLoad load : List.of(jedis, lettuce, redisson)) {
        assertThat(load.lost()).isEmpty();
      }
    }
  }

  @Tag("servers")
  @Test
  void everythingIsThereAfterAllNodesWereStopped() {
    try (ClusterLoad load = new ClusterLoad(ClusterClient.jedis(PORTS), "stop")) {
      load.stop();
      assertThat(cluster().kv("stop").output().lines())
          .hasSize(3)
          .allMatch(line -> line.contains("stopped"));
      assertThat(cluster().kv("status").output()).contains("no node of the cluster runs");
      start();
      assertThat(load.lost()).isEmpty();
    }
  }

  @Test
  void clientThatKnowsNothingOfShardsUsesAnyNode() {
    for (int port : PORTS) {
      try (Jedis jedis = new Jedis("127.0.0.1", port)) {
        for (String key : List.of("a", "b", "c", "d")) {
          assertThat(jedis.set(key, key + port)).isEqualTo("OK");
          assertThat(jedis.get(key)).isEqualTo(key + port);
        }
      }
    }
  }

  @Test
  void clientOfRedisClusterFindsItsWayFromAnyPort() {
    cluster().awaitWhole();
    for (int port : List.of(PORT, PORT + 1, PORT + 201)) {
      HostAndPort seed = new HostAndPort("127.0.0.1", port);
      Patience.until(
          () -> "all copies to be readable", () -> KvCluster.membersFoundFrom(port) == 6);
      try (RedisClusterClient client = RedisClusterClient.create(Set.of(seed))) {
        for (int key = 0; key < 100; key++) {
          assertThat(client.set("sent" + key, "" + port)).isEqualTo("OK");
          assertThat(client.get("sent" + key)).isEqualTo("" + port);
        }
        assertThat(client.getClusterNodes()).doesNotContainKey("127.0.0.1:" + PORT);
      }
    }
  }

  /// Clients of Redis Cluster and of Sentinel alike.
  @Tag("servers")
  @Test
  void clientsAreSentWhereANodeSaysThatItIsNow() {
    cluster().awaitWhole();
    int third = PORTS.get(2) + 3;
    try (Jedis moved = new Jedis("127.0.0.1", PORTS.get(2));
        Jedis other = new Jedis("127.0.0.1", PORT);
        Jedis primary = new Jedis("127.0.0.1", third);
        Jedis standby = new Jedis("127.0.0.1", PORT + 3)) {
      Patience.until(() -> primary.info("replication"), () -> isPrimary(primary));
      for (String named : List.of("localhost", "")) { // none: where the other nodes reach it
        String host = named.isEmpty() ? "127.0.0.1" : named;
        moved.configSet("cluster-announce-ip", named);
        String place = " " + host + ":" + third + "@";
        Patience.until(other::clusterNodes, () -> other.clusterNodes().contains(place));
        String master = "master_host:" + host + "\r\nmaster_port:" + third;
        Patience.until(
            () -> standby.info("replication"), () -> standby.info("replication").contains(master));
        Patience.until(
            () -> standby.sentinelMasters().toString(),
            () -> standby.sentinelMasters().getFirst().get("ip").equals(host));
        String member = "n3 data " + host + ":" + third + " "; // what kv group goes by
        Supplier<String> members = () -> standby.configGet("group-member").get("group-member");
        Patience.until(members, () -> members.get().contains(member));
      }
    }
  }

  @Tag("servers")
  @Test
  void redisCliFindsNothingWrong() throws IOException {
    cluster().awaitWhole();
    for (int port : List.of(PORT, PORT + 1)) {
      assertThat(RedisProcess.cli("--cluster", "check", "127.0.0.1:" + port))
          .contains(
              " keys in 3 masters.",
              "[OK] All nodes agree about slots configuration.",
              "[OK] All 16384 slots covered.")
          .doesNotContain("[ERR]", "[WARNING]", "WARNING:");
    }
  }

  @Tag("servers")
  @Test
  void drillTellsTheGapOfEachShardAndThatNothingIsLost() {
    KvCommand drill =
        KvCommand.run("drill", "--dir", folder.toString(), "--fault=kill", "--rounds=1");
    assertThat(drill.output())
        .containsPattern("round 1  kill n\\d  shard 1  first acknowledged write after ")
        .containsPattern("round 1  kill n\\d  shard 3  first acknowledged write after ")
        .contains("acknowledged writes lost   0");
    assertThat(drill.exitCode()).isZero();
  }

  /// The index of the node that has the first shard's primary.
  private static int nodeWithAPrimary() {
    for (int node = 0; node < PORTS.size(); node++) {
      try (Jedis member = new Jedis("127.0.0.1", PORTS.get(node) + 1)) {
        if (isPrimary(member)) {
          return node;
        }
      }
    }
    throw new AssertionError("the first shard has no primary");
  }

  private static boolean isPrimary(Jedis member) {
    return member.info("replication").contains("role:master");
  }

  private static KvCluster cluster() {
    return new KvCluster(folder);
  }
}
