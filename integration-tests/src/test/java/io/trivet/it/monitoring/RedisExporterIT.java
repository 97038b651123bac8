package io.trivet.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.cluster.KvCluster;
import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import io.trivet.raft.peer.FreePort;
import io.trivet.raft.peer.PortLease;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Debian's prometheus-redis-exporter, which scrapes the node ports of a real cluster.
@Tag("prometheus")
final class RedisExporterIT {
  private static final int KEYS = 300;
  private static final int PROMISE_MS = 3_000;

  @AutoClose private final PortLease lease = PortLease.block();
  private final List<Integer> ports =
      List.of(lease.first(), lease.first() + 100, lease.first() + 200);
  private final String address = "127.0.0.1:" + FreePort.any();

  @Test
  void sumsOverNodesAreRightAlsoWhileOneIsDown(@TempDir Path directory) throws IOException {
    KvCluster cluster = new KvCluster(directory);
    Process exporter =
        new ProcessBuilder(
                "prometheus-redis-exporter",
                "-redis.addr=redis://127.0.0.1:" + lease.first(),
                "-web.listen-address=" + address)
            .inheritIO()
            .start();
    try {
      cluster.start(lease.first(), PROMISE_MS);
      Patience.until(() -> "the exporter answers", () -> sum(scrape(ports), "redis_up") == 3);
      checkSums(ports);

      KvCluster.kill(ports.getLast()); // now one node has two primaries
      checkSums(ports.subList(0, 2));
    } finally {
      exporter.destroyForcibly().onExit().join();
      cluster.stop();
    }
  }

  private void checkSums(List<Integer> nodes) throws IOException {
    try (Wire client = Wire.connect(nodes.getFirst())) {
      Patience.until(() -> "all shards take writes", () -> !client.call("FLUSHALL").isError());
      client.call("CONFIG", "RESETSTAT");
      for (int i = 0; i < KEYS; i++) {
        client.call("GET", "page:" + i);
        client.call("INCR", "page:" + i);
        client.call("GET", "page:" + i);
      }
    }
    List<String> lines = scrape(nodes);
    assertThat(sum(lines, "redis_up")).isEqualTo(nodes.size());
    assertThat(sum(lines, "redis_keyspace_hits_total")).isEqualTo(KEYS);
    assertThat(sum(lines, "redis_keyspace_misses_total")).isEqualTo(KEYS);
    assertThat(sum(lines, "redis_commands_total{cmd=\"incr\"}")).isEqualTo(KEYS);
    assertThat(lines)
        .filteredOn(line -> line.startsWith("redis_slowlog_length "))
        .hasSameSizeAs(nodes);
  }

  private List<String> scrape(List<Integer> nodes) throws IOException {
    List<String> lines = new ArrayList<>();
    for (int port : nodes) {
      URI uri = URI.create("http://" + address + "/scrape?target=redis://127.0.0.1:" + port);
      try (InputStream page = uri.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
        lines.addAll(new String(page.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
      }
    }
    return lines;
  }

  private static long sum(List<String> lines, String series) {
    return lines.stream()
        .filter(line -> line.startsWith(series + " "))
        .mapToLong(line -> Long.parseLong(line.substring(series.length() + 1)))
        .sum();
  }
}
