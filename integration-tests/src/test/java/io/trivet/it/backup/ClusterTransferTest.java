package io.trivet.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.it.cluster.ProcessCluster;
import io.trivet.it.group.Patience;
import io.trivet.it.process.Folder;
import io.trivet.it.process.KvCommand;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.FolderStore;
import io.trivet.storage.repository.LogArchive;
import io.trivet.storage.repository.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Backups, exports, restores and the operator's tools on three real nodes, while clients run
/// transactions across shards (T13). `-Dtrivet.restores` sets the number of point-in-time restores.
@Tag("servers")
@Timeout(900)
final class ClusterTransferTest {
  private static final int RESTORES = Integer.getInteger("trivet.restores", 5);
  private static final int NODES = 3;
  private static final long BALANCE = 1_000;
  private static final List<String> ACCOUNTS =
      IntStream.range(0, 60).mapToObj(i -> "account:" + i).toList();

  private final AtomicLong sent = new AtomicLong();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @AutoClose private ProcessCluster cluster;

  @BeforeEach
  void configure() {
    cluster = new ProcessCluster(folder);
  }

  @Test
  void everyBackupExportAndRestoreKeepsTheTotal() throws IOException {
    startCluster("--copies=2");
    try (Wire wire = Wire.connect(cluster.port(1))) {
      for (String account : ACCOUNTS) {
        Patience.until(() -> "a write", () -> !wire.call("SET", account, "" + BALANCE).isError());
      }
    }
    Path export = folder.resolve("running.rdb");
    long firstMs;
    long lastMs;
    try (Clients clients =
        new Clients(this::transfer, cluster.port(1), cluster.port(2), cluster.port(3))) {
      Tool.backup(place(), "--from", cluster.address(1), "--no-digests").success();
      firstMs = System.currentTimeMillis();
      Tool.export(export, "--from", cluster.address(2)).success();
      done("failover", cluster.address(1), "--shard", "2");
      clients.awaitMore();
      Tool.backup(place(), "--from", cluster.address(3), "--no-digests").success();
      clients.awaitMore();
      lastMs = System.currentTimeMillis();
      assertThat(info(1, "cluster_transaction_prefix0")).startsWith("prefix=account:,requests=");
      assertThat(Long.parseLong(info(1, "cluster_transactions_completed"))).isPositive();
      awaitArchives(NODES);
      done(
          "call",
          cluster.address(1),
          "--shard",
          "3",
          "config",
          "set",
          "archive-interval-ms",
          "600000");
      awaitArchives(1);
      clients.awaitMore();
      awaitArchives(1);
      cluster.kill(1, 2, 3);
    }
    restoreIntoOneNode(export, firstMs, lastMs);
    restoreTheCluster(Instant.ofEpochMilli(lastMs), Instant.ofEpochMilli(firstMs));
    replaceADisk();
    done("reshard", cluster.address(1), "--shard", "1", "--yes");
    restoreInto(cluster.port(1), "--to-time", Instant.ofEpochMilli((firstMs + lastMs) / 2));
  }

  private void restoreIntoOneNode(Path export, long firstMs, long lastMs) throws IOException {
    try (NodeProcess target = NodeProcess.start(Files.createDirectory(folder.resolve("target")))) {
      importInto(target.port(), export);
      Path stopped = folder.resolve("stopped.rdb");
      Tool.export(
              stopped,
              "--dir",
              cluster.directory(1),
              "--dir",
              cluster.directory(2),
              "--dir",
              cluster.directory(3))
          .success();
      importInto(target.port(), stopped);
      for (BackupManifest backup : new Repository(new FolderStore(place())).someBackups()) {
        restoreInto(target.port(), "--backup", backup.id());
      }
      restoreBeyondTheArchiveOfShard3(target.port());
      Random random = new Random(1);
      for (int i = 0; i < RESTORES; i++) {
        Instant time = Instant.ofEpochMilli(random.nextLong(firstMs, lastMs));
        restoreInto(target.port(), "--to-time", time);
      }
    }
  }

  /// Without the dependencies, the same restore must change the total.
  private void restoreBeyondTheArchiveOfShard3(int port) throws IOException {
    assertThat(restoreInto(port, "--to-latest")).contains("shard 1: omitted ");
    assertThatThrownBy(() -> restoreInto(port, "--to-latest", "--keep-partial-transactions"))
        .hasMessageContaining("expected: " + ACCOUNTS.size() * BALANCE);
  }

  /// The third node is first restored to another time.
  private void restoreTheCluster(Instant time, Instant otherTime) throws IOException {
    for (int node = 1; node <= NODES; node++) {
      restoreNode(node, node == NODES ? otherTime : time);
    }
    ProcessCluster.FIRST_NODES.forEach(cluster::launch);
    Patience.until(
        () -> "a refused handshake; see " + folder,
        () -> cluster.log(NODES).contains("why=other_cluster"));
    cluster.kill(NODES);
    restoreNode(NODES, time);
    cluster.launch(NODES);
    cluster.awaitWhole();
    assertTotal(cluster.port(3), "the restored cluster");
    assertThat(done("transactions", cluster.address(1))).contains("No transaction is prepared.");
  }

  /// A node without a map has no restore point either, and must still be admitted.
  private void replaceADisk() throws IOException {
    cluster.kill(NODES);
    Folder.remove(cluster.directory(NODES));
    cluster.launch(NODES);
    cluster.awaitWhole();
  }

  private void restoreNode(int node, Instant time) throws IOException {
    Folder.remove(cluster.directory(node));
    Tool.restore(place(), "--to-time", time, "--dir", cluster.directory(node), "--node", "n" + node)
        .success();
  }

  private String restoreInto(int port, Object... point) throws IOException {
    try (Wire wire = Wire.connect(port)) {
      Patience.until(() -> "a flush", () -> !wire.call("FLUSHALL").isError());
    }
    Stream<Object> target = Stream.of(place(), "--into", "127.0.0.1:" + port);
    String output = Tool.restore(Stream.concat(Stream.of(point), target).toArray()).success();
    assertTotal(port, output);
    return output;
  }

  private void importInto(int port, Path file) throws IOException {
    Tool.importing(file, "--to", "127.0.0.1:" + port, "--flush", "--work-dir", file + ".work")
        .success();
    assertTotal(port, file.toString());
  }

  private static void assertTotal(int port, String what) throws IOException {
    try (Wire wire = Wire.connect(port)) {
      List<Long> balances = new ArrayList<>();
      for (String account : ACCOUNTS) {
        balances.add(Long.valueOf(wire.call("GET", account).text()));
      }
      assertThat(balances).as(what).anyMatch(balance -> balance != BALANCE);
      assertThat(balances.stream().mapToLong(Long::longValue).sum())
          .as(what)
          .isEqualTo(ACCOUNTS.size() * BALANCE);
    }
  }

  private WireReply transfer(Wire wire) throws IOException {
    Random random = ThreadLocalRandom.current();
    String amount = Integer.toString(1 + random.nextInt(100));
    wire.call("MULTI");
    wire.call("DECRBY", ACCOUNTS.get(random.nextInt(ACCOUNTS.size())), amount);
    wire.call("INCRBY", ACCOUNTS.get(random.nextInt(ACCOUNTS.size())), amount);
    return wire.call("EXEC");
  }

  /// Follows docs/runbooks/stuck-transaction.md. Shard 1 has its only copy on n1.
  @Test
  void operatorResolvesATransactionWhoseCoordinatorIsDown() throws IOException {
    startCluster("--copies=1");
    try (Clients clients = new Clients(this::setNewKeys, cluster.port(1));
        Wire wire = Wire.connect(cluster.port(2))) {
      for (String resolution : List.of("--commit", "--abort")) {
        Matcher stuck = pauseTheCoordinatorInATransaction(clients);
        String id = stuck.group(1);
        String key = stuck.group(2);
        assertThat(wire.call("GET", key).text()).startsWith("SHARDDOWN");
        assertThat(wire.call("METRICS").text())
            .containsPattern("trivet_cluster_transactions_overdue [1-9]")
            .containsPattern("trivet_cluster_transaction_prepared_age_seconds [1-9]");
        assertThat(Tool.doctor(cluster.address(2)))
            .contains("PROBLEM  transactions: n2 has a prepared");
        assertThat(kv("transactions", cluster.address(2), resolution, id).exitCode()).isEqualTo(2);

        assertThat(done("transactions", cluster.address(2), resolution, id, "--accept-loss"))
            .contains(id + " on the shards [2].");
        assertThat(wire.call("EXISTS", key).text())
            .isEqualTo(resolution.equals("--commit") ? "1" : "0");
        assertThat(kv("transactions", cluster.address(2), resolution, id, "--accept-loss").output())
            .contains("has prepared the transaction " + id);
        cluster.resume(1);
      }
    } finally {
      cluster.resume(1);
    }
    Patience.until(
        () -> "no record",
        () ->
            info(2, "cluster_transactions_prepared").equals("0")
                && info(1, "cluster_transactions_decided").equals("0"));
  }

  /// Returns the id and the key of an overdue transaction on shard 2.
  private Matcher pauseTheCoordinatorInATransaction(Clients clients) {
    Patience.until(
        () -> "a prepared transaction; see " + folder,
        () -> {
          cluster.resume(1);
          clients.awaitMore();
          cluster.pause(1);
          Patience.until(
              () -> "the records to end or to become overdue",
              () ->
                  info(2, "cluster_transactions_prepared")
                      .equals(info(2, "cluster_transactions_overdue")));
          return !info(2, "cluster_transactions_overdue").equals("0");
        });
    KvCommand list = kv("transactions", cluster.address(2));
    Matcher row =
        Pattern.compile("(?m)^(1-\\w+) +2 +shard 1 .* yes +\"([^\"]*)\"").matcher(list.output());
    assertThat(list.exitCode()).isOne();
    assertThat(list.output()).contains("The shards [1] have no primary");
    assertThat(row.find()).as(list.output()).isTrue();
    return row;
  }

  /// The tags b and c are in the shards 1 and 2.
  private WireReply setNewKeys(Wire wire) throws IOException {
    long number = sent.incrementAndGet();
    return wire.call("MSET", "{b}" + number, "x", "{c}" + number, "x");
  }

  private void startCluster(String copies) throws IOException {
    Files.createDirectory(place());
    cluster
        .serverDefaults()
        .options(
            "--metrics-port=0",
            "--backup-to=" + place(),
            "--archive-log=yes",
            "--archive-interval-ms=200",
            "--group-promise-ms=3000",
            "--forward-timeout-ms=2000",
            "--cluster-seeds=127.0.0.1:" + cluster.peerPort(1))
        .create("--shards=3", copies);
  }

  private void awaitArchives(int shards) {
    long nowMs = System.currentTimeMillis();
    LogArchive archive = new LogArchive(new FolderStore(place()));
    Patience.until(
        () -> "the archives; see " + folder,
        () ->
            archive.histories().stream().filter(each -> each.reachMs() > nowMs).count() >= shards);
  }

  /// Other sections would wait for a paused node.
  private String info(int node, String field) throws IOException {
    return new ServerInfo(cluster.port(node)).field("cluster", field);
  }

  private String done(String... words) {
    KvCommand command = kv(words);
    assertThat(command.exitCode()).as("%s; see %s", command.output(), folder).isZero();
    return command.output();
  }

  private static KvCommand kv(String... words) {
    return KvCommand.run(
        Stream.concat(Stream.of("cluster"), Stream.of(words)).toArray(String[]::new));
  }

  private Path place() {
    return folder.resolve("backups");
  }
}
