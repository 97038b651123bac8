package io.trivet.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.Polling;
import io.trivet.cli.resp.RespValue;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.server.node.TestCluster;
import io.trivet.server.web.JoinClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// Nodes with `cluster-nodes` create one cluster, and never a second one.
final class AutoJoinTest {
  private static final int KEYS = 30;

  private final TestCluster<?> cluster;
  private int size = 3;

  AutoJoinTest(@TempDir Path root) {
    cluster = TestCluster.inProcess(root);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void createsTheClusterOnlyWhenEveryNodeAnswersAndAgrees() throws IOException {
    start(1, 2);
    assertNoCreation("does not answer");
    cluster.start(3, directive(), "requirepass other");
    assertNoCreation("requires a password");
    cluster.start(3);
    assertNoCreation("n3 may still be checking");
    Path leftover = Files.createDirectories(cluster.directory(3).resolve("shard-1"));
    start(3);
    assertNoCreation("knows of an earlier cluster");

    Files.delete(leftover);
    start(3);

    awaitWhole();
    assertThat(map(1).shards()).hasSize(3);
  }

  @Test
  void refusesAnUnusableList() {
    for (String list : List.of("127.0.0.1:1 127.0.0.1:2", "127.0.0.1:1 ".repeat(3), "1 2 3")) {
      assertThatThrownBy(() -> cluster.start(1, "cluster-nodes " + list))
          .hasMessageContaining("three different addresses");
    }
    assertThatThrownBy(() -> cluster.startStandalone(1, directive()))
        .hasMessageContaining("cluster-enabled yes is missing");
  }

  @Tag("servers")
  @ParameterizedTest
  @CsvSource({"1", "3"})
  void finishesACreationWhoseMapIsLeftOnOneNode(int holder) throws IOException {
    Founding founding = plan();
    founding.founders().get(holder - 1).adopt(founding.map());

    start(1, 2, 3);

    awaitWhole();
    assertThat(map(2).clusterId()).isEqualTo(founding.map().clusterId());
  }

  @Tag("servers")
  @Test
  void joinsNeitherOfTwoClusters() throws IOException {
    Founding one = plan();
    Founding other = Founding.of(List.of(port(1), port(2), port(3)), null, null);
    one.founders().get(1).adopt(one.map());
    other.founders().get(2).adopt(other.map());

    start(1);

    assertThatThrownBy(() -> new AutoJoinClient().find(nodes()))
        .hasMessageContaining("different clusters");
    assertNoCreation("in a cluster already");
  }

  /// The empty nodes start first, as if they were cut off from those with data.
  @Tag("servers")
  @ParameterizedTest
  @CsvSource({"3,1", "3,2", "3,3", "3,12", "3,13", "3,23", "5,123", "5,1234"})
  void lostVolumesNeverGiveASecondClusterOrMissingKeys(int count, String digits)
      throws IOException {
    size = count;
    int[] lost = digits.chars().map(Character::getNumericValue).toArray();
    String id = createWithKeys();
    all().parallel().forEach(cluster::stop);
    for (int node : lost) {
      Files.move(cluster.directory(node), cluster.home(node).resolve("lost"));
    }

    start(lost);
    assertThat(Polling.await(() -> Founder.map(port(lost[0])), Objects::nonNull, 1_500)).isNull();
    start(all().filter(node -> !digits.contains("" + node)).toArray());

    for (int node : lost) {
      await(() -> Founder.map(port(node)) != null);
      assertThat(map(node).clusterId()).isEqualTo(id);
    }
    if (lost.length == 1) {
      awaitWhole();
      assertKeys();
    } else {
      assertThat(Polling.await(this::isAKeyMissing, is -> is, 4_000)).isFalse();
    }
  }

  @Tag("servers")
  @Test
  void nodeGetsCopiesWhenItJoinsAndWhenItReturnsAfterItsRemoval() throws IOException {
    createWithKeys();
    start(4);
    var unlisted = new JoinClient.Nodes(new NodeId("n4"), nodes().addresses(), null, "", Map.of());
    assertThatThrownBy(() -> new AutoJoinClient().join(unlisted)).hasMessageContaining("as n4");
    size = 4;
    start(4);
    awaitCopyOnFourthNode();

    cluster.stop(4);
    await(() -> kv("remove-node", port(1).address().toString(), "n4", "--yes") == 0);
    start(4);
    Path marker = cluster.directory(4).resolve("removed-node");
    await(() -> Files.exists(marker));
    Files.move(cluster.directory(4).resolve("map"), marker.resolve("map")); // a crash in the move
    start(4);

    assertThat(Polling.await(() -> Founder.map(port(4)), Objects::nonNull, 3_000)).isNull();
    awaitCopyOnFourthNode();
    assertThat(cluster.directory(4).resolve("set-aside-node-1/map.copy")).exists();
    assertKeys();
  }

  @Tag("servers")
  @Test
  void nodeThatRefusesPromotionJoinsWithoutBecomingAnOnlyStandby() throws IOException {
    createWithKeys();
    size = 4;
    cluster.start(4, directive(), "shutdown-timeout 0", "replica-priority 0");
    NodeId fourth = new NodeId("n4");
    await(() -> map(1).node(fourth) != null);
    assertThat(Polling.await(() -> map(1).shardsOf(fourth), its -> !its.isEmpty(), 5_000))
        .isEmpty();
    awaitWhole();
    assertKeys();

    assertThat(port(2).call(10_000, "CONFIG", "SET", "replica-priority", "0").text())
        .isEqualTo("OK");
    assertThat(Lookout.through(port(1)).look().picture()).contains("no automatic failover");
    await(() ->
        kv("rebalance", port(1).address().toString(), "--yes") == 0
            && !Lookout.through(port(1)).look().picture().contains("no automatic failover"));
    assertKeys();
  }

  @Tag("servers")
  @Test
  void nodeThatRefusesPromotionOnlyVotesInANewCluster() throws IOException {
    cluster.start(1, "cluster-replica-no-failover yes");
    cluster.start(2);
    cluster.start(3);
    ClusterMap planned = Founding.of(all().mapToObj(this::port).toList(), null, null).map();
    assertThat(planned.shards()).map(MapShard::voters).containsOnly(List.of(new NodeId("n1")));
  }

  @Tag("servers")
  @Test
  void shardThatLostAllItsVolumesIsRecoveredWithItsWritePolicy() throws IOException {
    size = 4;
    Founding.of(plan().founders().stream().map(Founder::port).toList(), 1, null).adopt();
    awaitWhole();
    port(1).call(10_000, "CONFIG", "SET", "appendfsync", "always", "min-in-sync", "2");
    await(() -> map(4).settings().containsKey("policy-1"));
    IntStream.of(1, 2, 3).parallel().forEach(cluster::stop);
    for (int node = 1; node <= 3; node++) {
      Files.move(cluster.directory(node), cluster.home(node).resolve("lost"));
    }
    start(1, 2, 3);

    String address = port(4).address().toString();
    await(() -> kv("recover", address, "--yes") == 0 || kv("status", address) == 0);
    awaitWhole();
    assertThat(port(1).call(10_000, "INFO", "replication").text()).contains("min_in_sync:2");
    assertThat(port(1).call(10_000, "CONFIG", "GET", "appendfsync").toString()).contains("always");
  }

  private void awaitCopyOnFourthNode() throws IOException {
    await(() -> map(1).shards().stream().anyMatch(shard -> shard.isCopy(new NodeId("n4"))));
    awaitWhole();
  }

  private Founding plan() throws IOException {
    for (int node = 1; node <= size; node++) {
      cluster.start(node);
    }
    return Founding.of(all().mapToObj(this::port).toList(), null, null);
  }

  private String createWithKeys() throws IOException {
    start(all().toArray());
    awaitWhole();
    for (int key = 0; key < KEYS; key++) {
      assertThat(port(1).call(10_000, "SET", "k" + key, "v").text()).isEqualTo("OK");
    }
    return map(1).clusterId();
  }

  private void assertKeys() throws IOException {
    for (int key = 0; key < KEYS; key++) {
      assertThat(port(size).call(10_000, "GET", "k" + key).text()).isEqualTo("v");
    }
  }

  private boolean isAKeyMissing() {
    return IntStream.range(0, KEYS)
        .anyMatch(key -> {
          try {
            return port(1).call(50, "GET", "k" + key) instanceof RespValue.Null;
          } catch (IOException unserved) {
            return false;
          }
        });
  }

  private void assertNoCreation(String reason) throws IOException {
    assertThatThrownBy(() -> new AutoJoinClient().create(nodes())).hasMessageContaining(reason);
    assertThat(Founder.map(port(1))).isNull();
  }

  private void awaitWhole() throws IOException {
    await(() -> kv("status", port(1).address().toString()) == 0 && map(1).isSettled());
  }

  private static void await(Polling.Question<Boolean> condition) throws IOException {
    assertThat(Polling.await(condition, is -> is, 60_000)).isTrue();
  }

  private static int kv(String... arguments) {
    PrintWriter unread = new PrintWriter(new StringWriter());
    return new CommandLine(new Cluster()).setOut(unread).setErr(unread).execute(arguments);
  }

  private void start(int... nodes) throws IOException {
    for (int node : nodes) {
      cluster.start(node, directive(), "shutdown-timeout 0");
    }
  }

  private String directive() {
    return nodes().addresses().stream()
        .map(NodeAddress::toString)
        .collect(Collectors.joining(" ", "cluster-nodes ", ""));
  }

  private JoinClient.Nodes nodes() {
    List<NodeAddress> addresses =
        all().mapToObj(node -> new NodeAddress(TestCluster.HOST, cluster.port(node))).toList();
    return new JoinClient.Nodes(new NodeId("n1"), addresses, null, "", Map.of());
  }

  private IntStream all() {
    return IntStream.rangeClosed(1, size);
  }

  private ClusterMap map(int node) throws IOException {
    return Objects.requireNonNull(Founder.map(port(node)));
  }

  private ClientPort port(int node) {
    return new ClientPort(new ServerAddress(TestCluster.HOST, cluster.port(node)), Login.NONE);
  }
}
