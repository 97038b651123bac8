package io.trivet.it.corruption;

import io.trivet.it.cluster.ProcessCluster;
import io.trivet.it.process.ServerProcess;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/// One node of the cluster whose files are corrupted.
///
/// @param port the node port; those of the three shards follow it
record SweptNode(String id, Path data, int port, int metricsPort, ServerProcess process) {
  private static final int SHARDS = 3;
  private static final int COPIES = 2;

  /// A node that the cluster has started.
  static SweptNode of(ProcessCluster cluster, int node) {
    return new SweptNode(
        "n" + node,
        cluster.directory(node),
        cluster.port(node),
        cluster.metricsPort(node),
        cluster.process(node));
  }

  Wire connect() throws IOException {
    return Wire.connect(new InetSocketAddress("127.0.0.1", port), 1_000, 10_000);
  }

  /// Starts the process, unless it was started before: one that has exited stays down.
  void start() {
    if (!process.isRunning() && process.endedWith().isEmpty()) {
      process.launch();
    }
  }

  /// Whether it is ready, and each shard has two copies in sync as it sees them.
  ///
  /// @throws IOException while it is not ready
  boolean isRedundant() throws IOException {
    String _ = page("/ready");
    return count("trivet_group_in_sync_members", COPIES) == SHARDS;
  }

  /// Whether both of its copies have passed a whole scrub.
  boolean isScrubbed() throws IOException {
    String page = page("/metrics");
    return values(page, "trivet_scrub_passes_total").stream().filter(n -> n > 0).count() == COPIES
        && values(page, "trivet_copy_corrupt").stream().allMatch(flag -> flag == 0);
  }

  private long count(String metric, int value) throws IOException {
    return values(page("/metrics"), metric).stream().filter(each -> each == value).count();
  }

  private static List<Double> values(String page, String metric) {
    return page.lines()
        .filter(line -> line.startsWith(metric + "{"))
        .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
        .toList();
  }

  private String page(String path) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + metricsPort + path);
    try (InputStream body = uri.toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
