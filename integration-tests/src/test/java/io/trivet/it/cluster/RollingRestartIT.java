package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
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
  private static final List<Integer> NODES = List.of(1, 2, 3);

  /// Hash tags of the three shards.
  private static final List<String> TAGS = List.of("{b}", "{c}", "{a}");

  private static final int CLIENT_TIMEOUT_MS = 60_000;
  private static final int WRITES_PER_STEP = 300;

  @TempDir private Path folder;

  @AutoClose private ProcessCluster cluster;
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

  @BeforeEach
  void configure() {
    cluster = new ProcessCluster(folder).serverDefaults();
  }

  @Test
  void clientsOfTheOtherNodesSeeNoErrorAndNothingIsLost() throws Exception {
    NODES.forEach(cluster::launch);
    Patience.until(
        cluster::logs, () -> readiness(1) == 503 && readiness(2) == 503 && readiness(3) == 503);
    cluster.done("create @1 @2 @3 --yes");
    NODES.forEach(this::awaitReady);

    for (int node : NODES) {
      restart(node);
    }

    try (Jedis client = connect(1)) {
      acknowledged.forEach(
          (key, count) -> assertThat(client.get(key)).as(key).isEqualTo("" + count));
    }
    assertThat(cluster.logs()).doesNotContain("TIMED_OUT", "NO_MAJORITY_LEFT");
  }

  private void restart(int node) throws IOException, InterruptedException {
    List<Integer> others = NODES.stream().filter(other -> other != node).toList();
    List<Writer> writers = new ArrayList<>();
    others.forEach(other -> TAGS.forEach(tag -> writers.add(new Writer(other, tag + other))));
    try {
      long beforeMs = longestPauseMs(writers);
      assertThat(cluster.process(node).terminate()).isZero();
      long stopMs = longestPauseMs(writers);
      for (int other : others) {
        assertThat(readiness(other))
            .as("/ready of n%d while n%d is down", other, node)
            .isEqualTo(200);
      }
      cluster.launch(node);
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
    assertThat(writers).allSatisfy(writer -> assertThat(writer.failure).as(cluster::logs).isNull());
  }

  /// Lets each writer go on for a while; the longest wait for a reply since the last call.
  private long longestPauseMs(List<Writer> writers) {
    List<Long> before = writers.stream().map(Writer::count).toList();
    for (Writer writer : writers) {
      long goal = before.get(writers.indexOf(writer)) + WRITES_PER_STEP;
      Patience.until(cluster::logs, () -> writer.count() >= goal || writer.failure != null);
    }
    return TimeUnit.NANOSECONDS.toMillis(
        writers.stream().mapToLong(writer -> writer.longestNs.getAndSet(0)).max().orElseThrow());
  }

  private void awaitReady(int node) {
    Patience.until(cluster::logs, () -> readiness(node) == 200);
  }

  private int readiness(int node) throws IOException {
    URI page = URI.create("http://127.0.0.1:" + cluster.metricsPort(node) + "/ready");
    HttpURLConnection request = (HttpURLConnection) page.toURL().openConnection(Proxy.NO_PROXY);
    try {
      return request.getResponseCode();
    } finally {
      request.disconnect();
    }
  }

  private Jedis connect(int node) {
    return new Jedis("127.0.0.1", cluster.port(node), CLIENT_TIMEOUT_MS);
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
