package io.trivet.it.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.cluster.ProcessCluster;
import io.trivet.it.group.Patience;
import io.trivet.it.process.KvCommand;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// All machines of a cluster lose power under writes, again and again. Each time the cluster serves
/// again with no operator and no full resync, and under appendfsync always nothing is lost (I38).
///
/// `-Dtrivet.powercuts=N` sets the number of cuts for each policy.
@Tag("nemesis")
final class ClusterPowerLossIT {
  private static final int CUTS = Integer.getInteger("trivet.powercuts", 20);
  private static final int WRITES_BETWEEN_CUTS = 200;

  /// A counter in each shard.
  private static final List<String> KEYS = List.of("a", "b", "c");

  @TempDir Path folder;
  private final List<FaultyMachine> machines = new ArrayList<>();

  @AfterEach
  void unmount() {
    machines.forEach(FaultyMachine::close);
  }

  @ParameterizedTest
  @ValueSource(strings = {"everysec", "always"})
  void servesAgainUnattended(String appendfsync) {
    try (ProcessCluster nodes = nodes("--appendfsync=" + appendfsync)) {
      nodes.create();
      long lost = 0;
      for (int cut = 0; cut < CUTS; cut++) {
        lost += cutPower(nodes);
      }
      System.out.printf("%s: %d cuts, %d acknowledged writes lost%n", appendfsync, CUTS, lost);
      assertThat(nodes.logs()).doesNotContain("without some local WAL frames");
      if (appendfsync.equals("always")) {
        assertThat(lost).isZero();
      } else {
        assertThat(lost).as("a cut that loses nothing cuts nothing").isPositive();
        assertThat(nodes.logs()).contains("resumed automatically from the most complete copy");
      }
    }
  }

  @Test
  void waitsForOneCommandIfTheDirectiveSaysSo() {
    try (ProcessCluster nodes = nodes("--group-auto-resume=no")) {
      nodes.create();
      nodes.kill(1, 2, 3);
      reboot(nodes);
      Patience.until(
          () -> nodes.kv("status @1").output(),
          () -> nodes.kv("status @1").output().contains("group-auto-resume is no"));
      assertThat(nodes.kv("status @1").output()).contains("0 of 16384 slots served");

      KvCommand recover = nodes.kv("recover @1 --yes");

      assertThat(recover.exitCode()).as(recover.output()).isZero();
      nodes.served(2, "MSET", "a", "1", "b", "2", "c", "3");
      assertThat(nodes.logs()).doesNotContain("resumed automatically");
    }
  }

  private ProcessCluster nodes(String option) {
    ProcessCluster nodes = new ProcessCluster(folder).options(option);
    for (int node : ProcessCluster.FIRST_NODES) {
      machines.add(new FaultyMachine(nodes.directory(node).getParent()));
    }
    machines.forEach(FaultyMachine::settle);
    return nodes.command(
        node -> machines.get(node - 1).under(NodeProcess.command(ProcessCluster.HEAP_MB)));
  }

  private void reboot(ProcessCluster nodes) {
    machines.forEach(FaultyMachine::cutPower);
    machines.forEach(FaultyMachine::settle);
    nodes.start(1, 2, 3);
  }

  /// Returns how many acknowledged writes are gone when the cluster is whole again.
  private long cutPower(ProcessCluster nodes) {
    List<Counter> counters = KEYS.stream().map(key -> new Counter(nodes.port(1), key)).toList();
    List<CompletableFuture<Void>> writers =
        counters.stream()
            .map(each -> CompletableFuture.runAsync(each, work -> new Thread(work).start()))
            .toList();
    Patience.until(
        nodes::logs,
        () -> counters.stream().allMatch(each -> each.writes.get() >= WRITES_BETWEEN_CUTS));
    nodes.kill(1, 2, 3);
    writers.forEach(CompletableFuture::join);
    reboot(nodes);
    nodes.awaitWhole();
    long lost = 0;
    for (Counter counter : counters) {
      long found = Long.parseLong(nodes.served(1, "INCRBY", counter.key, "0").text());
      lost += Math.max(0, counter.acknowledged.get() - found);
    }
    return lost;
  }

  /// Increments a key until its node is gone.
  private static final class Counter implements Runnable {
    private final int port;
    private final String key;
    private final AtomicLong writes = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();

    Counter(int port, String key) {
      this.port = port;
      this.key = key;
    }

    @Override
    public void run() {
      boolean isUp = true;
      while (isUp) {
        isUp = incrementOnOneConnection();
      }
    }

    /// Returns false if the node accepts no connection.
    private boolean incrementOnOneConnection() {
      boolean isConnected = false;
      try (Wire wire = Wire.connect(port)) {
        isConnected = true;
        while (true) {
          WireReply reply = wire.call("INCR", key);
          if (!reply.isError()) {
            acknowledged.set(Long.parseLong(reply.text()));
            writes.incrementAndGet();
          }
        }
      } catch (IOException closed) {
        return isConnected;
      }
    }
  }
}
