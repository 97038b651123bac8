package io.trivet.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.MapNode;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Primaries that their clients do not reach. Of shard 1 n1 is the primary, and n2 and n3 the other
/// members.
final class PortWatchTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final Tenure TENURE = new Tenure(1, 4);

  private final SettableClock clock = new SettableClock(1_000);
  private final List<NodeAddress> tried = new ArrayList<>();
  private final List<Tenure> abandoned = new ArrayList<>();
  private boolean isReachable = true;

  private PortWatch watch(NodeId self, ClusterTable table) {
    assertThat(table.self()).isEqualTo(self);
    return new PortWatch(table, this::tries, Runnable::run, Runnable::run, abandoned::add, clock);
  }

  private boolean tries(NodeAddress port) {
    tried.add(port);
    return isReachable;
  }

  private ClusterTable table(NodeId self) {
    ClusterTable table = new ClusterTable(self, clock);
    table.adopt(Maps.of(3, 3));
    serve(table, N1, TENURE);
    return table;
  }

  private static void serve(ClusterTable table, NodeId node, Tenure... tenures) {
    table.heard(node, new Served(List.of(tenures), List.of()));
  }

  private static void look(PortWatch watch, int times) {
    for (int i = 0; i < times; i++) {
      watch.look();
    }
  }

  @Test
  void portCountsAsOutOfReachAfterSomeFailures() {
    PortWatch watch = watch(N2, table(N2));
    look(watch, 1);
    assertThat(tried).containsExactly(new NodeAddress("127.0.0.1", 7001));
    isReachable = false;
    look(watch, PortWatch.FAILURES - 1);
    assertThat(watch.unreached()).isEmpty();
    look(watch, 1);
    assertThat(watch.unreached()).containsExactly(TENURE);
    isReachable = true;
    look(watch, 1);
    assertThat(watch.unreached()).isEmpty();
  }

  @Test
  void portThatWasNeverReachedInATenureProvesNothing() {
    ClusterTable table = table(N2);
    PortWatch watch = watch(N2, table);
    isReachable = false;
    look(watch, 9);
    assertThat(watch.unreached()).isEmpty();
    isReachable = true;
    look(watch, 1);
    isReachable = false;
    look(watch, 9);
    assertThat(watch.unreached()).containsExactly(TENURE);
    serve(table, N1, new Tenure(1, 5));
    look(watch, 9);
    assertThat(watch.unreached()).isEmpty();
  }

  @Test
  void portThatIsAnnouncedAnewWasNeverReached() {
    ClusterTable table = table(N2);
    PortWatch watch = watch(N2, table);
    look(watch, 1);
    List<MapNode> nodes = new ArrayList<>(Maps.of(3, 3).nodes());
    nodes.set(0, new MapNode(N1, "", new NodeAddress("127.0.0.1", 8000), nodes.getFirst().peer()));
    table.adopt(Maps.of(Maps.CLUSTER, 2, nodes, 3));
    isReachable = false;
    look(watch, 9);
    assertThat(watch.unreached()).isEmpty();
  }

  @Test
  void nobodyTriesHisOwnPortOrThatOfAPrimaryThatDoesNotServe() {
    ClusterTable table = table(N2);
    serve(table, N2, new Tenure(2, 1));
    serve(table, N1);
    look(watch(N2, table), 3);
    look(watch(N1, table(N1)), 3);
    assertThat(tried).isEmpty();
  }

  @Test
  void primaryHandsOverWhenNoOtherMemberReachesIt() {
    PortWatch watch = watch(N1, table(N1));
    watch.heard(N2, List.of(TENURE));
    watch.heard(N2, List.of(TENURE));
    watch.heard(N3, List.of(new Tenure(1, 3)));
    assertThat(abandoned).isEmpty();
    watch.heard(N2, List.of());
    watch.heard(N3, List.of(TENURE));
    assertThat(abandoned).isEmpty();
    watch.heard(N2, List.of(TENURE));
    assertThat(abandoned).containsExactly(TENURE);
  }

  @Test
  void handOverThatDidNotHappenIsTriedAgainAfterAWhile() {
    PortWatch watch = watch(N1, table(N1));
    watch.heard(N2, List.of(TENURE));
    watch.heard(N3, List.of(TENURE));
    watch.heard(N2, List.of(TENURE));
    assertThat(abandoned).hasSize(1);
    clock.advanceNs(TimeUnit.SECONDS.toNanos(11));
    watch.heard(N2, List.of(TENURE));
    assertThat(abandoned).hasSize(2);
    clock.advanceNs(TimeUnit.SECONDS.toNanos(11));
    watch.lost(N3);
    watch.heard(N2, List.of(TENURE));
    assertThat(abandoned).hasSize(2);
  }

  /// Whoever is turned away has been heard.
  @Test
  void portIsOutOfReachIfNobodyTakesItsClients() throws Exception {
    NodeAddress port;
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = new NodeAddress("127.0.0.1", server.getLocalPort());
      for (String answer : List.of("-ERR max number of clients reached\r\n", "")) {
        Thread answering = Thread.ofPlatform().start(() -> answerOnce(server, answer));
        assertThat(PortProbe.answers(port)).as(answer).isTrue();
        answering.join();
      }
      assertThat(PortProbe.answers(port)).as("taken by nobody").isFalse();
    }
    assertThat(PortProbe.answers(port)).as("refused").isFalse();
  }

  /// As during CLIENT PAUSE, which a failover would end.
  @Test
  void portThatHoldsAllCommandsBackIsReached() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread paused = Thread.ofPlatform().start(() -> answerNothing(server));
      assertThat(PortProbe.answers(new NodeAddress("127.0.0.1", server.getLocalPort()))).isTrue();
      paused.join();
    }
  }

  private static void answerNothing(ServerSocket server) {
    try (Socket client = server.accept()) {
      var _ = client.getInputStream().readAllBytes();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static void answerOnce(ServerSocket server, String answer) {
    try (Socket client = server.accept()) {
      client.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
