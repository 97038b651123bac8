package io.trivet.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import io.trivet.raft.jraft.TestAuthority;
import io.trivet.raft.peer.FreePort;
import io.trivet.server.node.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The console of a single node, a group and a cluster with TLS. The page is tried in a browser, by
/// `ConsoleInChromiumIT`.
@Timeout(300)
@Tag("servers")
final class ConsoleTest {
  private static final List<String> FOR_USERS =
      List.of(
          "GET api/slow",
          "POST api/census",
          "POST api/drill",
          "POST api/backup",
          "POST api/hand-over/1/node");

  @TempDir Path folder;

  @Test
  void singleNodeTellsKeysOnlyAfterAPasswordAndLoadsNoColdKey() throws IOException {
    int port = FreePort.any();
    String[] directives = {"--metrics-port", "" + port, "--slowlog-log-slower-than", "0"};
    try (NodeProcess node = NodeProcess.start(folder, directives);
        ConsoleCaller console = new ConsoleCaller(port)) {
      call(node, "SET", "hidden-cold", "x".repeat(9_000));
      node.terminate();
      node.restart(directives);
      call(node, "HSET", "hidden-hash", "field", "x".repeat(5_000));
      String bytes = call(node, "MEMORY", "USAGE", "hidden-hash").toString().replaceAll("\\D", "");

      assertThat(console.await("GET api/picture", "\"kind\": \"single\"", "\"keys\": 2"))
          .contains("\"clients\"", "\"hits\"", "\"callsUs\"", "\"lastBackupSeconds\": 0")
          .doesNotContain("hidden", folder.toString());
      console.await("GET api/picture", "\"diskBytes\": " + folder.toFile().getTotalSpace());
      assertThat(console.logIn("default", "any would do for AUTH")).startsWith("401");
      assertThat(FOR_USERS).allMatch(route -> console.ask(route).startsWith("401"));
      assertThat(console.ask("GET api/picture", "Sec-Fetch-Site", "cross-site")).startsWith("403");
      assertThat(console.ask("GET Console.class")).startsWith("404");

      call(node, "ACL", "SETUSER", "watcher", "on", ">secret", "+info");
      console.logIn("watcher", "secret");
      assertThat(console.await("GET api/slow", "NOPERM")).doesNotContain("hidden");
      assertThat(console.await("POST api/census", "NOPERM")).doesNotContain("hidden");

      call(node, "ACL", "SETUSER", "watcher", "+slowlog|get", "+memory|census");
      String coldReads = coldReads(node);
      console.await("GET api/slow", "hidden-hash");
      assertThat(console.await("POST api/census", "hidden-hash"))
          .contains("\"bytes\": " + bytes, "hidden-cold");
      assertThat(coldReads(node)).isEqualTo(coldReads);
      assertThat(call(node, "SLOWLOG", "GET", "-1").toString())
          .contains("hidden-hash")
          .doesNotContain("trivet-console", "commandstats", "CENSUS", "HELLO", "AUTH");
      assertThat(console.ask("POST api/drill")).isEqualTo("409 No standby is in sync.");
      assertThat(console.ask("POST api/backup")).startsWith("409").contains("backup-to");
      assertThat(console.ask("GET api/drill")).startsWith("404");

      console.await("GET api/picture", "\"writeRefusal\": \"\"");
      call(node, "CONFIG", "SET", "maxmemory", "1");
      console.await("GET api/picture", "\"writeRefusal\": \"its memory is full");
      call(node, "CONFIG", "SET", "maxmemory", "0");

      call(node, "ACL", "SETUSER", "watcher", "off");
      assertThat(console.ask("GET api/slow")).startsWith("401");
    }
  }

  @Test
  void groupWithTlsOnlyIsHandedOverAndBackedUpByWhoMayFromItsVoter() throws IOException {
    int port = FreePort.any();
    List<Process> members = startGroup(port);
    try (ConsoleCaller console = new ConsoleCaller(port)) {
      Patience.until(() -> "n3 listens", () -> listens(port));
      assertThat(console.ask("GET api/picture")).startsWith("401");
      console.logIn("watcher", "watching");
      String from =
          primary(
              console.await(
                  "GET api/picture",
                  "\"kind\": \"group\"",
                  "\"role\": \"standby\", \"isInSync\": true"));
      String to = from.equals("n1") ? "n2" : "n1";
      assertThat(console.run("POST api/hand-over/1/" + from)).contains("\"failed\"", "NOPERM");
      assertThat(console.run("POST api/backup")).contains("no permissions to run the 'backup");
      assertThat(folder.resolve("backups")).doesNotExist();

      console.logIn("default", "secret");
      console.await("POST api/hand-over/1/" + to, "409 The primary has changed.");
      assertThat(console.run("POST api/hand-over/1/" + from)).contains(to + " is primary of epoch");
      assertThat(console.run("POST api/backup")).containsPattern("backup \\S+ of ");
    } finally {
      members.forEach(member -> member.destroyForcibly().onExit().join());
    }
  }

  @Test
  void withBothPortsJoinAndConsoleUseTls() throws IOException {
    joinAndBackUp(TestCluster.HOST, true);
  }

  @Test
  void aCertificateOfAnotherHostMeansPlainText() throws IOException {
    joinAndBackUp("unrelated", true);
  }

  @Test
  void noCaFileMeansPlainText() throws IOException {
    joinAndBackUp(TestCluster.HOST, false);
  }

  /// With a usable certificate the announced plain-text ports are closed, so only TLS can work.
  private void joinAndBackUp(String name, boolean hasCa) throws IOException {
    TestAuthority authority = TestAuthority.named("cluster");
    authority.write(folder.resolve("ca.crt"));
    authority.issue(name).write(folder, "node");
    int shift = hasCa && name.equals(TestCluster.HOST) ? 3 : 0;
    int port = FreePort.any();
    try (TestCluster<?> cluster =
            new TestCluster<>(
                folder, ConsoleTest::launch, node -> node.destroyForcibly().onExit().join());
        ConsoleCaller console = new ConsoleCaller(port)) {
      for (int node = 1; node <= 3; node++) {
        cluster.start(
            node,
            "requirepass secret",
            "group-promise-ms 3000",
            "backup-to " + Files.createDirectories(folder.resolve("backups")),
            "metrics-port " + (node == 1 ? port : 0),
            "tls-port " + (cluster.port(node) + TestCluster.TLS_OFFSET),
            "tls-cert-file " + folder.resolve("node.crt"),
            "tls-key-file " + folder.resolve("node.key"),
            hasCa ? "tls-ca-cert-file " + folder.resolve("ca.crt") : "tls-auth-clients no",
            "cluster-announce-port " + cluster.port(node + shift),
            "cluster-nodes 127.0.0.1:%d 127.0.0.1:%d 127.0.0.1:%d"
                .formatted(
                    cluster.port(1 + shift), cluster.port(2 + shift), cluster.port(3 + shift)));
      }
      Patience.until(
          () -> "a login",
          () -> listens(port) && console.logIn("default", "secret").startsWith("200"));
      Patience.until(
          () -> "three standbys in sync",
          () ->
              console.ask("GET api/picture").split("\"standby\", \"isInSync\": true", -1).length
                  == 4);
      assertThat(console.run("POST api/backup")).containsPattern("backup \\S+ of ");
      if (shift > 0) {
        assertThat(console.run("POST api/drill")).doesNotContain("\"failed\"");
      }
    }
  }

  private static Process launch(TestCluster<Process> cluster, int node, List<String> directives)
      throws IOException {
    Files.write(cluster.home(node).resolve("kv.conf"), directives);
    List<String> command = NodeProcess.command(128);
    command.addAll(
        List.of(
            "kv.conf",
            "--dir=data",
            "--logfile=log",
            "--bind=127.0.0.1",
            "--port=" + cluster.port(node)));
    return new ProcessBuilder(command)
        .directory(cluster.home(node).toFile())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  /// The certificate names `localhost`, and not the address on which a member finds itself.
  private List<Process> startGroup(int consolePort) throws IOException {
    TestAuthority authority = TestAuthority.named("group");
    authority.write(folder.resolve("ca.crt"));
    authority.issue("localhost").write(folder, "node");
    List<Integer> ports = Stream.generate(FreePort::any).limit(6).toList();
    String file =
        """
        port 0
        bind 127.0.0.1
        tls-cert-file node.crt
        tls-key-file node.key
        tls-ca-cert-file ca.crt
        requirepass secret
        backup-to backups
        user watcher on >watching +info +config|get
        rename-command FAILOVER HANDOVER
        group-promise-ms 3000
        group-member n1 data localhost:%d 127.0.0.1:%d
        group-member n2 data localhost:%d 127.0.0.1:%d
        group-member n3 voter localhost:%d 127.0.0.1:%d
        """;
    Files.writeString(folder.resolve("kv.conf"), file.formatted(ports.toArray()));
    List<Process> members = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      String id = "n" + (i + 1);
      List<String> command = NodeProcess.command(128);
      command.addAll(
          List.of("kv.conf", "--node-id", id, "--dir", id, "--tls-port", "" + ports.get(2 * i)));
      command.addAll(
          List.of("--metrics-port", i == 2 ? "" + consolePort : "0", "--logfile", id + ".log"));
      members.add(
          new ProcessBuilder(command)
              .directory(folder.toFile())
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start());
    }
    return members;
  }

  private static boolean listens(int port) throws IOException {
    new Socket(InetAddress.getLoopbackAddress(), port).close();
    return true;
  }

  private static String primary(String picture) {
    return picture.replaceFirst(".*\"node\": \"(n\\d)\", \"role\": \"primary\".*", "$1");
  }

  private static String coldReads(NodeProcess node) throws IOException {
    return call(node, "INFO")
        .text()
        .lines()
        .filter(line -> line.startsWith("trivet_cold_reads:"))
        .findFirst()
        .orElseThrow();
  }

  private static WireReply call(NodeProcess node, String... words) throws IOException {
    try (Wire wire = Wire.connect(new InetSocketAddress("127.0.0.1", node.port()), 5_000, 30_000)) {
      WireReply reply = wire.call(words);
      assertThat(reply.isError()).as("%s", reply).isFalse();
      return reply;
    }
  }
}
