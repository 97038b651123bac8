package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.jraft.TestAuthority;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FirstMap;
import io.trivet.raft.peer.PeerRefusal;
import io.trivet.raft.peer.PeerRefusedException;
import io.trivet.raft.peer.PeerSecrets;
import io.trivet.raft.peer.SeedHandshake;
import io.trivet.server.cluster.Maps;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Whole nodes turn `tls-cluster` on and off, one at a time (ADR 0147).
@Timeout(120)
@Tag("servers")
final class TlsRolloutTest {
  private static final String HOST = TestCluster.HOST;
  private static final List<Integer> NODES = List.of(1, 2, 3);
  private static final String ENFORCED = "trivet_peer_protection:tls";

  private final TestAuthority authority = TestAuthority.named("ca");

  @TempDir Path directory;
  @AutoClose private TestCluster<RunningServer> cluster;

  @BeforeEach
  void issueCertificates() throws Exception {
    cluster = TestCluster.inProcess(directory);
    authority.write(directory.resolve("ca.crt"));
    authority.issue("any-name").write(directory, "node");
  }

  @Test
  void clusterEndsUpRefusingPlainTextAndCanGoBack() throws Exception {
    create("");
    assertThat(ask(1, "CONFIG", "SET", "tls-cluster", "yes")).contains("one at a time");
    for (int node : NODES) {
      assertThat(answersPlainText(1)).isTrue();
      restart(node, tls());
    }
    awaitEnforcement();

    cluster.stop(3);
    assertThatThrownBy(() -> start(1, "tls-cluster yes")).hasMessageContaining("tls-cert-file");
    start(1, tls());
    await(1, ENFORCED, "INFO", "server");
    assertThat(answersPlainText(1)).isFalse();
    restart(3, tls());

    start(4, "");
    assertThat(offer()).contains("tls-cluster");
    join(tls());

    for (int node : cluster.started()) {
      await(node, "OK", "CONFIG", "SET", "tls-cluster", "no");
    }
    restart(1, "");
  }

  @Test
  void unusableCertificatesCauseNoOutageAndARenewalCompletesTheRollout() throws Exception {
    create(tls() + "tls-key-file missing");
    restart(1, tls());
    restart(2, tls());
    TestAuthority.named("foreign").issue("any-name").write(directory, "client");
    String rejected =
        tls()
            + "tls-client-cert-file %s/client.crt\ntls-client-key-file %s/client.key"
                .formatted(directory, directory);
    restart(3, rejected);
    join(rejected);
    long before = rejectionsAtFirstNode();
    RunningServer.await(() -> rejectionsAtFirstNode() >= before + 10); // five rounds of two nodes
    assertThat(answersPlainText(1)).isTrue();

    authority.issue("any-name").write(directory, "client");
    awaitEnforcement();
    awaitService();
  }

  @Test
  void nodeWithTlsJoinsAPlainCluster() throws Exception {
    create("");
    join(tls());
  }

  @Test
  void groupGoesOnToTlsReplicationOneMemberAtATime() throws Exception {
    authority.issue("n1", "n2", "n3", HOST).write(directory, "node");
    StringBuilder group = new StringBuilder("requirepass secret\nshutdown-timeout 0\n" + tls());
    for (int node : NODES) {
      group.append(
          "group-member n%d %s %s:%d %s:%d\n"
              .formatted(
                  node,
                  node < 3 ? "data" : "voter",
                  HOST,
                  cluster.port(node),
                  HOST,
                  cluster.peerPort(node)));
    }
    try (ExecutorService starts = Executors.newCachedThreadPool()) { // each waits for the others
      for (int node : NODES) {
        var _ = starts.submit(() -> cluster.startStandalone(node, group + "node-id n" + node));
      }
    }
    awaitEnforcement();
    for (int node : NODES) {
      cluster.startStandalone(node, group + "node-id n" + node, "tls-replication yes");
      RunningServer.await(() ->
          (ask(1, "INFO", "replication") + ask(2, "INFO", "replication"))
              .contains("master_link_status:up"));
    }
  }

  private String tls() {
    return "tls-cluster yes\ntls-cert-file %s/node.crt\ntls-key-file %s/node.key\ntls-ca-cert-file %s/ca.crt\n"
        .formatted(directory, directory, directory);
  }

  private void create(String lines) throws Exception {
    var settings = new TreeMap<>(Map.of(ClusterMap.PEER_VERSION, "4"));
    ClusterMap first = new FirstMap(Maps.CLUSTER, cluster.mapNodes(3), settings).empty(1, 2);
    for (int node : NODES) {
      cluster.mapFile(node).write(first);
      start(node, lines);
    }
    awaitService();
  }

  private void start(int node, String lines) throws IOException {
    cluster.start(node, "shutdown-timeout 0", "requirepass secret", lines);
  }

  private void restart(int node, String lines) throws IOException {
    start(node, lines);
    awaitService();
  }

  private void join(String lines) throws IOException {
    start(4, lines);
    assertThat(addNode(offer())).contains("result:applied");
    await(4, "value", "GET", "key");
  }

  /// Retries while the map has no leader, as `kv cluster` does. Waiting for a leader first is not
  /// enough: it can still step down shortly after two voters have restarted.
  private String addNode(String offer) throws IOException {
    AtomicReference<String> reply = new AtomicReference<>("");
    RunningServer.await(() -> {
      reply.set(ask(2, "CLUSTER", "APPLY", "ADD-NODE", offer));
      return !reply.get().startsWith("TRYAGAIN");
    });
    return reply.get();
  }

  private String offer() {
    return ask(4, "CLUSTER", "JOIN", HOST, ask(2, "CLUSTER", "MAP"));
  }

  private void awaitService() throws IOException {
    for (int node : NODES) {
      await(node, "cluster_hears:n1,n2,n3", "INFO", "cluster");
      await(node, "cluster_votes:map,1", "INFO", "cluster");
      await(node, "OK", "SET", "key", "value");
    }
  }

  private void awaitEnforcement() throws IOException {
    for (int node : NODES) {
      await(node, ENFORCED, "INFO", "server");
      assertThat(answersPlainText(node)).isFalse();
    }
  }

  private long rejectionsAtFirstNode() throws IOException {
    return cluster
        .node(1)
        .page("/metrics")
        .lines()
        .filter(line -> line.startsWith("trivet_group_tls_failures_total"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  private boolean answersPlainText(int node) throws IOException {
    try (Socket socket = new Socket(HOST, cluster.peerPort(node))) {
      var _ = SeedHandshake.run(socket, PeerSecrets.NONE, new SecureRandom());
      return true;
    } catch (PeerRefusedException e) {
      return e.refusal() == PeerRefusal.PASSWORD;
    }
  }

  private void await(int node, String wanted, String... request) throws IOException {
    RunningServer.await(() -> ask(node, request).contains(wanted));
  }

  private String ask(int node, String... request) {
    try (RedisTalk client = cluster.node(node).talk()) {
      client.ask("AUTH", "secret");
      return String.valueOf(client.ask(request));
    } catch (IOException closed) {
      return "";
    }
  }
}
