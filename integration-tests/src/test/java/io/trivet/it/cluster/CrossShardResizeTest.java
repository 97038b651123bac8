package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Transfers between accounts in all shards, while all nodes are killed at once, a shard splits and
/// members move (ADR 0093).
@Tag("servers")
final class CrossShardResizeTest {
  private static final int CLIENTS = 4;
  private static final List<String> ACCOUNTS =
      IntStream.range(0, 24).mapToObj(i -> "account:" + i).toList();

  private final ProcessCluster cluster;
  private final List<Teller> tellers = IntStream.range(0, CLIENTS).mapToObj(Teller::new).toList();
  private final List<Future<?>> running = new ArrayList<>();
  private volatile boolean isOver;

  CrossShardResizeTest(@TempDir Path folder) {
    this.cluster = new ProcessCluster(folder).password("sesame");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void noTransferIsLostOrHalfApplied() throws Exception {
    cluster.start(1, 2, 3);
    cluster.done("create @1 @2 @3 --yes");
    awaitTransactions();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      tellers.forEach(teller -> running.add(threads.submit(teller::run)));
      try {
        changeTheCluster();
      } finally {
        isOver = true;
      }
    }
    for (Future<?> each : running) {
      each.get();
    }

    for (int node : List.of(2, 3, 4)) {
      Patience.until(cluster::logs, () -> hasNoRecords(node));
    }
    try (Wire wire = cluster.connect(4)) {
      assertThat(total(balances(wire))).isZero();
      for (Teller teller : tellers) {
        assertThat(Long.parseLong(wire.call("GET", teller.receipts).text()))
            .isBetween(teller.acknowledged.get(), teller.possible.get());
      }
    }
    assertThat(cluster.logs()).doesNotContain("may have lost its decision");
  }

  private void changeTheCluster() throws Exception {
    awaitProgress();
    Stream.of(1, 2, 3).parallel().forEach(node -> cluster.process(node).kill());
    cluster.start(1, 2, 3, 4);
    awaitProgress();

    cluster.status(1);
    assertForcedFailoverWarns();
    cluster.done("reshard @1 --shards 4 --yes");
    awaitProgress();

    cluster.done("add-node @4 @2 --yes");
    cluster.done("remove-node @2 n1 --yes");
    awaitProgress();
  }

  private void assertForcedFailoverWarns() {
    assertThat(cluster.kv("failover @1 --shard 1 --force").output())
        .contains("transactions: a cross-shard transaction");
  }

  private void awaitTransactions() {
    for (int node : List.of(2, 3)) {
      Patience.until(
          cluster::logs,
          () -> {
            try (Wire wire = cluster.connect(node)) {
              return !wire.call("SINTER", "{a}", "{b}", "{c}").isError();
            }
          });
    }
  }

  private void awaitProgress() throws Exception {
    List<Long> before = tellers.stream().map(teller -> teller.acknowledged.get()).toList();
    for (Teller teller : tellers) {
      long wanted = before.get(tellers.indexOf(teller)) + 20;
      Future<?> thread = running.get(tellers.indexOf(teller));
      Patience.until(cluster::logs, () -> teller.acknowledged.get() >= wanted || thread.isDone());
      if (thread.isDone()) {
        thread.get();
      }
    }
  }

  private boolean hasNoRecords(int node) throws IOException {
    try (Wire wire = cluster.connect(node)) {
      String info = wire.call("INFO", "cluster").text();
      return info.contains("cluster_transactions_prepared:0")
          && info.contains("cluster_transactions_decided:0");
    }
  }

  private static WireReply balances(Wire wire) throws IOException {
    return CrossShardTest.call(wire, "MGET " + String.join(" ", ACCOUNTS));
  }

  private static long total(WireReply balances) {
    assertThat(balances.children()).hasSameSizeAs(ACCOUNTS);
    return balances.children().stream()
        .filter(balance -> !balance.isNil())
        .map(WireReply::text)
        .mapToLong(Long::parseLong)
        .sum();
  }

  /// A client of node 2 or 3 that counts its transfers in a key, within each transaction.
  private final class Teller {
    final String receipts;
    final AtomicLong acknowledged = new AtomicLong();

    /// Also those with an unknown outcome.
    final AtomicLong possible = new AtomicLong();

    private final int node;
    private final SplittableRandom random;

    Teller(int number) {
      this.receipts = "receipts:" + number;
      this.node = 2 + number % 2;
      this.random = new SplittableRandom(number);
    }

    Void run() {
      while (!isOver) {
        try (Wire wire = cluster.connect(node)) {
          while (!isOver) {
            transfer(wire);
            WireReply balances = balances(wire);
            assertThat(balances.isError() ? 0 : total(balances)).isZero();
            LockSupport.parkNanos(5_000_000);
          }
        } catch (IOException closed) {
          LockSupport.parkNanos(50_000_000);
        }
      }
      return null;
    }

    private void transfer(Wire wire) throws IOException {
      int amount = 1 + random.nextInt(1_000);
      possible.incrementAndGet();
      WireReply reply =
          CrossShardTest.call(
              wire,
              "MULTI; DECRBY %s %d; INCRBY %s %d; INCR %s; EXEC"
                  .formatted(account(), amount, account(), amount, receipts));
      if (!reply.isError()) {
        assertThat(reply.children()).hasSize(3).noneMatch(WireReply::isError);
        acknowledged.incrementAndGet();
      } else if (!reply.text().startsWith("INDOUBT")) {
        assertThat(reply.text()).containsAnyOf("SHARDDOWN", "CLUSTERDOWN", "LOADING", "EXECABORT");
        possible.decrementAndGet();
      }
    }

    private String account() {
      return ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
    }
  }
}
