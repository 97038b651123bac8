package io.trivet.it.nemesis;

import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import io.trivet.raft.map.MapText;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Requests to an [ElasticCluster] beside the history, as its tools send them: to any node, and
/// again until the answer is definite.
///
/// Threads: any.
record ClusterRequests(Scene scene) {
  private static final int CONNECT_MS = 500;
  private static final int PATIENCE_MS = 15_000;
  private static final long RETRY_MS = 100;
  private static final long ANSWERED_WITHIN_NS = TimeUnit.SECONDS.toNanos(120);
  private static final String REFUSED = "ERR cannot change the cluster";

  /// Plans a request and applies it exactly once.
  ///
  /// @return the operation's id, 0 if it opens none; empty if it is refused or has nothing to do
  OptionalLong apply(List<String> request) throws InterruptedException {
    WireReply reply = insist(Command.behind(List.of("CLUSTER", "PLAN"), request));
    if (field(reply, "result").equals("planned")) {
      List<String> words = Command.behind(List.of("CLUSTER", "APPLY"), request);
      reply = insist(Command.behind(words, List.of("AFTER", field(reply, "after"))));
    }
    if (reply.isError() && !reply.text().startsWith(REFUSED)) {
      scene.note(request.getFirst() + " answered " + reply.text());
    }
    scene.record(String.join(" ", request) + ": " + String.join(" ", reply.text().split("\r\n")));
    String operation = field(reply, "operation");
    return operation.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(operation));
  }

  private static String field(WireReply reply, String name) {
    return reply
        .text()
        .lines()
        .filter(line -> line.startsWith(name + ":"))
        .map(line -> line.substring(name.length() + 1))
        .findFirst()
        .orElse("");
  }

  /// Tells a spare node to join, and returns its offer. Null if it cannot now.
  @Nullable String offer(Member spare) throws InterruptedException {
    ElasticCluster cluster = ElasticCluster.of(scene);
    String address = cluster.nodes().address(spare.number());
    String host = address.substring(0, address.lastIndexOf(':'));
    WireReply reply =
        ask(spare.number(), List.of("CLUSTER", "JOIN", host, MapText.encode(cluster.map())));
    if (reply != null && reply.isError()) {
      scene.record(spare + " cannot join: " + reply.text());
    }
    return reply == null || reply.isError() ? null : reply.text();
  }

  /// Sends a request that may be repeated to the nodes in turn, until one has done or refused it.
  ///
  /// @throws IllegalStateException if none does for minutes
  WireReply insist(List<String> words) throws InterruptedException {
    long beginNs = System.nanoTime();
    WireReply reply = null;
    for (int attempt = 0; System.nanoTime() - beginNs < ANSWERED_WITHIN_NS; attempt++) {
      List<Integer> hosts = scene.target().hosts(0);
      reply = hosts.isEmpty() ? null : ask(hosts.get(attempt % hosts.size()), words);
      if (reply != null && !isTemporary(reply)) {
        return reply;
      }
      Nemesis.last(RETRY_MS);
    }
    throw new IllegalStateException("no node answers " + words.subList(0, 2) + ": " + reply);
  }

  private static boolean isTemporary(WireReply reply) {
    String text = reply.text();
    return reply.isError()
        && (Refused.isDefinite(text) || text.startsWith("TRYAGAIN") || text.startsWith("INDOUBT"));
  }

  /// Null if the node does not answer.
  @Nullable WireReply ask(int number, List<String> words) throws InterruptedException {
    Ground ground = scene.ground();
    AtomicReference<@Nullable WireReply> reply = new AtomicReference<>();
    try {
      ground.asClient(() -> {
        try (Wire wire = Wire.connect(ground.client(number), CONNECT_MS, PATIENCE_MS)) {
          reply.set(wire.login(scene.target().password()).call(words.toArray(String[]::new)));
        }
      });
    } catch (IOException unreachable) {
      return null;
    }
    return reply.get();
  }

  /// The map and the leader's view, to understand a change that does not end.
  String state() throws InterruptedException {
    ElasticCluster cluster = ElasticCluster.of(scene);
    WireReply progress = ask(cluster.hosts(0).getFirst(), List.of("CLUSTER", "PROGRESS"));
    return "\n" + MapText.encode(cluster.map()) + (progress == null ? "" : progress.text());
  }
}
