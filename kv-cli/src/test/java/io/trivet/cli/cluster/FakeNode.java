package io.trivet.cli.cluster;

import io.trivet.cli.resp.ScriptedServer;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// A node that waits for a cluster, as far as CLUSTER goes.
final class FakeNode implements AutoCloseable {
  private final ScriptedServer server;
  private final String self;
  private final AtomicInteger adoptions = new AtomicInteger();
  private volatile String map = "";
  private volatile String refusal = "";
  private volatile String info = "process_id:7\r\n";

  /// @param self what it says of itself
  FakeNode(String self) throws IOException {
    this.self = self;
    this.server = new ScriptedServer(this::answer);
  }

  /// As a user names it.
  String address() {
    return "127.0.0.1:" + server.port();
  }

  /// The map that it was given.
  ClusterMap map() throws MalformedMapException {
    return MapText.decode(map);
  }

  FakeNode having(ClusterMap given) {
    map = MapText.encode(given);
    return this;
  }

  void tlsDistance(int distance) {
    info += "cluster_tls_port_distance:" + distance + "\r\n";
  }

  /// Adds lines to its INFO.
  void reports(String... lines) {
    info += String.join("\r\n", lines) + "\r\n";
  }

  FakeNode refusing(String reason) {
    refusal = reason;
    return this;
  }

  /// How often it was given a map.
  int adoptions() {
    return adoptions.get();
  }

  @Override
  public void close() throws IOException {
    server.close();
  }

  private String answer(List<String> words) {
    if (!words.getFirst().equals("CLUSTER")) {
      return bulk(info);
    }
    return switch (words.get(1)) {
      case "SELF" -> bulk(self);
      case "MAP" -> map.isEmpty() ? "$-1\r\n" : bulk(map);
      case "INFO" ->
          bulk(
              "cluster_state:%s\r\ncluster_slots_pfail:0\r\ncluster_slots_fail:0\r\n"
                  .formatted(map.isEmpty() ? "fail" : "ok"));
      default -> adopt(words.get(2));
    };
  }

  private String adopt(String text) {
    adoptions.incrementAndGet();
    if (!refusal.isEmpty()) {
      return "-ERR " + refusal + "\r\n";
    }
    if (!map.isEmpty() && !map.equals(text)) {
      return "-ERR this node is in another cluster\r\n";
    }
    map = text;
    return "+OK\r\n";
  }

  private static String bulk(String text) {
    return "$%d\r\n%s\r\n".formatted(text.getBytes(StandardCharsets.UTF_8).length, text);
  }
}
