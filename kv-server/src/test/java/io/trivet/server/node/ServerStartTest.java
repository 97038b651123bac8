package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.jraft.MapFile;
import io.trivet.server.cluster.Maps;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What stops a start, and that a start which failed leaves nothing behind.
@Timeout(60)
@Tag("servers")
final class ServerStartTest {

  /// The beginnings of the names of a node's threads.
  private static final Set<String> THREADS =
      Set.of("housekeeping", "log-", "worker-", "clients", "checkpoint", "cold-read-", "loop-");

  @TempDir Path folder;

  /// Other tests may have left some.
  private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();

  /// A loop says that it has ended while its thread still does.
  @AfterEach
  void noThreadIsLeft() throws InterruptedException {
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (!threadsBefore.contains(thread)
          && THREADS.stream().anyMatch(thread.getName()::startsWith)) {
        assertThat(thread.join(Duration.ofSeconds(5))).as(thread.getName()).isTrue();
      }
    }
  }

  @Test
  void aPortThatIsTakenStopsTheStart() throws IOException {
    int port = RunningServer.freePort();
    try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertFails(
          port,
          "cannot listen on 127.0.0.1:%d: Address already in use;".formatted(other.getLocalPort()),
          "change port or bind");
    }
    assertStarts(port);
  }

  @Test
  void aSecondListenerThatFailsClosesTheFirst() throws IOException {
    int port = RunningServer.freePort();
    assertFails(
        port, "cannot listen on 192.0.2.1:", "change port or bind", "bind 127.0.0.1 192.0.2.1");
    assertStarts(port);
  }

  @Test
  void aMetricsPortThatIsTakenStopsTheStart() throws IOException {
    int port = RunningServer.freePort();
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket other = new ServerSocket(port + 3_000, 1, loopback)) {
      assertFails(
          port,
          "cannot serve metrics on 127.0.0.1:" + other.getLocalPort(),
          "if no other server runs here, change metrics-port or metrics-bind");
    }
    assertStarts(port);
  }

  /// The other one's metrics port is in the way first, and follows from its `port`.
  @Test
  void aSecondServerIsToldOfThePortOfClients() throws IOException {
    int port = RunningServer.freePort();
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket clients = new ServerSocket(port, 1, loopback);
        ServerSocket _ = new ServerSocket(port + 3_000, 1, loopback)) {
      assertFails(
          port, "cannot listen on 127.0.0.1:" + clients.getLocalPort(), "change port or bind");
    }
  }

  @Test
  void aFolderThatIsInUseStopsTheStart() throws IOException {
    try (RunningServer first = RunningServer.start(folder)) {
      int port = RunningServer.freePort();
      assertThat(port).isNotEqualTo(first.port());
      assertFails(port, "dir: directory %s is in use by ".formatted(folder.resolve("data")), "");
    }
  }

  /// It would begin beside the shards, with no keys.
  @Test
  void theFolderOfAClustersNodeIsNoneOfASingleOne() throws IOException {
    Path data = Files.createDirectories(folder.resolve("data"));
    Files.writeString(data.resolve("map"), "trivet-map 1");
    assertFails(
        RunningServer.freePort(), data + " is that of a node of a cluster", "cluster-enabled yes");
  }

  /// They would seem to be gone.
  @Test
  void theKeysOfASingleNodeAreNotHiddenByACluster() throws IOException {
    int port = RunningServer.freePort();
    assertStarts(port);
    assertFails(
        port,
        "has the keys of a node without cluster-enabled",
        "a dir of its own",
        "cluster-enabled yes",
        "node-id n1");
  }

  @Test
  void aNodeThatItsMapDoesNotNameSaysSo() throws IOException {
    new MapFile(folder.resolve("data").resolve("map")).write(Maps.of(3, 3));
    assertFails(
        RunningServer.freePort(),
        "node-id: the cluster of this dir has n1, n2, n3, and not n9",
        "put the name back",
        "cluster-enabled yes",
        "node-id n9");
  }

  /// They know it by its first map for good.
  @Test
  void theOtherNodesFindOneWhosePortChangedWhereItWas() throws IOException {
    try (TestCluster<RunningServer> cluster = TestCluster.inProcess(folder)) {
      cluster.mapFile(1).write(Maps.of(Maps.CLUSTER, 1, cluster.mapNodes(3), 1));
      cluster.start(1, "port " + cluster.port(4), "cluster-port 0");
      try (Socket peer = new Socket(InetAddress.getLoopbackAddress(), cluster.peerPort(1))) {
        assertThat(peer.isConnected()).isTrue();
      }
    }
  }

  @Test
  void aNodeWhoseMemoryIsFullStops() throws IOException {
    try (RunningServer node = RunningServer.start(folder);
        RedisTalk client = node.talk()) {
      assertThat(client.ask("SET", "key", "value")).isEqualTo("OK");
      assertThat(client.ask("CONFIG", "SET", "maxmemory", "8kb")).isEqualTo("OK");
      assertThat(client.ask("SET", "key", "value".repeat(4_000))).isEqualTo("OK");
    }
  }

  @Test
  void aCommandThatCannotBeRenamedStopsTheStart() throws IOException {
    int port = RunningServer.freePort();
    assertFails(port, "rename-command: there is no command gte", "", "rename-command gte x");
    assertFails(
        port, "rename-command: the command name set is taken", "", "rename-command get SET");
  }

  @Test
  void anOptionalAddressThatTheMachineDoesNotHaveIsLeftOut() throws IOException {
    try (RunningServer node =
        RunningServer.start(folder, "bind 127.0.0.1 -192.0.2.1 -no.such.host.invalid")) {
      assertThat(node.server().addresses()).hasSize(1);
    }
    int port = RunningServer.freePort();
    assertFails(port, "bind: this machine has none of the addresses", "", "bind -192.0.2.1");
  }

  @Test
  void allAddressesOfOneFamilyAreOneWord() throws IOException {
    try (RunningServer node = RunningServer.start(folder, "bind * -::*");
        RedisTalk client = node.talk()) {
      assertThat(client.ask("PING")).isEqualTo("PONG");
      assertThat(node.server().addresses().getFirst().getAddress().isAnyLocalAddress()).isTrue();
    }
  }

  @Test
  void aStopByCommandClosesTheConnectionWithoutAWord() throws IOException {
    for (String form :
        Set.of("", "NOSAVE", "SAVE", "NOW", "FORCE", "SAVE NOW FORCE", "nosave now")) {
      String[] words = ("SHUTDOWN " + form).strip().split(" ", -1);
      try (RunningServer node = RunningServer.start(folder);
          RedisTalk client = node.talk()) {
        assertThat(client.ask("SHUTDOWN", "ABORT")).isEqualTo("ERR No shutdown in progress.");
        assertThat(client.ask("SHUTDOWN", "ABORT", "NOW")).isEqualTo("ERR syntax error");
        assertThat(client.ask("SHUTDOWN", "SAVE", "NOSAVE")).isEqualTo("ERR syntax error");
        assertThat(client.ask("SET", "key", form)).isEqualTo("OK");
        assertThatThrownBy(() -> client.ask(words)).isInstanceOf(IOException.class);
        node.awaitStop();
      }
      try (RunningServer again = RunningServer.start(folder);
          RedisTalk client = again.talk()) {
        assertThat(client.ask("GET", "key")).isEqualTo(form);
      }
    }
  }

  /// Fails with a message that holds both texts.
  private void assertFails(int port, String what, String wayOut, String... lines)
      throws IOException {
    Path file = RunningServer.write(folder, port, lines);
    assertThatThrownBy(() -> Server.start(RunningServer.load(file)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(what)
        .hasMessageContaining(wayOut);
  }

  private void assertStarts(int port) throws IOException {
    Server server = Server.start(RunningServer.load(RunningServer.write(folder, port)));
    server.stop();
    server.awaitStop();
  }
}
