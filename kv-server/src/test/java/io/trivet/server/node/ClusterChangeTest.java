package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.raft.jraft.TestAuthority;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FirstMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapText;
import io.trivet.server.cluster.Maps;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Whole nodes change their cluster by CLUSTER JOIN, PLAN, APPLY and PROGRESS (ADR 0070).
@Timeout(60)
@Tag("servers")
final class ClusterChangeTest {
  private static final String HOST = "127.0.0.1";
  private static final String PASSWORD = "secret";

  private String host = HOST;
  @TempDir Path folder;
  @AutoClose private TestCluster<RunningServer> cluster;
  private List<MapNode> nodes;

  @BeforeEach
  void leasePorts() {
    cluster = TestCluster.inProcess(folder);
    nodes = cluster.mapNodes(4);
  }

  @Test
  void clusterWithOneCopyGetsASecondAndThenReplacesANode() throws Exception {
    create(1, _ -> List.of());
    await(1, "OK", "SET", "key", "value");
    await(2, "result:planned", "CLUSTER", "PLAN", "SET-COPIES", "2");
    assertThat(ask(2, "CLUSTER", "APPLY", "set-copies", "2", "AFTER", "0"))
        .contains("result:applied", "move0:kind=add-copy,shard=1");
    assertThat(ask(3, "ACL", "SETUSER", "app", "on", ">own")).isEqualTo("OK");
    await(3, "status:done", "CLUSTER", "PROGRESS");
    assertThat(ask(1, "CLUSTER", "APPLY", "SET-COPIES", "2", "AFTER", "0")).contains("running");
    assertThat(ask(1, "CLUSTER", "APPLY", "REMOVE-NODE", "n1")).contains("Add a node first");

    start(4, List.of("requirepass other"));
    try (RedisTalk stranger = cluster.node(4).talk()) {
      stranger.ask("AUTH", "other");
      assertThat(stranger.ask("CLUSTER", "JOIN", HOST, map())).contains("no password in common");
    }
    start(4, List.of());
    String stale = ask(4, "CLUSTER", "JOIN", HOST, map(), "DRYRUN");
    start(4, List.of());
    String offer = ask(4, "CLUSTER", "JOIN", HOST, map());
    assertThat(ask(2, "CLUSTER", "APPLY", "ADD-NODE", stale)).contains("not the empty node");
    assertThat(ask(2, "CLUSTER", "APPLY", "REPLACE-NODE", "n1", offer)).contains("result:applied");

    RunningServer removed = cluster.node(1);
    removed.awaitStop();
    assertThat(removed.server().isStoppedWell()).isTrue();
    await(4, "status:done", "CLUSTER", "PROGRESS");
    assertThat(MapText.decode(map()).keepers()).map(NodeId::text).containsExactly("n2", "n3", "n4");
    assertThat(ask(4, "GET", "key")).isEqualTo("value");
    assertThat(ask(4, "ACL", "USERS")).contains("app");
    assertThat(ask(3, "CLUSTER", "APPLY", "REPLACE-NODE", "n1", offer)).contains("unchanged");
  }

  @Test
  void nodeJoinsUnderTlsOnlyWithATrustedCertificateOfItsOwn() throws Exception {
    TestAuthority authority = TestAuthority.named("cluster");
    create(2, node -> tls(node, authority, authority.issue("n" + node, HOST)));
    await(1, "leader:", "CLUSTER", "PROGRESS");

    start(4, tls(4, authority, authority.issue("n9", HOST)));
    assertThat(ask(4, "CLUSTER", "JOIN", HOST, map())).contains("names need n4 and " + HOST);
    start(4, tls(4, authority, TestAuthority.named("foreign").issue("n4", HOST)));
    String untrusted = ask(4, "CLUSTER", "JOIN", HOST, map());
    assertThat(ask(2, "CLUSTER", "APPLY", "ADD-NODE", untrusted)).contains("cannot reach n4");
    assertThat(map()).doesNotContain("node n4");

    start(4, tls(4, authority, authority.issue("n4", HOST)));
    String offer = ask(4, "CLUSTER", "JOIN", HOST, map());
    assertThat(ask(2, "CLUSTER", "APPLY", "ADD-NODE", offer)).contains("result:applied");
    await(4, "leader:", "CLUSTER", "PROGRESS");
    assertThat(ask(4, "CLUSTER", "APPLY", "ADD-NODE", ask(4, "CLUSTER", "JOIN", HOST, map())))
        .contains("result:unchanged");
  }

  @Test
  void nodeWithoutSeedsJoinsAfterAllOthersHaveMovedWithNewCertificates() throws Exception {
    TestAuthority authority = TestAuthority.named("cluster");
    create(2, node -> tls(node, authority, authority.issue("n" + node, HOST)));
    await(1, "OK", "SET", "key", "value");
    for (int node = 1; node <= 3; node++) {
      await(node, "leader:", "CLUSTER", "PROGRESS");
    }
    cluster.started().forEach(cluster::stop);

    host = "127.0.0.2";
    for (int node = 1; node <= 4; node++) {
      List<String> lines = new ArrayList<>(tls(node, authority, authority.issue("n" + node, host)));
      lines.add("bind " + host);
      if (node < 4) {
        lines.add("cluster-seeds " + host + ":" + nodes.getFirst().peer().port());
      }
      start(node, lines);
    }
    await(2, "node n1 " + host, "CLUSTER", "MAP");
    await(2, "leader:", "CLUSTER", "PROGRESS");

    String offer = ask(4, "CLUSTER", "JOIN", host, map());
    assertThat(ask(2, "CLUSTER", "APPLY", "ADD-NODE", offer)).contains("result:applied");
    await(4, "value", "GET", "key");
  }

  /// The lines of a node's configuration.
  @FunctionalInterface
  private interface Lines {
    List<String> of(int node) throws IOException;
  }

  private void create(int copies, Lines lines) throws Exception {
    var settings = new TreeMap<>(Map.of(ClusterMap.PEER_VERSION, "3"));
    ClusterMap first = new FirstMap(Maps.CLUSTER, nodes.subList(0, 3), settings).empty(1, copies);
    for (int node = 1; node <= 3; node++) {
      cluster.mapFile(node).write(first);
      start(node, lines.of(node));
    }
  }

  private List<String> tls(int node, TestAuthority trusted, TestAuthority.Issued shown)
      throws IOException {
    Path own = Files.createDirectories(cluster.home(node));
    trusted.write(own.resolve("ca.crt"));
    shown.write(own, "node");
    return List.of(
        "tls-replication yes",
        "tls-cert-file " + own.resolve("node.crt"),
        "tls-key-file " + own.resolve("node.key"),
        "tls-ca-cert-file " + own.resolve("ca.crt"));
  }

  /// Starts a node, or restarts it with other lines.
  private void start(int number, List<String> more) throws IOException {
    cluster.start(number, "shutdown-timeout 0", "requirepass " + PASSWORD, String.join("\n", more));
  }

  private String map() {
    return ask(2, "CLUSTER", "MAP");
  }

  private void await(int node, String wanted, String... words) throws IOException {
    RunningServer.await(() -> ask(node, words).contains(wanted));
  }

  private String ask(int node, String... words) {
    try (RedisTalk client = new RedisTalk(new Socket(host, cluster.node(node).port()))) {
      client.ask("AUTH", PASSWORD);
      return String.valueOf(client.ask(words));
    } catch (IOException closed) {
      return "";
    }
  }
}
