package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.difference.UnrulyClients;
import io.trivet.it.group.Patience;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.wire.Wire;
import io.trivet.raft.peer.PortLease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Whatever clients send and whenever they leave, no node ends, none meets a bug, and nothing of
/// them stays behind.
///
/// `-Dtrivet.unruly.visits=N` makes more connections, `-Dtrivet.unruly.seed=N` others.
@Tag("servers")
final class UnrulyClientsTest {
  @AutoClose private static final PortLease LEASE = PortLease.block();
  private static final long SEED = Long.getLong("trivet.unruly.seed", 20_261_225);
  private static final int VISITS = Integer.getInteger("trivet.unruly.visits", 2_000);
  private static final List<String> NOTHING_LEFT =
      List.of("connected_clients:1", "blocked_clients:0", "pubsub_channels:0", "pubsub_patterns:0");

  @TempDir Path folder;

  @Test
  void singleNodeStaysWell() throws Exception {
    try (NodeProcess node = NodeProcess.start(folder)) {
      long replies = new UnrulyClients(List.of(node.port())).run(SEED, VISITS);
      expectNoBug(node.log());
      assertThat(replies).isGreaterThan(VISITS / 10);
      awaitNothingLeft(node.port());
      assertThat(call(node.port(), "SET", "a", "1")).isEqualTo("OK");
    }
  }

  @Test
  void clusterStaysWell() throws Exception {
    int base = LEASE.first();
    List<Integer> ports = new ArrayList<>();
    for (int own = base; own < base + 300; own += 100) {
      ports.addAll(List.of(own, own, own, own + 1, own + 2, own + 3));
    }
    KvCluster cluster = new KvCluster(folder);
    try {
      cluster.start(base, 3_000);
      long replies = new UnrulyClients(ports).run(SEED, VISITS);
      for (String node : List.of("n1", "n2", "n3")) {
        expectNoBug(Files.readString(folder.resolve(node).resolve("kv.log")));
      }
      assertThat(replies).isGreaterThan(VISITS / 10);
      ports.forEach(UnrulyClientsTest::awaitNothingLeft);
      cluster.awaitWhole();
      assertThat(call(base, "MSET", "a", "1", "b", "2", "c", "3")).isEqualTo("OK");
    } finally {
      cluster.stop();
    }
  }

  /// Only what nobody expected is logged with its stack.
  private static void expectNoBug(String log) {
    assertThat(log).doesNotContain("\tat io.trivet.");
  }

  private static void awaitNothingLeft(int port) {
    Patience.until(
        () -> "all clients to be gone: " + call(port, "CLIENT", "LIST"),
        () -> call(port, "INFO").lines().toList().containsAll(NOTHING_LEFT));
  }

  private static String call(int port, String... words) {
    try (Wire wire = Wire.connect(port)) {
      return wire.call(words).text();
    } catch (IOException e) {
      return e.toString();
    }
  }
}
