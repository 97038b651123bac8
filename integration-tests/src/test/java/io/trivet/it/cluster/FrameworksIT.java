package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.process.NodeProcess;
import io.trivet.raft.peer.PortLease;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Job queues, locks, sessions, caches and limiters that know nothing but one address. What each
/// was given before a kill -9 it has after it, and it goes on.
@Tag("clients")
@Timeout(300)
final class FrameworksIT {
  @AutoClose private static final PortLease LEASE = PortLease.block();
  private static final int PROMISE_MS = 3_000;

  private final Map<String, Framework> frameworks = new LinkedHashMap<>();

  @TempDir Path folder;

  @AfterEach
  void close() {
    frameworks.values().forEach(Framework::close);
  }

  @Test
  void workThroughARestartOfASingleNode() throws Exception {
    try (NodeProcess node = NodeProcess.start(folder)) {
      connect(node.port(), node.port());
      fetchAll(leaveAll("first"), "first");
      Map<String, String> tickets = leaveAll("before");
      node.kill();
      node.restart();
      fetchAll(tickets, "before");
      fetchAll(leaveAll("after"), "after");
    }
  }

  /// Subscribers keep their connections here, so they must miss nothing after the failover.
  @Test
  void workThroughAFailoverOnThreeShardsWithoutHashTags() throws Exception {
    int killedPort = LEASE.first();
    KvCluster cluster = new KvCluster(folder);
    try {
      cluster.start(killedPort, PROMISE_MS);
      int port = killedPort + 100;
      int otherPort = killedPort + 200;
      connect(port, otherPort);
      frameworks.put("expiry events", Framework.python("expiry", port, otherPort));
      frameworks.put("Socket.IO", Framework.node("socketio", port, otherPort));
      cluster.awaitWhole();
      Map<String, String> colocated = leaveAll("first");
      // This moves the queues, and from here on their requests span shards.
      assertThat(cluster.kv("colocate", "--remove", "bull:*:", "celery$", "rq:*", "typo:").output())
          .contains("Placement rules:", "There is no rule typo:")
          .doesNotContain("bull", "celery", " rq:");
      cluster.awaitWhole();
      fetchAll(colocated, "first");
      Map<String, String> tickets = leaveAll("before");
      KvCluster.kill(killedPort);
      fetchAll(tickets, "before");
      fetchAll(leaveAll("after"), "after");
    } finally {
      close();
      frameworks.clear();
      cluster.stop();
    }
  }

  private void connect(int port, int otherPort) {
    ClientProcess.install();
    frameworks.put("Celery", Framework.python("celery", port, otherPort));
    frameworks.put("RQ", Framework.python("rq", port, otherPort));
    frameworks.put("redis-py's lock", Framework.python("lock", port, otherPort));
    frameworks.put("redis-py's pipelines", Framework.python("pipelines", port, otherPort));
    frameworks.put("django-redis", Framework.python("django", port, otherPort));
    frameworks.put("BullMQ", Framework.node("bullmq", port, otherPort));
    frameworks.put("rate-limiter-flexible", Framework.node("limiter", port, otherPort));
    frameworks.put("connect-redis", Framework.node("sessions", port, otherPort));
    frameworks.put("Sidekiq", Framework.sidekiq(port, otherPort));
    frameworks.put("Redisson", new RedissonObjects(port));
    frameworks.put("Spring", new SpringStores(port));
  }

  private Map<String, String> leaveAll(String text) throws Exception {
    Map<String, String> tickets = new LinkedHashMap<>();
    for (String name : frameworks.keySet()) {
      tickets.put(name, frameworks.get(name).leave(text));
    }
    return tickets;
  }

  private void fetchAll(Map<String, String> tickets, String text) throws Exception {
    for (String name : frameworks.keySet()) {
      assertThat(frameworks.get(name).fetch(tickets.get(name))).as(name).isEqualTo(text);
    }
  }
}
