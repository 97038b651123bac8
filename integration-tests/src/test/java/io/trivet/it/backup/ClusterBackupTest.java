package io.trivet.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.backup.BackupRun;
import io.trivet.cli.backup.Cut;
import io.trivet.cli.backup.Origin;
import io.trivet.cli.backup.Unpacking;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.it.group.Patience;
import io.trivet.it.process.Folder;
import io.trivet.it.process.KvCommand;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import io.trivet.raft.peer.PortLease;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.repository.FolderStore;
import io.trivet.storage.repository.LogArchive;
import io.trivet.storage.repository.Moment;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.repository.RestorePlan;
import io.trivet.storage.repository.ShardCopy;
import io.trivet.storage.snapshot.Snapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Backups of three shards on three nodes, while a client counts up a key of each in turn, every
/// write after the answer to the one before. `-Dtrivet.cuts=N` takes more cuts.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("servers")
final class ClusterBackupTest {
  @AutoClose private static final PortLease LEASE = PortLease.block();
  private static final int PORT = LEASE.first();
  private static final String ADDRESS = "127.0.0.1:" + PORT;

  /// Of the shards 1, 2 and 3.
  private static final List<String> KEYS = List.of("b", "c", "a");

  @TempDir private static Path shared;
  @TempDir private Path folder;

  @BeforeAll
  static void start() throws IOException {
    Files.createDirectory(place());
    cluster(
        "start",
        "--base-port",
        "" + PORT,
        "--wait",
        "120",
        "--set",
        "group-promise-ms=3000",
        "--set",
        "backup-to=" + place(),
        "--set",
        "archive-log=yes",
        "--set",
        "archive-interval-ms=200");
  }

  @AfterAll
  static void stop() {
    cluster("stop");
  }

  @Test
  @Order(1)
  void noCutHasAWriteWithoutThoseThatWereAcknowledgedBeforeIt() throws IOException {
    try (Counter counter = new Counter()) {
      for (int i = 0; i < Integer.getInteger("trivet.cuts", 3); i++) {
        counter.awaitMore();
        assertInOrder(Origin.at(port(), _ -> {}).read(this::counts));
      }
    }
  }

  @Test
  @Order(2)
  void backupTriesAgainAfterAFailoverAndTheArchiveGoesOnInItsHistory() throws IOException {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    List<String> told = new CopyOnWriteArrayList<>();
    ObjectStore store =
        new WatchedStore(
            new FolderStore(place()),
            key -> {
              if (key.startsWith("chunks/") && isFirst.getAndSet(false)) {
                failOver();
              }
            });
    Repository repository = new Repository(store);
    try (Counter counter = new Counter()) {
      BackupRun.take(port(), store, new BackupRun.Options(0, false, false), told::add);
      assertThat(told).anyMatch(line -> line.endsWith("trying again"));
      counter.awaitMore();
      failOver();
      counter.awaitMore();
      long least = counter.acknowledged.get();
      long timeMs = passedMillisecond().toEpochMilli();
      long most = counter.acknowledged.get() + 1;
      awaitArchive();

      List<Long> counts = new ArrayList<>();
      for (ShardCopy shard :
          RestorePlan.choose(repository, new Moment.AtTime(timeMs), null, Set.of()).shards()) {
        counts.add(count(shard));
      }
      assertInOrder(counts);
      assertThat(counts).allMatch(count -> least <= count && count <= most);
      assertThat(repository.archive().histories()).hasSize(KEYS.size());
    }
  }

  @Test
  @Order(3)
  void numberedDatabasesSurviveAFailoverAndAPointInTimeRestore() throws IOException {
    try (Wire wire = Wire.connect(PORT + 200)) {
      setAll(wire, 1, "before the backup");
      Tool.backup(place(), "--from", ADDRESS, "--no-digests").success();
      failOver();
      assertAll(wire, 1, "before the backup");
      setAll(wire, 15, "after the failover");
      Instant acknowledged = passedMillisecond();
      // Until its finish, which a read waits for, shard 1 has the write only in a prepare record.
      assertAll(wire, 15, "after the failover");
      Instant finished = passedMillisecond();
      setAll(wire, 1, "too late");
      awaitArchive();

      Path dir = folder.resolve("n1");
      Tool.restore(place(), "--to-time", finished, "--dir", dir, "--node", "n1").success();
      Map<Integer, String> keysOfShard1 = new TreeMap<>();
      try (Snapshot shard = Snapshot.open(dir.resolve("shard-1"))) {
        shard.forEach(0, key -> keysOfShard1.put(key.database(), key.key().toString()));
      }
      assertThat(keysOfShard1).containsEntry(1, "b").containsEntry(15, "b");

      Patience.until(() -> "a flush", () -> !wire.call("FLUSHALL").isError());
      Tool.restore(place(), "--to-time", acknowledged, "--into", ADDRESS).success();
      assertAll(wire, 1, "before the backup");
      assertAll(wire, 15, "after the failover");
    }
  }

  /// Returns the current millisecond once it is over.
  private static Instant passedMillisecond() {
    long timeMs = System.currentTimeMillis();
    Patience.until(() -> "the next millisecond", () -> System.currentTimeMillis() > timeMs);
    return Instant.ofEpochMilli(timeMs);
  }

  private static void setAll(Wire wire, int database, String value) throws IOException {
    assertThat(wire.call("SELECT", Integer.toString(database)).text()).isEqualTo("OK");
    Patience.until(
        () -> "a write", () -> !wire.call("MSET", "a", value, "b", value, "c", value).isError());
  }

  private static void assertAll(Wire wire, int database, String value) throws IOException {
    wire.call("SELECT", Integer.toString(database));
    assertThat(wire.call("MGET", "a", "b", "c").children())
        .extracting(WireReply::text)
        .containsExactly(value, value, value);
  }

  /// Last, for it ends the histories.
  @Test
  @Order(4)
  void clusterThatHasLostAllDisksIsRestoredNodeByNode() throws IOException {
    Tool.backup(place(), "--from", ADDRESS, "--no-digests").success();
    Patience.until(
        () -> "a write",
        () -> port().call(30_000, "MSET", "a", "A", "b", "B", "c", "C").text().equals("OK"));
    try (Wire wire = Wire.connect(PORT)) {
      setAll(wire, 2, "in database 2");
    }
    awaitArchive();
    cluster("stop");
    assertThat(Tool.restore(place(), "--dir", folder).failure())
        .contains("--node and one of [n1, n2, n3]");
    assertThat(Tool.restore(place(), "--dir", folder.resolve("cut"), "--node", "n1").success())
        .doesNotContain("Users");
    for (String node : List.of("n1", "n2", "n3")) {
      Path dir = shared.resolve("cluster").resolve(node).resolve("data");
      Folder.remove(dir);
      assertThat(Tool.restore(place(), "--to-latest", "--dir", dir, "--node", node).success())
          .contains("Restore each of [n1, n2, n3]", "Users and shared settings are those of");
      assertThat(dir).isDirectoryRecursivelyContaining("glob:**/shard-*/group/awaits-data");
    }
    cluster("start", "--wait", "120");

    try (Wire wire = Wire.connect(PORT)) {
      assertThat(wire.call("MGET", "a", "b", "c").children())
          .extracting(WireReply::text)
          .containsExactly("A", "B", "C");
      assertAll(wire, 2, "in database 2");
    }
  }

  /// Some keys have the number of the last round, and those after them that of the one before.
  private static void assertInOrder(List<Long> counts) {
    assertThat(counts).hasSameSizeAs(KEYS).isSortedAccordingTo(Comparator.reverseOrder());
    assertThat(counts.getFirst() - counts.getLast()).as("%s", counts).isLessThanOrEqualTo(1);
  }

  private List<Long> counts(Cut cut) throws IOException {
    List<Long> counts = new ArrayList<>();
    for (ShardCopy shard : cut.shards()) {
      counts.add(count(shard));
    }
    return counts;
  }

  private long count(ShardCopy shard) throws IOException {
    Path dir = folder.resolve("shard");
    Unpacking.unpack(shard, dir);
    long count = Long.parseLong(Restored.in(dir).get(KEYS.get(shard.number() - 1)));
    Folder.remove(dir);
    return count;
  }

  /// Has the standby of shard 1 take over, as soon as it can.
  private static void failOver() {
    List<ServerInfo> copies = List.of(new ServerInfo(PORT + 1), new ServerInfo(PORT + 101));
    AtomicLong before = new AtomicLong();
    Patience.until(
        () -> "a failover",
        () -> {
          for (ServerInfo copy : copies) {
            if (copy.field("member_role").equals("primary")
                && copy.field("primary_serves").equals("1")) {
              before.compareAndSet(0, copy.number("epoch"));
              if (copy.number("epoch") > before.get()) {
                return true;
              }
              try (Wire wire = Wire.connect(copy.port())) {
                wire.call("FAILOVER");
              }
            }
          }
          return false;
        });
  }

  private static void awaitArchive() {
    long nowMs = System.currentTimeMillis();
    LogArchive archive = new LogArchive(new FolderStore(place()));
    Patience.until(
        () -> "the archive of all shards",
        () ->
            archive.histories().stream().filter(each -> each.reachMs() > nowMs).count()
                == KEYS.size());
  }

  private static void cluster(String subcommand, String... options) {
    Stream<String> words =
        Stream.of("cluster", subcommand, "--dir", shared.resolve("cluster").toString());
    KvCommand done = KvCommand.run(Stream.concat(words, Stream.of(options)).toArray(String[]::new));
    assertThat(done.exitCode()).as(done.output()).isZero();
  }

  private static Path place() {
    return shared.resolve("backups");
  }

  private static ClientPort port() {
    return new ClientPort(ServerAddress.parse(ADDRESS), Login.NONE);
  }

  /// Sets the keys to 1, then to 2, and so on, over the own port of a node without shard 1.
  private static final class Counter implements AutoCloseable {
    private final AtomicLong acknowledged = new AtomicLong();
    private final Thread thread = new Thread(this::run);
    private volatile boolean isClosed;

    Counter() {
      thread.start();
      awaitMore();
    }

    void awaitMore() {
      long wanted = acknowledged.get() + 20;
      Patience.until(() -> "more writes", () -> acknowledged.get() > wanted);
    }

    @Override
    public void close() {
      isClosed = true;
      Patience.until(() -> "the writer's end", () -> !thread.isAlive());
    }

    private void run() {
      try (Wire wire = Wire.connect(PORT + 200)) {
        while (!isClosed) {
          String next = Long.toString(acknowledged.get() + 1);
          for (String key : KEYS) {
            Patience.until(() -> "a write", () -> !wire.call("SET", key, next).isError());
          }
          acknowledged.incrementAndGet();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /// Tells of each put before it is made.
  private record WatchedStore(ObjectStore store, Consumer<String> watcher) implements ObjectStore {
    @Override
    public void put(String key, byte[] bytes) throws IOException {
      synchronized (watcher) {
        watcher.accept(key);
      }
      store.put(key, bytes);
    }

    @Override
    public byte @Nullable [] get(String key) throws IOException {
      return store.get(key);
    }

    @Override
    public SortedMap<String, Long> sizes(String folder) throws IOException {
      return store.sizes(folder);
    }

    @Override
    public void delete(String key) throws IOException {
      store.delete(key);
    }

    @Override
    public String place() {
      return store.place();
    }
  }
}
