package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Concurrent requests across shards that together exceed the heap take turns (ADR 0094).
@Tag("servers")
final class CrossShardHeapTest {
  private static final int CLIENTS = 100;

  @Test
  void manyLargeRequestsAllSucceed(@TempDir Path folder) throws Exception {
    try (ProcessCluster nodes = new ProcessCluster(folder)) {
      nodes.create();
      String small = "s".repeat(200_000);
      String large = "l".repeat(1_500_000);

      callAtOnce(nodes, CLIENTS, reply -> reply.text().equals("OK"), mset(small));
      callAtOnce(nodes, 1, reply -> reply.text().equals("OK"), mset(large));
      callAtOnce(
          nodes,
          CLIENTS,
          reply -> reply.children().stream().filter(each -> each.text().equals(large)).count() == 3,
          "MGET",
          "{a}",
          "{b}",
          "{c}");
    }
  }

  private static String[] mset(String value) {
    return new String[] {"MSET", "{a}", value, "{b}", value, "{c}", value};
  }

  private static void callAtOnce(
      ProcessCluster nodes, int clients, Predicate<WireReply> isExpected, String... words)
      throws Exception {
    List<Callable<String>> calls = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      calls.add(() -> {
        try (Wire wire = Wire.connect(nodes.port(1))) {
          WireReply reply = wire.call(words);
          return isExpected.test(reply) ? "" : reply.toString();
        }
      });
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var unexpected : threads.invokeAll(calls)) {
        assertThat(unexpected.get()).isEmpty();
      }
    }
  }
}
