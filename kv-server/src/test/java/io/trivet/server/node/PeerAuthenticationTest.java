package io.trivet.server.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.jraft.KnownPeersFile;
import io.trivet.raft.jraft.TestAuthority;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.server.cluster.Maps;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Whole nodes whose passwords change while they must go on finding each other (ADR-0043).
@Timeout(60)
@Tag("servers")
final class PeerAuthenticationTest {
  private static final String HOST = "127.0.0.1";
  private static final List<Integer> NODES = List.of(1, 2, 3);

  private int lostDisks;
  @TempDir Path folder;
  @AutoClose private TestCluster<RunningServer> cluster;
  private List<MapNode> nodes;
  private ClusterMap map;

  @BeforeEach
  void leasePorts() {
    cluster = TestCluster.inProcess(folder);
    nodes = cluster.mapNodes(3);
    map = Maps.of(Maps.CLUSTER, 1, nodes, 1).nextWith(ClusterMap.PEER_VERSION, "3");
  }

  @Test
  void aClusterOutlivesARotationThatOneNodeMissesAndTheLossOfADisk() throws Exception {
    for (int node : NODES) {
      cluster.mapFile(node).write(map);
      cluster.start(node, "requirepass first");
    }
    awaitWrite(3, "first");
    expectNoAnswerToTheOldHandshake(1);
    assertThat(ask(1, "first", "INFO", "server"))
        .contains("trivet_peer_protection:password", "trivet_peer_secret:1");

    cluster.stop(3);
    assertThat(ask(1, "first", "CONFIG", "SET", "requirepass", "second")).isEqualTo("OK");
    assertThat(ask(2, "first", "CONFIG", "SET", "requirepass", "second")).isEqualTo("OK");
    cluster.start(3, "requirepass first");
    awaitWrite(3, "first");

    loseDisk(3);
    cluster.start(3, "requirepass first", "cluster-seeds " + nodes.getFirst().peer());
    RunningServer.await(() -> hasCounted(1, "second", "password"));
    assertThat(cluster.directory(3).resolve("map")).doesNotExist();
    assertThat(ask(3, "first", "CONFIG", "SET", "requirepass", "second")).isEqualTo("OK");
    awaitWrite(3, "second");

    Path keys = cluster.directory(1).resolve(Peering.KNOWN_PEERS);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(keys)))
        .isEqualTo("rw-------");
    String privateKey =
        Peering.knownPeersFile(keys.getParent()).read().lines().toList().get(1).split(" ")[1];
    assertThat(ask(1, "second", "INFO", "everything") + ask(1, "second", "CONFIG", "GET", "*"))
        .doesNotContain(privateKey);
  }

  @Test
  void theHashesInABackupAdmitNoNodeButEachPasswordOfARotationDoes() throws Exception {
    for (int node : NODES) {
      cluster.mapFile(node).write(map.nextWith(ClusterMap.PEER_VERSION, "4"));
      cluster.start(node, "requirepass first");
    }
    RunningServer.await(() -> ask(1, "first", "ACL", "SETUSER", "default", ">second").equals("OK"));
    awaitWrite(3, "first");
    String hashed = ask(1, "first", "ACL", "LIST").replaceAll("^.|.$", "");
    String seed = "cluster-seeds " + nodes.getFirst().peer();
    loseDisk(3);
    cluster.start(3, hashed, seed);
    RunningServer.await(() -> hasCounted(1, "first", "password"));
    assertThat(cluster.directory(3).resolve("map")).doesNotExist();
    cluster.start(3, "requirepass first", seed);
    awaitWrite(3, "first");

    awaitWrite(1, "second");
    awaitWrite(2, "second");
    loseDisk(3);
    cluster.start(3, "requirepass second", seed);
    awaitWrite(3, "second");
  }

  @Test
  void aPasswordThatOnlyTheMapHasClosesThePeerPortToANewNode() throws Exception {
    for (int node : NODES) {
      cluster.mapFile(node).write(map);
      cluster.start(node);
    }
    awaitWrite(3, "");
    RunningServer.await(() -> ask(1, "", "ACL", "SETUSER", "default", ">kept").equals("OK"));
    loseDisk(3);
    cluster.start(3, "cluster-seeds " + nodes.getFirst().peer());
    RunningServer.await(() -> hasCounted(1, "kept", "password"));
    assertThat(ask(3, "", "CLUSTER", "ADOPT", ask(1, "kept", "CLUSTER", "MAP"))).isEqualTo("OK");
    awaitWrite(3, "kept");
  }

  @ParameterizedTest
  @ValueSource(strings = {"no", "yes"})
  void withAPeerSecretNeitherPasswordNorCertificateAdmitsANewNode(String tls) throws Exception {
    String common =
        "requirepass first\ntls-replication " + tls + "\n" + certificates("n1", "n2", "n3", HOST);
    String secret =
        "peer-secret-file " + Files.writeString(folder.resolve("secret"), "s".repeat(32));
    String seed = "cluster-seeds " + nodes.getFirst().peer();
    for (int node : NODES) {
      cluster.mapFile(node).write(map);
      cluster.start(node, common, secret);
    }
    awaitWrite(3, "first");
    cluster.start(3, common); // a known node, as during the rollout
    awaitWrite(3, "first");

    loseDisk(3);
    cluster.start(3, common, seed);
    RunningServer.await(() -> hasCounted(1, "first", "password"));
    assertThat(cluster.directory(3).resolve("map")).doesNotExist();

    cluster.start(3, common, seed, secret);
    awaitWrite(3, "first");
  }

  @Test
  void underTlsClusterAStandbyRequestsAFailoverOnTheTlsPort() throws Exception {
    String files = certificates("unrelated");
    for (int node : NODES) {
      cluster.mapFile(node).write(map);
      Files.createFile(cluster.directory(node).resolve("peers-tls"));
      String port = "tls-port " + (cluster.port(node) + TestCluster.TLS_OFFSET);
      cluster.start(node, "requirepass first", "tls-cluster yes", port, files);
    }
    awaitWrite(2, "first");
    RunningServer.await(() -> askShard(2, "ROLE").startsWith("[slave"));
    RunningServer.await(() -> askShard(2, "CLUSTER", "FAILOVER").equals("OK"));
    RunningServer.await(() -> askShard(2, "ROLE").startsWith("[master"));
  }

  private String askShard(int node, String... words) {
    try (RedisTalk client = new RedisTalk(new Socket(HOST, cluster.port(node) + 1))) {
      client.ask("AUTH", "first");
      return client.ask(words);
    } catch (IOException closed) {
      return "";
    }
  }

  private String certificates(String... names) throws IOException {
    TestAuthority authority = TestAuthority.named("ca");
    authority.write(folder.resolve("ca.crt"));
    authority.issue(names).write(folder, "node");
    return "tls-cert-file %1$s/node.crt\ntls-key-file %1$s/node.key\ntls-ca-cert-file %1$s/ca.crt"
        .formatted(folder);
  }

  /// No user is an administrator here, so peers prove all passwords together.
  @Test
  void aGroupWithOnlyAclUsersTakesInAnEmptyStandby() throws Exception {
    String lines = "user default on >first ~* +@all -acl\n" + group();
    startGroup(lines);
    awaitWrite(1, "first");
    RunningServer.await(() -> ask(2, "first", "INFO").contains("peer_version:4"));
    loseDisk(2);
    start(2, lines);
    RunningServer.await(() -> ask(2, "first", "INFO").contains("master_link_status:up"));
  }

  @Test
  void aGroupWithAPasswordIsUpgradedOneMemberAtATimeAndThenRefusesOlderOnes() throws Exception {
    String lines = "requirepass first\n" + group();
    startGroup(lines + "max-peer-version 2");
    awaitWrite(1, "first");
    for (int node : List.of(3, 2, 1)) {
      cluster.stop(node);
      start(node, lines);
      RunningServer.await(() ->
          ask(1, "first", "INFO").contains("master_link_status:up")
              || ask(2, "first", "INFO").contains("master_link_status:up"));
    }
    for (int node : NODES) {
      KnownPeersFile file = Peering.knownPeersFile(cluster.directory(node));
      RunningServer.await(() -> String.valueOf(file.read()).contains("stage UPGRADED"));
    }
    try (Socket socket = new Socket(HOST, nodes.getFirst().peer().port())) {
      socket.getOutputStream().write("TVRL".getBytes(US_ASCII)); // as a standby begins
      RunningServer.await(() -> hasCounted(1, "first", "old_handshake"));
    }
  }

  /// The others stay down, so the member never sees a committed peer version.
  @Test
  void aMemberThatHasLostItsKeysStillRefusesTheOldHandshake() throws Exception {
    String lines = "requirepass first\n" + group();
    startGroup(lines);
    awaitWrite(1, "first");
    NODES.forEach(node -> cluster.stop(node));
    Files.delete(cluster.directory(3).resolve(Peering.KNOWN_PEERS));
    start(3, lines);
    try (Socket socket = new Socket(HOST, nodes.getLast().peer().port())) {
      socket.getOutputStream().write("TVRL".getBytes(US_ASCII));
      RunningServer.await(() -> hasCounted(3, "first", "old_handshake"));
    }
  }

  private boolean hasCounted(int node, String password, String why) {
    return ask(node, password, "METRICS")
        .matches("(?s).*handshake_failures_total\\{[^}]*\"" + why + "\"[^}]*} [1-9].*");
  }

  private String group() {
    StringBuilder lines = new StringBuilder();
    for (MapNode node : nodes) {
      String kind = node.equals(nodes.getLast()) ? "voter" : "data";
      lines.append(
          "group-member %s %s %s %s\n".formatted(node.id(), kind, node.client(), node.peer()));
    }
    return lines.toString();
  }

  /// Side by side, because each start waits for the others.
  private void startGroup(String lines) {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (int node : NODES) {
        var _ =
            threads.submit(() -> {
              start(node, lines);
              return null;
            });
      }
    }
  }

  private void expectNoAnswerToTheOldHandshake(int node) throws IOException {
    try (Socket socket = new Socket(HOST, nodes.get(node - 1).peer().port())) {
      socket.getOutputStream().write(("TRVF\2\2" + "0".repeat(40)).getBytes(US_ASCII));
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    } catch (SocketException reset) {
      assertThat(reset).hasMessageContaining("reset");
    }
  }

  private void awaitWrite(int node, String password) throws IOException {
    RunningServer.await(() -> ask(node, password, "SET", "key", "value").equals("OK"));
  }

  private String ask(int node, String password, String... words) {
    try (RedisTalk client = cluster.node(node).talk()) {
      client.ask("AUTH", "default", password);
      return client.ask(words);
    } catch (IOException closed) {
      return "";
    }
  }

  private void loseDisk(int node) throws IOException {
    cluster.stop(node);
    Files.move(cluster.directory(node), folder.resolve("lost-" + lostDisks++));
  }

  private void start(int node, String... lines) throws IOException {
    cluster.startStandalone(node, String.join("\n", lines), "node-id n" + node);
  }
}
