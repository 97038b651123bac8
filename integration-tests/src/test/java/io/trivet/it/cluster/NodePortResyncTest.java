package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each copy on a node takes a full resync, and clients of that node's port notice nothing.
@Tag("servers")
final class NodePortResyncTest {
  private static final String SCRIPT = "return redis.call('incr', KEYS[1])";
  private static final String VALUE = "x".repeat(10_000);
  private static final String[] SMALL_WAL = {
    "--wal-keep-size=0", "--checkpoint-interval-ms=250", "--log-ring-size=1mb", "--scrub-rate=0"
  }; // else the last copy keeps its WAL until a scrub pass has ended

  /// Keys of shards 1 and 3, whose copies are on node 1.
  private static final List<String> KEYS = List.of("bar", "foo");

  @TempDir Path folder;

  @Test
  void connectionsKeepTheirStateAndSeeNoError() throws IOException {
    try (ProcessCluster nodes = new ProcessCluster(folder).options(SMALL_WAL)) {
      nodes.create();
      try (Wire client = Wire.connect(nodes.port(1));
          Wire queued = Wire.connect(nodes.port(1));
          Wire subscriber = Wire.connect(nodes.port(1))) {
        client.call("SELECT", "2");
        client.call("CLIENT", "SETNAME", "worker");
        String sha = client.call("SCRIPT", "LOAD", SCRIPT).text();
        queued.call("MULTI");
        queued.call("INCR", "queued");
        subscriber.call("SUBSCRIBE", "news");

        fallBehind(nodes);
        long[] calls = {0};
        Patience.until(
            nodes::logs,
            () -> {
              increment(client, sha, ++calls[0]);
              return restarts(nodes) >= KEYS.size() && nodes.kv("status @1").exitCode() == 0;
            });

        increment(client, sha, ++calls[0]);
        assertThat(client.call("CLIENT", "INFO").text()).contains("name=worker", "db=2");
        assertThat(queued.call("EXEC").text()).isEqualTo("[:1]");
        assertThat(client.call("PUBLISH", "news", "done").text()).isEqualTo("1");
        assertThat(subscriber.read().text()).contains("done");
      }
    }
  }

  /// A broken connection fails the test; [Patience] would take it for "not yet".
  private static void increment(Wire client, String sha, long expected) {
    for (String key : KEYS) {
      try {
        assertThat(client.call("EVALSHA", sha, "1", key).text()).isEqualTo("" + expected);
      } catch (IOException e) {
        throw new AssertionError("the node port closed a connection", e);
      }
    }
  }

  /// Pauses node 1 until the other copies have dropped the WAL that it lacks.
  private static void fallBehind(ProcessCluster nodes) {
    nodes.pause(1);
    try {
      dropWal(nodes, "bar", nodes.port(2) + 1);
      dropWal(nodes, "foo", nodes.port(3) + 3);
    } finally {
      nodes.resume(1);
    }
  }

  private static void dropWal(ProcessCluster nodes, String key, int shardPort) {
    nodes.served(2, "SET", key, VALUE);
    long[] end = {-1};
    Patience.until(
        () -> "the WAL of port " + shardPort + " is dropped" + nodes.logs(),
        () -> {
          try (Wire primary = Wire.connect(shardPort)) {
            if (field(primary, "connected_slaves") > 0) {
              return false; // an open link would deliver the WAL from its buffers
            }
            if (end[0] < 0) {
              end[0] = field(primary, "master_repl_offset");
            }
            for (int i = 0; i < 100; i++) {
              primary.call("SET", key, VALUE);
            }
            return field(primary, "repl_backlog_first_byte_offset") > end[0];
          }
        });
  }

  private static long field(Wire primary, String name) throws IOException {
    String info = primary.call("INFO", "replication").text();
    return Long.parseLong(info.replaceAll("(?s).*\n" + name + ":(\\d+).*", "$1"));
  }

  private static long restarts(ProcessCluster nodes) {
    return Stream.of(1, 3)
        .filter(shard -> nodes.log(1).contains("shard " + shard + " restarting the member"))
        .count();
  }
}
