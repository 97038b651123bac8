package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Transactions across shards that change cold values do not outrun the checkpoints.
@Timeout(300)
@Tag("small-machines")
final class ColdWritesAcrossShardsTest {
  private static final int LIMIT_MB = 8;
  private static final int VALUE_BYTES = 700_000;
  private static final int KEYS_PER_SHARD = 300;
  private static final int CLIENTS = 12;
  private static final List<String> HASH_TAGS = List.of("{a}", "{b}");

  @TempDir private Path folder;
  @AutoClose private ProcessCluster cluster;

  @BeforeEach
  void createAndFill() {
    cluster = new ProcessCluster(folder).options("--maxmemory=" + LIMIT_MB + "mb");
    cluster.create();
    byte[] bytes = new byte[VALUE_BYTES];
    new Random(1).nextBytes(bytes); // incompressible, so that checkpoints take their time
    String value = new String(bytes, StandardCharsets.ISO_8859_1);
    for (int i = 0; i < KEYS_PER_SHARD; i++) {
      for (String tag : HASH_TAGS) {
        assertThat(cluster.served(1, "SET", tag + i, value).text()).isEqualTo("OK");
      }
    }
  }

  @Test
  void memoryStaysNearItsLimit() throws Exception {
    try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<Long>> clients =
          IntStream.range(0, CLIENTS).<Callable<Long>>mapToObj(i -> () -> rename(i)).toList();
      long peakBytes = 0;
      for (Future<Long> peak : pool.invokeAll(clients)) {
        peakBytes = Math.max(peakBytes, peak.get());
      }
      // Besides the limit, each client may have loaded a value in both shards.
      assertThat(peakBytes >> 20).as("the peak in MiB").isLessThan(4 * LIMIT_MB);
    }
  }

  /// Renames one client's keys, and returns the most memory that it saw its node use.
  private long rename(int client) throws IOException {
    long peakBytes = 0;
    try (Wire wire = cluster.connect(1 + client % ProcessCluster.FIRST_NODES.size())) {
      for (int i = client; i < KEYS_PER_SHARD; i += CLIENTS) {
        wire.call("MULTI");
        for (String tag : HASH_TAGS) {
          wire.call("RENAME", tag + i, tag + "new" + i);
        }
        WireReply reply = wire.call("EXEC");
        assertThat(reply.children())
            .as("%s", reply)
            .extracting(WireReply::text)
            .containsExactly("OK", "OK");
        peakBytes = Math.max(peakBytes, wire.usedMemory());
      }
    }
    return peakBytes;
  }
}
