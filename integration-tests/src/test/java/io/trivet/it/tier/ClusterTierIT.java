package io.trivet.it.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.backup.Tool;
import io.trivet.it.cluster.ProcessCluster;
import io.trivet.it.group.Patience;
import io.trivet.it.mirror.TestSite;
import io.trivet.it.nemesis.Command;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Three shards on small volumes, with their values in SeaweedFS. Mounting the volumes needs root.
@Tag("nemesis")
final class ClusterTierIT {
  private static final long VOLUME_BYTES = 128L << 20;

  /// The data, in percent of the three volumes together.
  private static final int PERCENT = Integer.getInteger("trivet.tier.percent", 500);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private Seaweed store;
  private ProcessCluster cluster;
  private final List<Path> volumes = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    store = new Seaweed(folder.resolve("store"));
    cluster = cluster("first", Seaweed.LOCATION);
    store.createBucket();
  }

  private ProcessCluster cluster(String name, String location) throws IOException {
    ProcessCluster made =
        new ProcessCluster(Files.createDirectory(folder.resolve(name)))
            .command(_ -> store.confined(NodeProcess.command(256)))
            .options(
                "--tier-to=" + location,
                "--tier-local-size=15%", // leaves room for a split beside the reserve
                "--tier-delete-delay-ms=20000",
                "--maxmemory=32mb",
                "--enable-debug-command=yes");
    for (int node = 1; node <= 4; node++) {
      Command.run(
          "mount",
          "-t",
          "tmpfs",
          "-o",
          "size=" + VOLUME_BYTES,
          "tmpfs",
          Files.createDirectories(made.directory(node)).toString());
      volumes.add(made.directory(node));
    }
    return made;
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
    store.close();
    volumes.forEach(volume -> Command.run("umount", volume.toString()));
  }

  @Test
  void clusterHoldsFiveTimesItsDisksThroughChangesAndARestore() throws Exception {
    ColdData data = new ColdData((int) (3 * VOLUME_BYTES * PERCENT / 100 / ColdData.GROUP_BYTES));
    cluster.create("--shards=3");
    store.proxy.set(StoreProxy.Mode.THROTTLING);
    data.write(cluster.port(1));
    store.proxy.set(StoreProxy.Mode.NORMAL);
    System.out.println(Tool.tier("status", cluster.address(1)).output());
    for (int node : ProcessCluster.FIRST_NODES) { // a split needs the space that the uploads free
      new TierInfo(cluster.port(node)).await("local_bytes", bytes -> bytes < VOLUME_BYTES / 5);
    }

    cluster.kill(1);
    cluster.served(2, "MSET", "a", "1", "b", "1", "c", "1");
    cluster.start(1);
    cluster.awaitWhole();
    cluster.done("reshard @1 --shard 1 --yes");
    cluster.start(4);
    cluster.done("replace-node @1 n2 @4 --yes");
    cluster.awaitWhole();
    data.verify(cluster.port(4));
    assertThat(Tool.tier("status", cluster.address(1)).success()).doesNotContain("forget");

    Path backups = folder.resolve("backups");
    Tool.backup(backups, "--from", cluster.address(1)).success();
    cluster.served(1, "FLUSHALL");
    Patience.until(() -> "a bucket without packs", () -> store.packBytes() == 0);
    cluster.close();
    store.close();
    Path second = Files.createDirectory(folder.resolve("second-store"));
    cluster = cluster("second", second.toString());
    cluster.start(1, 2, 3);
    assertThat(
            cluster
                .kv("restore %s @1 @2 @3 --yes --tier-to %s2".formatted(backups, second))
                .output())
        .contains("has tier-to " + second);
    cluster.done("restore %s @1 @2 @3 --yes --tier-to %s".formatted(backups, second));
    cluster.awaitWhole();
    data.verify(cluster.port(2));
  }

  @Test
  void standbyWithFullMemoryKeepsThePrimarysHotValuesForAnOutage() throws Exception {
    ColdData data = new ColdData(40);
    cluster.options("--tier-local-size=1").create("--shards=1");
    data.write(cluster.port(1));
    awaitRemoteOnBothCopies(data);
    cluster.options("--tier-local-size=40mb", "--maxmemory=8mb");
    assertThat(cluster.process(1).terminate()).isZero();
    cluster.start(1);
    cluster.awaitWhole();
    assertThat(cluster.process(2).terminate()).isZero();
    TestSite first = new TestSite(cluster.port(1));
    first.run(
        IntStream.range(0, 2_500)
            .mapToObj(i -> "SET filler" + i + " " + ColdData.value(i))
            .toArray(String[]::new));
    first.run("SAVE"); // only clean entries are evicted, which would otherwise be the hot ones
    try (Wire wire = cluster.connect(1)) {
      ColdData.verify(wire, 4);
      ColdData.verify(wire, 4);
    }
    cluster.start(2);
    cluster.awaitWhole();
    new TierInfo(cluster.port(2)).awaitLastRead();

    store.proxy.set(StoreProxy.Mode.HUNG);
    try (Wire primary = cluster.connect(1)) {
      ColdData.verify(primary, 4);
    }
    cluster.kill(1);
    cluster.served(3, "SET", "new", "1");

    try (Wire wire = cluster.connect(3)) {
      ColdData.verify(wire, 4);
      assertThat(wire.call("GET", "{5}0").text()).startsWith("TIERDOWN");
    }
  }

  /// As BullMQ promotes delayed jobs.
  @Test
  void scriptFetchesTheValuesOfUndeclaredKeysInParallel() throws Exception {
    cluster.options("--tier-local-size=1").create("--shards=1");
    TestSite first = new TestSite(cluster.port(1));
    first.run(
        IntStream.range(0, 600)
            .mapToObj(i -> "HSET job:%d number %<d data %s".formatted(i, ColdData.value(i)))
            .toArray(String[]::new));
    TierInfo info = new TierInfo(cluster.port(1));
    first.run("SAVE");
    info.await("remote_bytes", bytes -> bytes > 600L * ColdData.VALUE_BYTES);
    info.await("local_bytes", bytes -> bytes < 100L * ColdData.VALUE_BYTES);
    assertThat(cluster.process(2).terminate()).isZero(); // only the primary makes requests
    first.run("DEBUG RELOAD");
    String script =
        """
        for i = 0, 599 do
          local key = 'job:' .. i
          if redis.call('exists', key) == 1 then
            redis.call('incrby', 'sum', redis.call('hget', key, 'number') or 1e6)
          end
        end
        return redis.call('get', 'sum')
        """;
    store.proxy.takeMostConcurrent();

    assertThat(cluster.served(1, "EVAL", script, "0").text()).isEqualTo("" + 599 * 300);

    assertThat(store.proxy.takeMostConcurrent()).isGreaterThan(3);
    assertThat(info.reads()).isBetween(1L, 700L);
  }

  @Test
  void nodeWithAnotherStoreCannotJoin() {
    cluster.create("--shards=1");
    cluster.options("--tier-to=" + folder).start(4);

    assertThat(cluster.kv("add-node @4 @1 --yes").output())
        .contains("tier-to must be equal on all nodes");
  }

  @Test
  void toolsReportAMemberWithAnotherStore() throws Exception {
    cluster.options("--tier-local-size=1").create("--shards=1");
    new ColdData(8).write(cluster.port(1));
    new TierInfo(cluster.port(2)).await("remote_bytes", bytes -> bytes > 0);
    assertThat(cluster.process(2).terminate()).isZero();
    cluster.options("--tier-to=" + Files.createDirectory(folder.resolve("typo"))).start(2);
    Patience.until(() -> cluster.log(2), () -> cluster.log(2).contains("lacks values"));

    assertThat(Tool.doctor(cluster.address(1))).contains("tier-to differs");
    assertThat(Tool.tier("verify", cluster.address(1)).failure()).contains("must be equal");
    cluster.kill(1);
    assertThat(Tool.tier("status", cluster.address(3)).failure()).contains("lacks values");
  }

  @Test
  void primaryReturnsOnlyToANodeThatReachesTheStore() throws Exception {
    cluster.options("--tier-local-size=1").create("--shards=1");
    new ColdData(8).write(cluster.port(1));
    assertThat(cluster.process(1).terminate()).isZero();
    store.proxy.set(StoreProxy.Mode.FAILING);
    cluster.start(1);
    cluster.awaitWhole();

    Patience.until(() -> cluster.log(1), () -> cluster.log(1).contains("stays standby until"));
    assertThat(cluster.kv("status @1").output()).contains("n1: tiering has a problem");

    store.proxy.set(StoreProxy.Mode.NORMAL);
    Patience.until(() -> cluster.log(2), () -> cluster.log(2).contains("returning the primary"));
  }

  @Test
  void discardedKeysOfALostPackAreGoneOnBothCopies() throws Exception {
    ColdData data = new ColdData(8);
    cluster.options("--tier-local-size=1").create("--shards=1");
    data.write(cluster.port(1));
    awaitRemoteOnBothCopies(data);
    assertThat(cluster.process(2).terminate()).isZero(); // the standby forgets the values
    for (String pack : store.store().list("packs")) {
      store.store().delete("packs/" + pack);
    }
    cluster.start(2);
    cluster.awaitWhole();
    TestSite site = new TestSite(cluster.port(3));
    site.run("APPEND {0}0 x", "HSET hash0 f0 new");
    TierInfo second = new TierInfo(cluster.port(2));
    second.await("deferred_keys", keys -> keys == 2);
    assertThat(Tool.tier("discard", site.address(), "--accept-loss").failure())
        .contains("lost on a standby", "0 keys deleted, 2 remain");
    assertThat(site.ask("HGET hash0 f0")).isEqualTo("new");

    assertThat(cluster.kv("failover @1 --shard 1").output())
        .contains("n2: some remote values are unreadable");
    assertThat(Tool.tier("discard", site.address(), "--accept-loss").success())
        .contains("2 keys deleted, 0 remain");

    assertThat(second.get("deferred_keys")).isZero();
    String size = site.ask("DBSIZE");
    cluster.awaitWhole();
    cluster.kill(2);
    assertThat(cluster.served(3, "EXISTS", "{0}0", "hash0").text()).isEqualTo("0");
    assertThat(site.ask("DBSIZE")).isEqualTo(size);
  }

  /// The names are so long that the standby cannot defer them all.
  @Test
  void standbyThatWaitsForTheStoreStopsCleanly() throws Exception {
    List<String> keys = IntStream.range(0, 240).mapToObj(i -> i + "k".repeat(100_000)).toList();
    String value = IntStream.range(0, 10).mapToObj(ColdData::value).collect(Collectors.joining());
    cluster.options("--tier-local-size=1", "--maxmemory=64mb").create("--shards=1");
    TestSite first = new TestSite(cluster.port(1));
    for (String key : keys) {
      first.run("SET " + key + " " + value);
    }
    TierInfo standby = new TierInfo(cluster.port(2));
    standby.await("remote_bytes", bytes -> bytes > 240L * (100_000 + value.length()));
    standby.await("local_bytes", bytes -> bytes < 50L * value.length());
    assertThat(cluster.process(2).terminate()).isZero(); // the standby forgets the values
    cluster.start(2);
    cluster.awaitWhole();
    store.proxy.set(StoreProxy.Mode.FAILING);
    for (String key : keys) {
      first.run("APPEND " + key + " x");
    }
    Patience.until(
        () -> cluster.log(2), () -> cluster.log(2).contains("cannot continue without a remote"));

    assertThat(cluster.process(2).terminate()).isZero();

    store.proxy.set(StoreProxy.Mode.NORMAL);
    cluster.start(2);
    cluster.awaitWhole();
    cluster.kill(1);
    for (String key : keys) {
      assertThat(cluster.served(2, "GET", key).text()).isEqualTo(value + "x");
    }
  }

  @Test
  void failoverCompletesWhileTheStoreHangs() throws Exception {
    ColdData data = new ColdData(30);
    cluster.options("--tier-local-size=1").create("--shards=1");
    data.write(cluster.port(1));
    TestSite first = new TestSite(cluster.port(1));
    TestSite third = new TestSite(cluster.port(3));
    first.run("SET hot " + ColdData.value(1));
    awaitRemoteOnBothCopies(data);
    first.run("HGET hash0 f0");
    assertThat(cluster.process(2).terminate()).isZero(); // the standby forgets its pages
    cluster.start(2);
    cluster.awaitWhole();
    first.run("APPEND hot x", "WAIT 1 0");
    Thread.sleep(1_000);

    store.proxy.set(StoreProxy.Mode.HUNG);
    first.run("HSET hash0 f0 new", "APPEND hot y");
    long killedNs = System.nanoTime();
    cluster.kill(1);

    assertThat(cluster.served(3, "SET", "new", "1").text()).isEqualTo("OK");
    System.out.printf(
        "failover with a hung store: %d ms%n", (System.nanoTime() - killedNs) / 1_000_000);
    assertThat(third.ask("GET hot")).isEqualTo(ColdData.value(1) + "xy");
    assertThat(third.ask("HGET hash0 f0")).startsWith("TIERDOWN");
    store.proxy.set(StoreProxy.Mode.FAILING);
    cluster.start(1);
    assertThat(third.ask("LPOP list1")).startsWith("TIERDOWN");
    store.proxy.set(StoreProxy.Mode.NORMAL);
    Patience.until(() -> "the acknowledged write", () -> third.ask("HGET hash0 f0").equals("new"));
    third.run("HSET hash0 f0 " + ColdData.value(0));
    cluster.awaitWhole();
    data.verify(cluster.port(3));
  }

  /// A standby keeps values on its disk for some seconds after they count as remote bytes.
  private void awaitRemoteOnBothCopies(ColdData data) {
    long dataBytes = (long) data.groups() * ColdData.GROUP_BYTES;
    for (int node = 1; node <= 2; node++) {
      TierInfo info = new TierInfo(cluster.port(node));
      info.await("remote_bytes", bytes -> bytes > dataBytes);
      info.await("local_bytes", bytes -> bytes < dataBytes / 40);
    }
  }
}
