package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transfers between shards while their primaries die or hand over (ADR 0096).
///
/// All clients use node 1, which stays. The accounts are in shards 2 and 3. Home is shard 1 if its
/// primary is on node 1, and otherwise shard 2.
@Tag("servers")
final class CrossShardFailoverTest {
  private static final int CLIENTS = 4;

  @TempDir Path folder;

  private volatile boolean isOver;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void transfersStayWholeAndAWaitingClientIsServed(boolean hasLocalHome) throws Exception {
    try (ProcessCluster nodes = new ProcessCluster(folder);
        ExecutorService threads = Executors.newCachedThreadPool()) {
      nodes.create();
      if (!hasLocalHome) {
        nodes.failOver(1);
      }
      List<Transfers> clients = new ArrayList<>();
      List<Future<?>> running = new ArrayList<>();
      try {
        for (int i = 0; i < CLIENTS; i++) {
          Transfers client = new Transfers(nodes.port(1), i);
          clients.add(client);
          running.add(threads.submit(client::run));
        }
        for (int victim : List.of(2, 3)) {
          awaitProgress(nodes, clients, running);
          nodes.kill(victim);
          awaitProgress(nodes, clients, running);
          nodes.start(victim);
          nodes.awaitWhole();
        }
        if (hasLocalHome) {
          assertThat(clients).as("unknown outcomes").allMatch(client -> client.unknown.get() == 0);
        }
        handOverWhileBlocked(nodes);
        awaitProgress(nodes, clients, running);
      } finally {
        isOver = true;
      }
      for (Future<?> each : running) {
        each.get();
      }

      for (Transfers client : clients) {
        long done = Long.parseLong(nodes.served(2, "GET", client.receipts).text());
        assertThat(done - client.acknowledged.get()).isBetween(0L, client.unknown.get());
      }
      long total = clients.stream().mapToLong(c -> balance(nodes, c.receipts)).sum();
      assertThat(List.of(balance(nodes, "{c}"), balance(nodes, "{a}")))
          .containsExactly(-total, total);
    }
  }

  /// Node 2 has the primaries of both shards, and hangs before the writes are sent (ADR 0101).
  @Test
  void writesThatWentToAHungPrimaryAreAppliedOnceByTheNext() throws Exception {
    try (ProcessCluster nodes = new ProcessCluster(folder)) {
      nodes.create();
      nodes.failOver(1);
      try (Wire single = Wire.connect(nodes.port(1));
          Wire across = Wire.connect(nodes.port(1))) {
        assertThat(single.call("INCR", "{c}single").text()).isEqualTo("1");
        assertThat(across.call("RPUSH", "{b}", "x", "y").text()).isEqualTo("2");
        assertThat(across.call("LMOVE", "{b}", "{c}", "LEFT", "LEFT").text()).isEqualTo("x");
        nodes.pause(2);
        single.send(List.of("INCR", "{c}single"));
        single.flush();

        assertThat(across.call("LMOVE", "{b}", "{c}", "LEFT", "LEFT").text()).isEqualTo("y");
        assertThat(single.read().text()).isEqualTo("2");
      }
      nodes.resume(2);
      nodes.awaitWhole();
      assertThat(nodes.served(2, "GET", "{c}single").text()).isEqualTo("2");
      assertThat(nodes.served(2, "LRANGE", "{c}", "0", "-1").text()).isEqualTo("[\"y\", \"x\"]");
    }
  }

  /// The same with the policy that leaves such writes in doubt.
  @Test
  void eachRequestOfABatchInDoubtGetsItsReply() throws Exception {
    try (ProcessCluster nodes = new ProcessCluster(folder).options("--write-policy=primary")) {
      nodes.create();
      nodes.failOver(1);
      try (Wire client = Wire.connect(nodes.port(1))) {
        assertThat(client.call("MSET", "{b}", "0", "{c}", "0").text()).isEqualTo("OK");
        nodes.pause(2);
        String requests = "MSET {b} 1 {c} 1; GET {b}; MULTI; INCR {b}; INCR {c}; EXEC; PING";
        for (String request : requests.split("; ")) {
          client.send(List.of(request.split(" ")));
        }

        for (String expected : "INDOUBT INDOUBT OK QUEUED QUEUED INDOUBT PONG".split(" ")) {
          assertThat(client.read().text()).startsWith(expected);
        }
      }
      nodes.resume(2);
      assertThat(nodes.served(1, "MGET", "{b}", "{c}").text()).isEqualTo("[\"0\", \"0\"]");
    }
  }

  /// Both shards change their primaries, so the wait moves wherever its home is.
  private static void handOverWhileBlocked(ProcessCluster nodes) throws IOException {
    try (Wire worker = Wire.connect(nodes.port(1))) {
      worker.send(List.of("BLPOP", "{c}jobs", "{a}jobs", "0"));
      worker.flush();
      nodes.failOver(2);
      nodes.failOver(3);
      nodes.served(1, "RPUSH", "{a}jobs", "job");
      assertThat(worker.read().text()).isEqualTo("[\"{a}jobs\", \"job\"]");
    }
  }

  private static long balance(ProcessCluster nodes, String key) {
    return Long.parseLong(nodes.served(3, "GET", key).text());
  }

  private static void awaitProgress(
      ProcessCluster nodes, List<Transfers> clients, List<Future<?>> running) {
    List<Long> before = clients.stream().map(client -> client.acknowledged.get()).toList();
    for (Transfers client : clients) {
      long wanted = before.get(clients.indexOf(client)) + 20;
      Patience.until(
          nodes::logs,
          () -> client.acknowledged.get() >= wanted || running.stream().anyMatch(Future::isDone));
    }
  }

  /// Moves one unit at a time, and counts it in a key of its own within the same transaction. All
  /// clients but the first pipeline their transactions.
  private final class Transfers {
    final String receipts;
    final AtomicLong acknowledged = new AtomicLong();
    final AtomicLong unknown = new AtomicLong();
    private final int port;
    private final int depth;

    Transfers(int port, int number) {
      this.port = port;
      this.depth = 1 + number;
      this.receipts = "{c}receipts" + number;
    }

    Void run() throws IOException {
      while (!isOver) {
        try (Wire wire = Wire.connect(port)) {
          while (!isOver) {
            transfer(wire);
            audit(wire);
          }
        } catch (IOException closed) {
          unknown.addAndGet(depth);
        }
      }
      return null;
    }

    private void transfer(Wire wire) throws IOException {
      List<String> requests = List.of("MULTI", "DECR {c}", "INCR {a}", "INCR " + receipts, "EXEC");
      for (int i = 0; i < depth * requests.size(); i++) {
        wire.send(List.of(requests.get(i % requests.size()).split(" ")));
      }
      for (int i = 0; i < depth; i++) {
        for (String expected : List.of("OK", "QUEUED", "QUEUED", "QUEUED")) {
          assertThat(wire.read().text()).isEqualTo(expected);
        }
        count(wire.read());
      }
    }

    private void count(WireReply reply) {
      if (!reply.isError()) {
        assertBalanced(reply);
        acknowledged.incrementAndGet();
      } else if (reply.text().startsWith("INDOUBT")) {
        unknown.incrementAndGet();
      } else {
        assertThat(reply.text()).contains("SHARDDOWN");
      }
    }

    private void audit(Wire wire) throws IOException {
      WireReply reply = wire.call("MGET", "{c}", "{a}");
      if (!reply.isError() && acknowledged.get() > 0) {
        assertBalanced(reply);
      }
    }

    private static void assertBalanced(WireReply balances) {
      assertThat(balances.children().getFirst().text())
          .isEqualTo("-" + balances.children().get(1).text());
    }
  }
}
