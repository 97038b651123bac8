package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.jraft.Newcomer;
import io.trivet.raft.jraft.TestAuthority;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapText;
import io.trivet.raft.peer.PeerSecrets;
import io.trivet.server.cluster.Maps;
import io.trivet.server.cluster.Seeds;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.tls.SocketTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// How whole nodes come by their map, and what they take from it.
@Timeout(60)
@Tag("servers")
final class ClusterNodeTest {
  private static final String HOST = "127.0.0.1";

  private final TestAuthority authority = TestAuthority.named("cluster");
  @TempDir Path folder;
  @AutoClose private TestCluster<RunningServer> cluster;
  private List<MapNode> nodes;
  private ClusterMap map;

  @BeforeEach
  void leasePorts() {
    cluster = TestCluster.inProcess(folder);
    nodes = cluster.mapNodes(3);
    map = Maps.of(Maps.CLUSTER, 1, nodes, 1);
  }

  @Test
  void aNodeAsksItsSeedsUntilOneHasItsMapAndNeedsNoPassword() throws Exception {
    cluster.mapFile(1).write(map);
    String seeds = "cluster-seeds " + nodes.get(1).peer() + " " + nodes.getFirst().peer();
    try (RunningServer _ = cluster.start(2, seeds);
        RunningServer _ = cluster.start(1, "requirepass secret")) {
      RunningServer.await(() -> cluster.mapFile(2).read() != null);
      assertThat(cluster.mapFile(2).read()).isEqualTo(map);
    }
  }

  @Test
  void aNodeWithCorruptVotesAndNoMapRepairsItselfWithoutSeeds() throws Exception {
    for (int node = 1; node <= nodes.size(); node++) {
      cluster.mapFile(node).write(map);
    }
    Path data = folder.resolve("n2", "data");
    try (RunningServer first = cluster.start(1);
        RunningServer _ = cluster.start(3)) {
      try (RunningServer second = cluster.start(2)) {
        RunningServer.await(() -> answer(first, "SET", "key", "value").equals("OK"));
        RunningServer.await(() -> answer(second, "INFO").contains("cluster_votes:map,1\r\n"));
      }
      for (String file : List.of("map", "map.copy", "keeper/log", "shard-1/raft/votes")) {
        Files.writeString(data.resolve(file), "corrupt");
      }

      try (RunningServer second = cluster.start(2)) {
        RunningServer.await(() -> answer(second, "INFO").contains("cluster_votes:map,1\r\n"));
        assertThat(answer(second, "METRICS"))
            .contains("trivet_raft_rejoins_total{cause=\"corrupt\"} 2")
            .contains("trivet_cluster_map_repairs_total 2", "trivet_raft_members_without_vote 0");
        RunningServer.await(() -> answer(second, "GET", "key").equals("value"));
      }
    }
    assertThat(cluster.mapFile(2).read().clusterId()).isEqualTo(map.clusterId());
  }

  /// A directory in the place of a temporary file fails its write, as a full disk does.
  @Test
  void membersThatFailedToStartRejoinOnceTheDiskIsWritable() throws Exception {
    for (int node = 1; node <= nodes.size(); node++) {
      cluster.mapFile(node).write(map);
    }
    Path ofMap = folder.resolve("n1/data/keeper/log.tmp");
    Path ofShard = folder.resolve("n1/data/shard-1/raft/log.tmp");
    try (RunningServer second = cluster.start(2);
        RunningServer _ = cluster.start(3)) {
      try (RunningServer first = cluster.start(1)) {
        RunningServer.await(() -> answer(first, "SET", "key", "before").equals("OK"));
        RunningServer.await(() -> answer(first, "INFO").contains("cluster_votes:map,1\r\n"));
        RunningServer.await(() -> answer(second, "INFO").contains("in_sync:n1,n2\r\n"));
      }
      Files.createDirectory(ofMap);
      Files.createDirectory(ofShard);

      try (RunningServer first = cluster.start(1)) {
        RunningServer.await(() -> first.page("/ready").contains(ofShard.toString()));
        RunningServer.await(() -> answer(first, "SET", "key", "after").equals("OK"));
        assertThat(answer(first, "INFO")).contains("cluster_votes:\r\n");
        Files.delete(ofMap);
        Files.delete(ofShard);

        RunningServer.await(() -> answer(first, "INFO").contains("cluster_votes:map,1\r\n"));
        RunningServer.await(() -> answer(first.port() + 1, "CLUSTER", "FAILOVER").equals("OK"));
        RunningServer.await(() -> answer(first.port() + 1, "GET", "key").equals("after"));
        assertThat(answer(first, "GET", "key")).isEqualTo("after");
        RunningServer.await(() -> first.page("/ready").startsWith("200"));
      }
    }
  }

  @Test
  void corruptCopyShowsInInfo() throws Exception {
    for (int node = 1; node <= nodes.size(); node++) {
      cluster.mapFile(node).write(map);
    }
    try (RunningServer first = cluster.start(1);
        RunningServer _ = cluster.start(2);
        RunningServer _ = cluster.start(3)) {
      RunningServer.await(() -> answer(first, "SET", "key", "value").equals("OK"));
      assertThat(answer(first, "INFO"))
          .contains("trivet_copy_corrupt:0\r\n", "cluster_corrupt_shards:\r\n");
    }
    Files.writeString(folder.resolve("n1/data/shard-1/wal/epochs"), "corrupt");
    try (RunningServer first = cluster.start(1)) {
      RunningServer.await(() -> answer(first, "INFO").contains("cluster_corrupt_shards:1\r\n"));
      assertThat(answer(first, "INFO"))
          .contains("trivet_copy_corrupt:1\r\n")
          .containsPattern("trivet_copy_corrupt_reason:.*shard-1/wal/epochs");
    }
  }

  @Test
  void aMemberThatNobodyHasConfirmedSinceItsStartReportsNoVote() throws Exception {
    for (int node = 1; node <= nodes.size(); node++) {
      cluster.mapFile(node).write(map);
    }
    try (RunningServer _ = cluster.start(1);
        RunningServer _ = cluster.start(2);
        RunningServer voter = cluster.start(3)) {
      RunningServer.await(() -> answer(voter, "INFO").contains("cluster_votes:map,1\r\n"));
    }
    try (RunningServer voter = cluster.start(3)) {
      RunningServer.await(() -> answer(voter, "INFO").contains("group_has_vote:0\r\n"));
      assertThat(answer(voter, "INFO")).contains("cluster_votes:\r\n");
      assertThat(answer(voter, "METRICS")).contains("trivet_raft_members_without_vote 2");
      try (RunningServer _ = cluster.start(1)) {
        RunningServer.await(() -> answer(voter, "INFO").contains("cluster_votes:map,1\r\n"));
      }
    }
  }

  @Test
  void withTlsAMapPassesOnlyBetweenNodesThatShowTheirOwnCertificates() throws Exception {
    cluster.mapFile(1).write(map);
    String seed = "cluster-seeds " + nodes.getFirst().peer();
    String otherName = seed.replace(HOST, "localhost");
    try (RunningServer _ = cluster.start(1, tls(authority, "n1"))) {
      RunningServer.await(
          () -> map.equals(seeds(config(2, seed, tls(authority, "n2"))).ask(List.of())));
      assertThat(seeds(config(2, seed)).ask(List.of())).isNull();
      assertThat(seeds(config(2, seed, tls(authority, "n3"))).ask(List.of())).isNull();
      assertThat(seeds(config(2, seed, tls(TestAuthority.named("x"), "n2"))).ask(List.of()))
          .isNull();
      assertThat(seeds(config(2, otherName, tls(authority, "n2"))).ask(List.of())).isNull();
    }
  }

  private static Seeds seeds(Config config) {
    return new Seeds(config, () -> PeerSecrets.NONE, new SecureRandom());
  }

  @Test
  void aShardBeginsWithTheSettingsOfTheMapWhateverTheFilesSay() throws Exception {
    String text = MapText.encode(map) + "setting appendfsync always\n";
    cluster.mapFile(2).write(MapText.decode(text));
    cluster.mapFile(3).write(MapText.decode(text));
    try (RunningServer first = cluster.start(1, "appendfsync no", "user app");
        RunningServer _ = cluster.start(2);
        RunningServer _ = cluster.start(3);
        RedisTalk maker = first.talk()) {
      assertThat(maker.ask("CLUSTER", "SELF"))
          .asString()
          .contains("\nappendfsync no\n", "\nusers ");
      assertThat(maker.ask("CLUSTER", "ADOPT", text + "setting min-in-sync 3\n"))
          .asString()
          .contains("the map's min-in-sync");
      assertThat(maker.ask("CLUSTER", "ADOPT", text)).isEqualTo("OK");
      RunningServer.await(() -> answer(first, "SET", "key", "value").equals("OK"));
      assertThat(answer(first, "CONFIG", "GET", "appendfsync")).contains("always");
    }
  }

  @Test
  void allNodesGoByTheUsersOfTheMapAlsoOneThatIsNoKeeperOrStartsAlone() throws Exception {
    ClusterMap kept =
        new ClusterMap(
            map.clusterId(),
            1,
            List.of(nodes.getFirst().id()),
            nodes,
            map.shards(),
            map.settings());
    cluster.mapFile(1).write(kept);
    cluster.mapFile(2).write(kept);
    try (RunningServer keeper = cluster.start(1);
        RunningServer other = cluster.start(2, "user ofTheFile")) {
      RunningServer.await(
          () -> answer(other, "ACL", "SETUSER", "app", "on", ">sesame").equals("OK"));
      RunningServer.await(() -> answer(keeper, "ACL", "USERS").equals("[app, default, ofTheFile]"));
      assertThat(answer(keeper, "ACL", "DELUSER", "ofTheFile")).isEqualTo("1");
      RunningServer.await(() -> answer(other, "ACL", "USERS").equals("[app, default]"));
    }
    byte[] stored = Base64.getDecoder().decode(cluster.mapFile(2).read().settings().get("users"));
    assertThat(stored).asString().contains("app on").doesNotContain("sesame");
    try (RunningServer alone = cluster.start(2, "user ofTheFile")) {
      RunningServer.await(alone.server().serving()::hasStarted);
      assertThat(answer(alone, "ACL", "USERS")).isEqualTo("[app, default]");
      assertThat(answer(alone, "AUTH", "app", "sesame")).isEqualTo("OK");
    }
  }

  @Test
  void clientsAreToldThePortsOfTheKindByWhichTheyCame() throws Exception {
    for (int node = 1; node <= nodes.size(); node++) {
      cluster.mapFile(node).write(map);
    }
    try (RunningServer first = startWithTlsPort(1);
        RunningServer _ = startWithTlsPort(2);
        RunningServer third = startWithTlsPort(3)) {
      RunningServer.await(() -> answer(first, "SET", "key", "value").equals("OK"));
      RunningServer.await(() -> answer(third.port() + 1, "GET", "key").startsWith("MOVED"));
      int plain = first.port() + 1;
      int secure = plain + TestCluster.TLS_OFFSET;
      assertThat(answer(third.port() + 1, "GET", "key")).endsWith(":" + plain);
      try (RedisTalk own = talkTls(third.port() + TestCluster.TLS_OFFSET);
          RedisTalk shard = talkTls(third.port() + TestCluster.TLS_OFFSET + 1)) {
        assertThat(own.ask("GET", "key")).isEqualTo("value");
        assertThat(own.ask("CONFIG", "GET", "tls-port"))
            .endsWith(third.port() + TestCluster.TLS_OFFSET + "]");
        assertThat(own.ask("INFO", "server")).contains("tcp_port:" + third.port());
        assertThat(own.ask("INFO")).contains("cluster_tls_port_distance:" + TestCluster.TLS_OFFSET);
        assertThat(shard.ask("INFO", "server")).contains("tcp_port:" + (third.port() + 1));
        assertThat(shard.ask("GET", "key")).isEqualTo("MOVED 12539 " + HOST + ":" + secure);
        assertThat(shard.ask("CLUSTER", "SLOTS")).contains(HOST + ", " + secure + ",");
        assertThat(shard.ask("CLUSTER", "NODES")).contains(HOST + ":" + secure + "@");
        assertThat(shard.ask("CLUSTER", "SHARDS"))
            .contains("port, %d, tls-port, %d,".formatted(plain, secure));
      }
    }
  }

  @Test
  void aStandbyAsksForAFailoverWhereAllPortsAreForTls() throws Exception {
    for (int node = 1; node <= nodes.size(); node++) {
      cluster.mapFile(node).write(map);
    }
    Config client = config(2, onlyTls(2));
    NodeAddress standby = nodes.get(1).client().above(1);
    try (RunningServer _ = cluster.start(1, onlyTls(1));
        RunningServer _ = cluster.start(2, onlyTls(2));
        RunningServer _ = cluster.start(3, onlyTls(3))) {
      RunningServer.await(() -> answerTls(client, standby, "ROLE").startsWith("[slave"));
      RunningServer.await(() -> answerTls(client, standby, "CLUSTER", "FAILOVER").equals("OK"));
      RunningServer.await(() -> answerTls(client, standby, "ROLE").startsWith("[master"));
      NodeAddress otherName = new NodeAddress("localhost", standby.port());
      try (Socket plain = new Socket(HOST, standby.port())) {
        assertThatThrownBy(() -> SocketTls.toClientPort(client, plain, otherName))
            .hasMessageContaining("localhost");
      }
    }
  }

  private String[] onlyTls(int node) throws IOException {
    String port = "tls-port " + nodes.get(node - 1).client().port();
    return new String[] {tls(authority, "n" + node), "port 0", port, "requirepass secret"};
  }

  private static String answerTls(Config config, NodeAddress port, String... words) {
    try (Socket plain = new Socket(HOST, port.port());
        RedisTalk client = new RedisTalk(SocketTls.toClientPort(config, plain, port))) {
      client.ask("AUTH", "secret");
      return client.ask(words);
    } catch (IOException closed) {
      return "";
    }
  }

  private RunningServer startWithTlsPort(int node) throws IOException {
    int port = nodes.get(node - 1).client().port() + TestCluster.TLS_OFFSET;
    return cluster.start(
        node, tls(authority, "n" + node), "tls-port " + port, "tls-auth-clients no");
  }

  private RedisTalk talkTls(int port) throws IOException {
    SslContextBuilder client =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .trustManager(authority.certificate());
    return new RedisTalk(
        ((JdkSslContext) client.build()).context().getSocketFactory().createSocket(HOST, port));
  }

  /// `kv cluster create` needs that to give the map to the others.
  @Test
  void aNodeThatStartsWithAMapThatTheOthersLackTellsIt() throws Exception {
    cluster.mapFile(1).write(map);
    try (RunningServer first = cluster.start(1)) {
      RunningServer.await(first.server().serving()::hasStarted);
      assertThat(answer(first, "CLUSTER", "MAP")).isEqualTo(MapText.encode(map));
    }
  }

  @Test
  void aNodeThatWasStoppedWhileItWaitedForItsGroupOpensItsPortAgain() throws Exception {
    cluster.mapFile(1).write(map);
    Newcomer.leave(
        config(1).get(DurabilityOptions.DIR).resolve("shard-1/raft"),
        map.groupId(map.shards().getFirst()),
        nodes.getFirst().peer());
    try (RunningServer first = cluster.start(1)) {
      RunningServer.await(() -> answer(first, "PING").equals("PONG"));
    }
  }

  /// A service manager would wait for ever for a node that neither ends nor opens its port.
  @Test
  void aNodeThatCannotOpenItsOwnPortsEnds() throws Exception {
    for (int node = 1; node <= nodes.size(); node++) {
      cluster.mapFile(node).write(map);
    }
    try (RunningServer first = cluster.start(1);
        RunningServer _ = cluster.start(2);
        RunningServer _ = cluster.start(3)) {
      RunningServer.await(() -> answer(first, "SET", "key", "value").equals("OK"));
    }
    int port = nodes.getFirst().client().port();
    try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() -> cluster.start(1).close())
          .hasMessageContainingAll("cannot listen on " + HOST + ":" + port, "change port or bind");
    }
    try (RunningServer first =
        cluster.start(1, "unixsocket " + folder.resolve("absent", "socket"))) {
      first.awaitStop();
      assertThat(first.server().isStoppedWell()).isFalse();
    }
  }

  @Test
  void aNodeThatAwaitsItsMembersRefusesCommandsOnAllKeys() throws Exception {
    try (RunningServer first = cluster.start(1)) {
      for (String command : List.of("DBSIZE", "KEYS *", "SCAN 0", "FLUSHALL")) {
        assertThat(answer(first, command.split(" "))).contains("CLUSTERDOWN The cluster is down");
      }
    }
  }

  @Test
  void aNodeThatIsLeftAloneTakesNoClientsOfAShardUntilAnotherIsBack() throws Exception {
    for (int node = 1; node <= nodes.size(); node++) {
      cluster.mapFile(node).write(map);
    }
    try (RunningServer first = cluster.start(1)) {
      try (RunningServer _ = cluster.start(2);
          RunningServer _ = cluster.start(3)) {
        RunningServer.await(() -> answer(first, "SET", "key", "value").equals("OK"));
      }
      RunningServer.await(() -> first.page("/ready").contains("cannot reach a majority"));
      assertThat(answer(first.port() + 1, "PING")).isEmpty();
      assertThat(answer(first, "PING")).isEqualTo("PONG");
      try (RunningServer _ = cluster.start(2)) {
        RunningServer.await(() -> answer(first.port() + 1, "PING").equals("PONG"));
      }
    }
  }

  @Test
  void aNodeWithoutAMapGivesClientsNoTableToRouteBy() throws Exception {
    try (RunningServer first = cluster.start(1)) {
      for (String subcommand : List.of("SLOTS", "SHARDS", "NODES")) {
        assertThat(answer(first, "CLUSTER", subcommand)).contains("in no cluster yet");
      }
    }
  }

  /// Empty while the node's port goes over to its member.
  private static String answer(RunningServer node, String... words) {
    return answer(node.port(), words);
  }

  private static String answer(int port, String... words) {
    try (RedisTalk client = new RedisTalk(new Socket(HOST, port))) {
      return String.valueOf(client.ask(words));
    } catch (IOException closed) {
      return "";
    }
  }

  private Config config(int node, String... lines) throws IOException {
    return RunningServer.load(write(node, lines));
  }

  private Path write(int number, String... lines) throws IOException {
    return RunningServer.write(
        Files.createDirectories(cluster.home(number)),
        cluster.port(number),
        cluster.clusterDirectives(number, lines));
  }

  /// The lines of a node that shows the cluster's certificate for an id.
  private String tls(TestAuthority trusted, String id) throws IOException {
    Path files = Files.createTempDirectory(folder, "tls");
    trusted.write(files.resolve("ca.crt"));
    authority.issue(id, HOST).write(files, "node");
    return """
    tls-replication yes
    tls-cert-file %1$s/node.crt
    tls-key-file %1$s/node.key
    tls-ca-cert-file %1$s/ca.crt
    """
        .formatted(files);
  }
}
