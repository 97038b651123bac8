package io.trivet.it.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.cluster.ProcessCluster;
import io.trivet.it.group.Patience;
import io.trivet.it.mirror.TestSite;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Prints the figures of one shard with two copies over SeaweedFS, and asserts only counts.
/// `-Dtrivet.tier.mb=N` sets the size of the data.
@Tag("s3")
final class TierFiguresIT {
  private static final long BYTES = Long.getLong("trivet.tier.mb", 256) << 20;
  private static final int KEYS = (int) (BYTES / ColdData.VALUE_BYTES);
  private static final long LOCAL_BYTES = BYTES / 16;
  private static final int BATCH = 64;
  private static final int SECONDS = 10;

  @TempDir private Path folder;

  @Test
  void copiesSharePacksAndAColdReadTakesOneRequest() throws Exception {
    try (Seaweed store = new Seaweed(folder.resolve("store"));
        ProcessCluster cluster =
            new ProcessCluster(folder).command(_ -> store.confined(NodeProcess.command(512)))) {
      store.createBucket();
      cluster
          .options(
              "--tier-to=" + Seaweed.LOCATION,
              "--tier-local-size=" + LOCAL_BYTES,
              "--maxmemory=" + LOCAL_BYTES / 2)
          .create("--shards=1");
      int port = cluster.port(1);
      long startNs = System.nanoTime();
      load(port, 0, KEYS);
      for (int node = 1; node <= 2; node++) {
        TierInfo info = new TierInfo(cluster.port(node));
        info.await("remote_bytes", bytes -> bytes > BYTES - 2 * LOCAL_BYTES);
        info.await("local_bytes", bytes -> bytes <= LOCAL_BYTES);
        System.out.printf(
            "| Copy %d: checkpoint, which a new copy receives; rate of writing and moving | %d MiB; %.1f MiB/s |%n",
            node,
            info.get("local_bytes") >> 20,
            (info.get("remote_bytes") >> 20) * 1e9 / (System.nanoTime() - startNs));
      }
      System.out.printf(
          "| Bucket size against live data | %.2f |%n", store.packBytes() / (double) BYTES);
      assertThat(store.packBytes()).isLessThan(BYTES * 13 / 10);

      read(port, KEYS);
      read(port, KEYS); // warms the JVM up
      long before = store.proxy.packReads();
      long gets = read(port, KEYS);
      long requests = store.proxy.packReads() - before;
      System.out.printf(
          "| Random GETs per second of 50 clients; requests per GET | %,d; %.2f |%n",
          gets / SECONDS, requests / (double) gets);
      assertThat(requests).isBetween(gets / 2, gets * 11 / 10);

      System.out.printf(
          "| Moving %,d MiB more out of both copies, without writes | %.1f MiB/s |%n",
          BYTES / 2 >> 20, uploadRate(cluster));

      read(port, BATCH);

      store.proxy.set(StoreProxy.Mode.HUNG);
      Patience.until(
          () -> "TIERDOWN",
          () ->
              new TestSite(port)
                  .ask("GET " + ThreadLocalRandom.current().nextInt(KEYS))
                  .startsWith("TIERDOWN"));
      System.out.printf(
          "| GETs from memory with the store hung, against a cluster without tiering | %.2f |%n",
          againstUntiered(port));
    }
  }

  /// In MiB per second, until both checkpoints have shrunk.
  private static double uploadRate(ProcessCluster cluster) throws IOException {
    List<Integer> ports = List.of(cluster.port(1), cluster.port(2));
    runOnAll(ports, "CONFIG SET tier-local-size " + BYTES);
    load(cluster.port(1), KEYS, KEYS + KEYS / 2);
    runOnAll(ports, "SAVE");
    for (int port : ports) {
      new TierInfo(port).await("local_bytes", bytes -> bytes > BYTES / 3);
    }
    TierInfo first = new TierInfo(cluster.port(1));
    long before = first.get("remote_bytes");
    long startNs = System.nanoTime();
    runOnAll(ports, "CONFIG SET tier-local-size " + LOCAL_BYTES);
    for (int port : ports) {
      new TierInfo(port).await("local_bytes", bytes -> bytes <= LOCAL_BYTES);
    }
    return ((first.get("remote_bytes") - before) >> 20) * 1e9 / (System.nanoTime() - startNs);
  }

  private static void runOnAll(List<Integer> ports, String command) throws IOException {
    for (int port : ports) {
      new TestSite(port).run(command);
    }
  }

  /// The median of three alternating rounds, after two that warm the JVMs up.
  private double againstUntiered(int port) throws Exception {
    try (ProcessCluster plain =
        new ProcessCluster(Files.createDirectory(folder.resolve("plain")))
            .command(_ -> NodeProcess.command(512))) {
      plain.create("--shards=1");
      load(plain.port(1), 0, BATCH);
      double[] ratios = new double[5];
      for (int round = 0; round < ratios.length; round++) {
        ratios[round] = read(port, BATCH) / (double) read(plain.port(1), BATCH);
      }
      return Arrays.stream(ratios).skip(2).sorted().toArray()[1];
    }
  }

  private static void load(int port, int from, int to) throws IOException {
    byte[] value = new byte[ColdData.VALUE_BYTES];
    try (Wire wire = Wire.connect(port)) {
      for (int first = from; first < to; first += BATCH) {
        for (int key = first; key < first + BATCH; key++) {
          ThreadLocalRandom.current().nextBytes(value);
          wire.send(List.of("SET", "" + key, new String(value, StandardCharsets.ISO_8859_1)));
        }
        wire.flush();
        for (int i = 0; i < BATCH; i++) {
          assertThat(wire.read().text()).isEqualTo("OK");
        }
      }
    }
  }

  /// Lets 50 clients read among the first keys, and returns the number of replies.
  private static long read(int port, int keys) throws Exception {
    long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    Callable<Long> client =
        () -> {
          long count = 0;
          try (Wire wire = Wire.connect(port)) {
            for (; System.nanoTime() < endNs; count++) {
              assertThat(wire.call("GET", "" + ThreadLocalRandom.current().nextInt(keys)).text())
                  .hasSize(ColdData.VALUE_BYTES);
            }
          }
          return count;
        };
    long total = 0;
    try (var threads = Executors.newCachedThreadPool()) {
      for (Future<Long> count : threads.invokeAll(Collections.nCopies(50, client))) {
        total += count.get();
      }
    }
    return total;
  }
}
