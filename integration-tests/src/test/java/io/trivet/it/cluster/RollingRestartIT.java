package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.cluster.Cluster;
import io.trivet.it.group.Patience;
import io.trivet.it.process.KvCall;
import io.trivet.it.process.KvCommand;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.ServerProcess;
import io.trivet.raft.peer.FreePort;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/// The nodes of a cluster are restarted one after the other as an orchestrator does it: SIGTERM,
/// start, and the next one when `/ready` answers 200. Plain clients of the other nodes, which never
/// retry, write to every shard meanwhile.
@Tag("servers")
final class RollingRestartIT {
  private static final int PORT = FreePort.any() - 10_000;
  private static final List<Integer> NODES = List.of(1, 2, 3);

  /// Hash tags of the three shards.
  private static final List<String> TAGS = List.of("{b}", "{c}", "{a}");

  private static final int HEAP_MB = 256;
  private static final int CLIENT_TIMEOUT_MS = 60_000;
  private static final int WRITES_PER_STEP = 300;

  @TempDir private Path folder;
  private final Map<Integer, ServerProcess> nodes = new TreeMap<>();
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

  @AfterEach
  void stop() {
    nodes.values().forEach(ServerProcess::close);
  }

  @Test
  void clientsOfTheOtherNodesSeeNoErrorAndNothingIsLost() throws Exception {
    NODES.forEach(this::launch);
    Patience.until(
        this::logs, () -> readiness(1) == 503 && readiness(2) == 503 && readiness(3) == 503);
    KvCommand create =
        KvCall.run(
            new Cluster(), "create", "--yes", "--wait=240", address(1), address(2), address(3));
    assertThat(create.exitCode()).as(create.output()).isZero();
    NODES.forEach(this::awaitReady);

    for (int node : NODES) {
      restart(node);
    }

    try (Jedis client = connect(1)) {
      acknowledged.forEach(
          (key, count) -> assertThat(client.get(key)).as(key).isEqualTo("" + count));
    }
    assertThat(logs()).doesNotContain("TIMED_OUT", "NO_MAJORITY_LEFT");
  }

  private void restart(int node) throws IOException, InterruptedException {
    List<Integer> others = NODES.stream().filter(other -> other != node).toList();
    List<Writer> writers = new ArrayList<>();
    others.forEach(other -> TAGS.forEach(tag -> writers.add(new Writer(other, tag + other))));
    try {
      long beforeMs = longestPauseMs(writers);
      assertThat(nodes.get(node).terminate()).isZero();
      long stopMs = longestPauseMs(writers);
      for (int other : others) {
        assertThat(readiness(other))
            .as("/ready of n%d while n%d is down", other, node)
            .isEqualTo(200);
      }
      nodes.get(node).launch();
      awaitReady(node);
      long startMs = longestPauseMs(writers);
      System.out.printf(
          "restart of n%d: longest pause %d ms before, %d ms at its stop, %d ms at its start%n",
          node, beforeMs, stopMs, startMs);
    } finally {
      for (Writer writer : writers) {
        writer.end();
      }
    }
    assertThat(writers).allSatisfy(writer -> assertThat(writer.failure).as(this::logs).isNull());
  }

  /// Lets each writer go on for a while; the longest wait for a reply since the last call.
  private long longestPauseMs(List<Writer> writers) {
    for (Writer writer : writers) {
      long goal = writer.count() + WRITES_PER_STEP;
      Patience.until(this::logs, () -> writer.count() >= goal || writer.failure != null);
    }
    return TimeUnit.NANOSECONDS.toMillis(
        writers.stream().mapToLong(writer -> writer.longestNs.getAndSet(0)).max().orElseThrow());
  }

  private void launch(int node) {
    List<String> command = NodeProcess.command(HEAP_MB);
    command.addAll(List.of("--cluster-enabled=yes", "--node-id=n" + node, "--port=" + port(node)));
    command.add("--dir=" + folder.resolve("n" + node));
    nodes.put(
        node, new ServerProcess("n" + node, command, port(node), folder.resolve(node + ".log")));
    nodes.get(node).launch();
  }

  private void awaitReady(int node) {
    Patience.until(this::logs, () -> readiness(node) == 200);
  }

  private static int readiness(int node) throws IOException {
    URI page = URI.create("http://127.0.0.1:" + (port(node) + 3_000) + "/ready");
    HttpURLConnection request = (HttpURLConnection) page.toURL().openConnection(Proxy.NO_PROXY);
    try {
      return request.getResponseCode();
    } finally {
      request.disconnect();
    }
  }

  private String logs() {
    return String.join("\n", nodes.values().stream().map(ServerProcess::log).toList());
  }

  private static Jedis connect(int node) {
    return new Jedis("127.0.0.1", port(node), CLIENT_TIMEOUT_MS);
  }

  private static int port(int node) {
    return PORT + 10 * node;
  }

  private static String address(int node) {
    return "127.0.0.1:" + port(node);
  }

  /// Increments one counter over one connection; a write that is lost or repeated shows at once.
  private final class Writer {
    final AtomicLong longestNs = new AtomicLong();
    volatile @Nullable String failure;
    private final String key;
    private final Thread thread;
    private volatile boolean isOver;

    Writer(int node, String key) {
      this.key = key;
      this.thread = Thread.ofPlatform().start(() -> write(node));
    }

    long count() {
      return acknowledged.getOrDefault(key, 0L);
    }

    void end() throws InterruptedException {
      isOver = true;
      thread.join();
    }

    private void write(int node) {
      try (Jedis client = connect(node)) {
        while (!isOver && failure == null) {
          long sentNs = System.nanoTime();
          long value = client.incr(key);
          longestNs.accumulateAndGet(System.nanoTime() - sentNs, Math::max);
          if (value != count() + 1) {
            failure = "%s is %d after %d".formatted(key, value, count());
          }
          acknowledged.put(key, value);
        }
      } catch (JedisException e) {
        failure = "%s through n%d: %s".formatted(key, node, e);
      }
    }
  }
}
