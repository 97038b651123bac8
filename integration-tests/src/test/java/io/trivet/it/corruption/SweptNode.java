package io.trivet.it.corruption;

import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.ServerProcess;
import io.trivet.it.wire.Wire;
import io.trivet.raft.peer.FreePort;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// One node of the cluster whose files are corrupted.
///
/// @param port the node port; those of the three shards follow it
record SweptNode(String id, Path data, int port, int metricsPort, ServerProcess process) {
  private static final int HEAP_MB = 256;
  private static final int SHARDS = 3;
  private static final int COPIES = 2;

  /// A node that is not started yet.
  static SweptNode in(Path folder, String id, String appendfsync) throws IOException {
    Path data = folder.resolve(id);
    int port = portWithFreeSuccessors();
    int metricsPort = portWithFreeSuccessors();
    Path file =
        Files.write(
            folder.resolve(id + ".conf"),
            List.of(
                "bind 127.0.0.1",
                "port " + port,
                "metrics-port " + metricsPort,
                "cluster-enabled yes",
                "cluster-port " + portWithFreeSuccessors(),
                "node-id " + id,
                "dir " + data,
                "appendfsync " + appendfsync,
                "io-threads 1",
                "log-ring-size 1mb",
                "wal-segment-size 1mb",
                "wal-keep-size 2mb",
                "group-promise-ms 1500",
                "group-election-timeout-ms 1000"));
    List<String> command = NodeProcess.kv(HEAP_MB);
    command.addAll(List.of("server", file.toString()));
    ServerProcess process = new ServerProcess(id, command, port, folder.resolve(id + ".log"));
    return new SweptNode(id, data, port, metricsPort, process);
  }

  /// Ports are drawn ten apart, so that no row overlaps another.
  private static int portWithFreeSuccessors() {
    while (true) {
      int port = FreePort.any();
      if (port % 10 == 0 && isFree(port + 1) && isFree(port + 2) && isFree(port + SHARDS)) {
        return port;
      }
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException taken) {
      return false;
    }
  }

  String address() {
    return "127.0.0.1:" + port;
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
