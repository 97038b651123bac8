package io.trivet.it.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.backup.Tool;
import io.trivet.it.group.Patience;
import io.trivet.it.mirror.TestLink;
import io.trivet.it.mirror.TestSite;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.wire.Wire;
import io.trivet.storage.disk.RealDisk;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A single node whose values are all in a directory.
@Timeout(300)
final class NodeTierTest {
  private static final ColdData DATA = new ColdData(12);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @AutoClose private NodeProcess node;
  private Path store;
  private TestSite site;
  private TierInfo info;

  @BeforeEach
  void start() throws Exception {
    store = Files.createDirectory(folder.resolve("store"));
    node = NodeProcess.start(Files.createDirectory(folder.resolve("node")), options(store));
    site = new TestSite(node.port());
    info = new TierInfo(node.port());
    DATA.write(node.port());
    moveAllOut();
  }

  private static String[] options(Path store) {
    return new String[] {
      "--tier-to",
      store.toString(),
      "--tier-local-size",
      "1",
      "--tier-delete-delay-ms",
      "2000",
      "--enable-debug-command",
      "yes",
      "--checkpoint-interval-ms",
      "600000"
    };
  }

  private void moveAllOut() throws IOException {
    site.run("SAVE");
    Patience.until(
        () -> "a checkpoint of stubs",
        () ->
            Stream.of(
                        folder
                            .resolve("node/data/checkpoint")
                            .toFile()
                            .listFiles((_, name) -> name.matches(".*\\.(sst|blob)")))
                    .mapToLong(File::length)
                    .sum()
                < 100_000);
    site.run("DEBUG RELOAD");
  }

  @Test
  void valuesOfEveryTypeMoveOutAndAreCollected() throws Exception {
    site.run(
        "MSET deleted %s replaced %<s"
            .formatted(
                IntStream.range(0, 30).mapToObj(ColdData::value).collect(Collectors.joining())),
        "COPY packed0 copy");
    moveAllOut();
    long reads = info.reads();

    site.run(
        "GET none",
        "EXISTS {0}0 packed0 hash0",
        "TYPE {0}1",
        "TTL {0}2",
        "STRLEN {0}3",
        "DEL deleted copy",
        "SET replaced new",
        "SCAN 0 COUNT 1000",
        "XLEN stream0");
    assertThat(info.reads()).isEqualTo(reads);
    assertThat(site.ask("GET {0}6")).isEqualTo(ColdData.value(6));
    assertThat(info.reads()).isEqualTo(reads + 1);
    DATA.verify(node.port());

    site.run("FLUSHALL", "SAVE");
    Patience.until(() -> "no packs", () -> packs().isEmpty());
  }

  /// Each script goes wrong if a remote value looks missing.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "if not value() then redis.call('flushall') end",
        "if not value() then redis.call('publish', 'news', 'wrong') redis.call('del', '{1}0') end",
        "while not value() do end",
        "if not value() then while true do end end",
        "local length = #value()",
        "if not value() then string.rep('x', 2e9) end"
      })
  @Tag("servers")
  void speculationOfAScriptLeavesNoTrace(String body) throws Exception {
    String script =
        """
        redis.call('sort', 'none') -- needs a worker
        redis.call('incr', 'runs')
        for i = 0, 9 do
          local function value() return redis.call('get', '{0}' .. i) end
          %s
        end
        return redis.call('publish', 'news', redis.call('get', 'runs'))
        """
            .formatted(body);
    try (Wire wire = Wire.connect(node.port());
        Wire subscriber = Wire.connect(node.port())) {
      subscriber.call("SUBSCRIBE", "news");

      assertThat(wire.call("EVAL", script, "0").text()).isEqualTo("1");

      assertThat(subscriber.read().children().getLast().text()).isEqualTo("1");
    }
    assertThat(site.ask("INFO commandstats"))
        .as("the attempts")
        .containsPattern("cmdstat_incr:calls=[2-9],");
    DATA.verify(node.port());
  }

  @Test
  @Tag("servers")
  void restartDuringAnOutageServesAllKeysThatNeedNoRemoteValue() throws Exception {
    writeBigHash();
    moveAllOut();
    site.run("APPEND {0}0 x", "HSET big f1 new", "RENAME big renamed", "DEL {0}1", "SET fresh 1");
    node.kill();
    Files.move(store, folder.resolve("away"));

    for (int restart = 0; restart < 2; restart++) {
      node.restart(options(store));
      for (String line :
          List.of(
              "STRLEN {0}0",
              "SCAN 0",
              "KEYS *",
              "EVAL redis.call('incr','fresh')redis.pcall('scan',0) 0",
              "SET {0}0 y",
              "HGET renamed f1",
              "GET {1}0",
              "APPEND {1}0 x",
              "EVAL redis.call('incr','fresh')redis.call('get','{1}0') 0")) {
        assertThat(site.ask(line)).as(line).startsWith("TIERDOWN");
      }
      assertThat(site.ask("MULTI", "INCR fresh", "LPOP list1", "EXEC")).contains("TIERDOWN");
      assertThat(site.ask("SET {0}new 1", "INCR fresh")).isEqualTo("" + (2 + restart));
      assertThat(Tool.tier("status", site.address()).failure())
          .contains("wait for their remote values");
      assertThat(Tool.doctor(site.address())).contains("waits for the object store");
      assertThat(node.terminate()).isZero();
    }
    node.restart(options(store));
    Files.move(folder.resolve("away"), store);

    info.await("deferred_keys", keys -> keys == 0);
    assertThat(site.ask("DEBUG RELOAD", "GET {0}0")).isEqualTo(ColdData.value(0) + "x");
    assertThat(site.ask("HGET renamed f1")).isEqualTo("new");
    assertThat(site.ask("HGET renamed f2")).isEqualTo(ColdData.value(2));
    assertThat(site.ask("EXISTS big {0}1")).isEqualTo("0");
  }

  @Test
  @Tag("servers")
  void lostPackDefersOnlyItsOwnKeysOfALargeTransaction() throws Exception {
    site.run(
        "SET unlucky "
            + IntStream.range(0, 40)
                .mapToObj(i -> ColdData.value(-100 - i))
                .collect(Collectors.joining()));
    List<Path> before = packs();
    moveAllOut();
    List<String> lines = new ArrayList<>(List.of("MULTI", "APPEND unlucky x"));
    IntStream.range(0, 100).forEach(i -> lines.add("APPEND {%d}%d x".formatted(i / 10, i % 10)));
    lines.add("EXEC");
    site.run(lines.toArray(String[]::new));
    node.kill();
    for (Path pack : packs()) {
      if (!before.contains(pack)) {
        Files.delete(pack);
      }
    }
    Files.move(store, folder.resolve("away"));
    node.restart(options(store));
    assertThat(info.get("deferred_keys")).isEqualTo(101);

    Files.move(folder.resolve("away"), store);

    info.await("deferred_keys", keys -> keys == 1);
    assertThat(site.ask("GET {0}7")).isEqualTo(ColdData.value(7) + "x");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PING", "SAVE"})
  @Tag("servers")
  void lostKeysOfEveryTypeCanBeDiscarded(String beforeCrash) throws Exception {
    writeBigHash();
    moveAllOut();
    site.run(
        "APPEND {0}0 x",
        "EXPIRE {0}1 9999",
        "RPUSH packed0 a",
        "LPOP list0",
        "HSET big f1 new",
        "XTRIM stream0 MAXLEN 1",
        "SET fresh 1");
    long size = Long.parseLong(site.ask("DBSIZE"));
    restartWithoutPacks();
    long lost = info.get("deferred_keys");
    assertThat(lost).isGreaterThanOrEqualTo(5);
    assertThat(Tool.tier("discard", site.address()).failure())
        .contains("key big: lost on the primary", "0 keys deleted");
    assertThat(site.ask("DEL big")).startsWith("TIERCORRUPT");

    assertThat(Tool.tier("discard", site.address(), "--accept-loss").success())
        .contains(lost + " keys deleted, 0 remain");

    site.run("SCAN 0", "HSET big only 1", beforeCrash);
    node.kill();
    node.restart(options(store));
    info.await("deferred_keys", keys -> keys == 0);
    assertThat(site.ask("EXISTS {0}0 {0}1 packed0 list0")).isEqualTo("0");
    assertThat(site.ask("HLEN big")).isEqualTo("1");
    assertThat(site.ask("DBSIZE")).isEqualTo("" + (size - lost + 1));
  }

  @Test
  @Tag("servers")
  void keyIsNotDiscardedDuringAnOutageOrAfterARepair() throws Exception {
    site.run("APPEND {0}0 x");
    restartWithoutPacks();
    Patience.until(() -> "a lost key", () -> site.ask("GET {0}0").startsWith("TIERCORRUPT"));

    Files.move(store, folder.resolve("away"));
    site.ask("TIER DISCARD");
    assertThat(info.get("deferred_keys")).isOne();
    Files.move(folder.resolve("away"), store);
    Patience.until(() -> "a lost key", () -> site.ask("GET {0}0").startsWith("TIERCORRUPT"));
    Files.move(folder.resolve("lost-packs"), store.resolve("packs"));
    site.run("TIER DISCARD");

    assertThat(site.ask("GET {0}0")).isEqualTo(ColdData.value(0) + "x");
  }

  @Test
  @Tag("servers")
  void keyThatATransactionChangesAndThenOverwritesNeedsNoPack() throws Exception {
    site.run("APPEND {0}0 x", "MULTI", "APPEND {0}0 y", "SET {0}0 new", "APPEND {0}0 er", "EXEC");
    site.run("MULTI", "HSET hash0 f0 x", "DEL hash0", "HSET hash0 only 1", "EXEC");
    restartWithoutPacks();

    site.run("TIER DISCARD");

    assertThat(site.ask("GET {0}0")).isEqualTo("newer");
    assertThat(site.ask("HLEN hash0")).isEqualTo("1");
  }

  @Test
  @Tag("servers")
  void sourceOfARenamedCollectionIsNotDiscarded() throws Exception {
    writeBigHash();
    moveAllOut();
    site.run("HSET big f1 new", "RENAME big renamed", "SET big other");
    restartWithoutPacks();

    assertThat(Tool.tier("discard", site.address(), "--accept-loss").failure())
        .contains("key big: renamed", "0 keys deleted");

    Files.move(folder.resolve("lost-packs"), store.resolve("packs"));
    info.await("deferred_keys", keys -> keys == 0);
    assertThat(site.ask("HGET renamed f1")).isEqualTo("new");
    assertThat(site.ask("GET big")).isEqualTo("other");
  }

  /// The WAL starts again behind a checkpoint, which cannot have the changes of deferred keys.
  @Test
  @Tag("servers")
  void forcedStartBehindACorruptWalWaitsForTheStore() throws Exception {
    site.run("APPEND {0}0 x");
    node.kill();
    Files.move(store, folder.resolve("away"));
    node.restart(options(store));
    site.run("SET marker intact", "SAVE");
    node.kill();
    corruptWalAt("intact");
    String[] forced =
        Stream.concat(Stream.of(options(store)), Stream.of("--force-truncate-log", "yes"))
            .toArray(String[]::new);

    assertThat(NodeProcess.refused(folder.resolve("node"), forced).log()).contains("object store");

    Files.move(folder.resolve("away"), store);
    node.restart(forced);
    assertThat(site.ask("GET {0}0")).isEqualTo(ColdData.value(0) + "x");
    assertThat(site.ask("GET marker")).isEqualTo("intact");
  }

  /// No checkpoint can make that frame unnecessary, so another copy has to take over.
  @Test
  @Tag("servers")
  void corruptFrameOfADeferredKeyMakesTheCopyCorrupt() throws Exception {
    site.run("APPEND {0}0 suffix");
    restartWithoutPacks();

    corruptWalAt("suffix");

    assertThat(site.ask("TIER LOST")).contains(".wal");
    Patience.until(node::log, () -> node.log().contains("corruption found"));
  }

  private void corruptWalAt(String text) throws IOException {
    for (File segment :
        folder.resolve("node/data/wal").toFile().listFiles((_, name) -> name.endsWith(".wal"))) {
      int offset = Files.readString(segment.toPath(), StandardCharsets.ISO_8859_1).indexOf(text);
      if (offset >= 0) {
        try (RandomAccessFile file = new RandomAccessFile(segment, "rw")) {
          file.seek(offset);
          file.write('?');
        }
      }
    }
  }

  private void restartWithoutPacks() throws Exception {
    node.kill();
    Files.move(store.resolve("packs"), folder.resolve("lost-packs"));
    node.restart(options(store));
  }

  @Test
  @Tag("servers")
  void mirrorWaitsForItsStoreAndCanBeReseededMeanwhile() throws Exception {
    try (NodeProcess source = NodeProcess.start(Files.createDirectory(folder.resolve("source")));
        TestLink link = new TestLink("dr", source.port(), node.port())) {
      TestSite owner = new TestSite(source.port());
      owner.run(
          "MSET m:1 %s m:2 %<s"
              .formatted(
                  IntStream.range(0, 40).mapToObj(ColdData::value).collect(Collectors.joining())));
      link.create("--prefix=m:").awaitState("following");
      moveAllOut();

      Files.move(store, folder.resolve("away"));
      String length = owner.ask("APPEND m:1 x");
      link.awaitOutput("object store");
      Files.move(folder.resolve("away"), store);
      link.await("the change", () -> site.ask("STRLEN m:1").equals(length));

      Files.move(store, folder.resolve("away"));
      long errors = info.get("errors");
      owner.run("APPEND m:2 x");
      info.await("errors", count -> count > errors + 3);
      link.kv("reseed", "--accept-loss").success();
      link.await("the new seed", () -> site.ask("STRLEN m:2").equals(length));
    }
  }

  /// A large change takes several frames, of which only the last needs a pack.
  @ParameterizedTest
  @ValueSource(ints = {0, 9_000})
  @Tag("servers")
  void lostPackBreaksAMirrorWhichCanStillBeRemoved(int edits) throws Exception {
    try (NodeProcess source = NodeProcess.start(Files.createDirectory(folder.resolve("source")));
        TestLink link = new TestLink("dr", source.port(), node.port())) {
      TestSite owner = new TestSite(source.port());
      for (int i = 0; i < 1_000; i++) {
        owner.run("RPUSH m:list " + ColdData.value(i));
      }
      link.create("--prefix=m:").awaitState("following");
      moveAllOut();
      site.run("LINDEX m:list -1");
      for (Path pack : packs()) {
        Files.delete(pack);
      }

      owner.run(
          "EVAL for\ti=1,%d\tdo\tredis.call('lset','m:list',-1,i)\tend;redis.call('lset','m:list',500,0) 0"
              .formatted(edits));

      link.awaitState("broken").awaitOutput("kv tier verify");
      link.kv("remove").success();
      site.run("DEL m:list");
    }
  }

  @Test
  @Tag("servers")
  void valueOfALostPackStaysOnTheDiskIfItIsThere() throws Exception {
    String value =
        IntStream.range(0, 40)
            .mapToObj(i -> ColdData.value(-100 - i))
            .collect(Collectors.joining());
    site.run("SET cached " + value);
    List<Path> before = packs();
    moveAllOut();
    site.run("CONFIG SET tier-local-size 1gb");
    Patience.until(
        () -> "a read without a request",
        () -> {
          long reads = info.reads();
          site.run("DEBUG RELOAD", "GET cached");
          return info.reads() == reads;
        });
    for (Path pack : packs()) {
      if (!before.contains(pack)) {
        Files.delete(pack);
      }
    }
    info.await("missing_packs", packs -> packs > 0);
    long remote = info.get("remote_bytes");

    site.run("SET other " + value, "SAVE", "CONFIG SET tier-local-size 1");
    info.await("remote_bytes", bytes -> bytes > remote);

    assertThat(site.ask("SAVE", "DEBUG RELOAD", "GET cached")).isEqualTo(value);
  }

  @Test
  @Tag("servers")
  void idleNodeRemembersThatItsStoreHasMoved() throws Exception {
    node.terminate();
    Path moved = Files.move(store, folder.resolve("moved"));
    node.restart(options(moved));
    info.await("put_requests", requests -> requests > 0);
    node.kill();
    Files.move(moved, folder.resolve("away"));

    node.restart(options(moved));

    assertThat(site.ask("GET {1}0")).startsWith("TIERDOWN");
  }

  @Test
  @Tag("servers")
  void emptyDirectoryInPlaceOfTheStoreGetsNoPacks() throws Exception {
    node.kill();
    Files.move(store, folder.resolve("away"));
    Files.createDirectory(store);
    node.restart(options(store));

    writeBigHash();
    site.run("SAVE");
    long listings = info.get("list_requests");
    info.await("list_requests", requests -> requests > listings + 60);

    assertThat(info.get("missing_packs")).isPositive();
    assertThat(store.resolve("packs")).doesNotExist();
  }

  @Test
  @Tag("servers")
  void backupRepairsPacksAndRestoresWithoutTheStore() throws Exception {
    Path backups = folder.resolve("backups");
    site.run("APPEND {0}0 x", "SET {0}0 " + ColdData.value(0));
    Tool.backup(backups, "--from", site.address()).success();
    Tool.backup("verify", backups).success();
    for (Path pack : packs()) {
      Files.write(pack, new byte[(int) Files.size(pack)]);
    }
    Files.delete(packs().getLast());
    assertThat(site.ask("GET {1}0")).startsWith("TIERCORRUPT");
    assertThat(Tool.tier("verify", site.address()).failure())
        .contains("missing or corrupt", site.address() + " uses ");
    info.await("missing_packs", packs -> packs == 1);

    Tool.tier("verify", site.address(), "--repair-from", backups).success();
    DATA.verify(node.port());

    Path restored = Files.createDirectory(folder.resolve("restored"));
    assertThat(Tool.restore(backups, "--dir", restored.resolve("data")).failure())
        .contains("--tier-to");
    assertThat(
            Tool.restore(backups, "--dir", restored.resolve("data"), "--tier-to", store).failure())
        .contains("used by running nodes");
    node.kill();
    RealDisk.deleteAt(store);
    Tool.restore(backups, "--dir", restored.resolve("data"), "--tier-to", folder.resolve("second"))
        .success();
    try (NodeProcess second = NodeProcess.start(restored, options(folder.resolve("second")))) {
      DATA.verify(second.port());
      assertThat(Tool.tier("status", "127.0.0.1:" + second.port()).success())
          .doesNotContain("forget");
    }
  }

  @Test
  @Tag("servers")
  void exportsAndMirrorsHaveTheRemoteValues() throws Exception {
    Path file = folder.resolve("dump.rdb");
    Tool.export(file, "--from", site.address()).success();
    assertThat(Files.size(file))
        .isGreaterThan((long) DATA.groups() * ColdData.GROUP_BYTES * 9 / 10);
    try (NodeProcess mirror = NodeProcess.start(Files.createDirectory(folder.resolve("mirror")));
        TestLink link = new TestLink("dr", node.port(), mirror.port())) {
      link.create().awaitState("following").kv("verify").success();
      DATA.verify(mirror.port());
    }
  }

  @Test
  @Tag("servers")
  void renamedCollectionKeepsItsPacksAndFieldsExpire() throws Exception {
    writeBigHash();
    site.run("HPEXPIRE big 8000 FIELDS 2 f1 f400", "SET brief " + ColdData.value(1) + " PX 8000");
    moveAllOut();
    site.run("RENAME big renamed", "MOVE renamed 1", "SAVE", "DEBUG RELOAD");
    Patience.until(
        () -> "expiry",
        () ->
            site.ask("INFO stats").contains("expired_subkeys:2")
                && site.ask("INFO stats").contains("expired_keys:1"));
    site.run("FLUSHDB", "SAVE");
    info.await("delete_requests", requests -> requests > 2);

    assertThat(site.ask("DEBUG RELOAD", "SELECT 1", "EVAL return#redis.call('hvals','renamed') 0"))
        .isEqualTo("498");
  }

  @Test
  @Tag("servers")
  void copyReadsColdPagesThatItsSourceHasTrimmedInTheSameTransaction() throws Exception {
    site.run(
        IntStream.range(0, 500)
            .mapToObj(i -> "RPUSH queue " + ColdData.value(i))
            .toArray(String[]::new));
    moveAllOut();

    site.run("MULTI", "COPY queue copy", "LTRIM queue 0 0", "LSET copy 250 new", "EXEC");

    assertThat(site.ask("LINDEX copy 250")).isEqualTo("new");
    assertThat(site.ask("LINDEX copy 251")).isEqualTo(ColdData.value(251));
  }

  @Test
  @Tag("servers")
  void checkpointOfARenamedCollectionNeedsNoStore() throws Exception {
    writeBigHash();
    moveAllOut();
    site.run("RENAME big renamed");
    Files.move(store, folder.resolve("away"));

    assertThat(site.ask("SAVE")).isEqualTo("OK");
  }

  @Test
  @Tag("servers")
  void nodeLeavesTieringOnlyWithAllItsValues() throws Exception {
    assertThat(site.ask("CONFIG SET maxmemory-policy allkeys-lru")).contains("noeviction");
    node.terminate();
    assertThat(NodeProcess.refused(folder.resolve("node")).log()).contains("tier-to is not set");
    assertThat(NodeProcess.refused(folder.resolve("node"), options(folder)).log())
        .contains("lacks values");
    assertThat(NodeProcess.refused(folder.resolve("node"), options(Path.of("/proc/"))).log())
        .contains("/proc is a mount point");
    node.restart(options(store));

    site.run("CONFIG SET tier-local-size 0");
    info.await("remote_bytes", bytes -> bytes == 0);
    node.kill();
    RealDisk.deleteAt(store);

    node.restart();
    DATA.verify(node.port());
    assertThat(site.ask("INFO persistence")).doesNotContain("trivet_tier");
  }

  private List<Path> packs() throws IOException {
    try (Stream<Path> files = Files.list(store.resolve("packs"))) {
      return files.sorted().toList();
    }
  }

  private void writeBigHash() throws IOException {
    site.run(
        IntStream.range(0, 500)
            .mapToObj(i -> "HSET big f" + i + " " + ColdData.value(i))
            .toArray(String[]::new));
  }

  @Test
  @Tag("servers")
  void lostDiskKeepsItsPacksUntilItIsForgotten() throws Exception {
    node.kill();
    List<Path> before = packs();
    RealDisk.deleteAt(folder.resolve("node/data"));
    Files.writeString(store.resolve("lists/notes.txt"), "a stray file");
    node.restart(options(store));
    info.await("list_requests", requests -> requests > 60);
    assertThat(packs()).isEqualTo(before);
    assertThat(Tool.doctor(site.address())).contains("that no node has");
    String holder =
        Tool.tier("status", site.address()).success().replaceAll("(?s).*--holder ", "").strip();

    Tool.tier("forget", site.address(), "--holder", holder).success();

    Patience.until(() -> "no packs", () -> packs().isEmpty());
    assertThat(Tool.doctor(site.address())).doesNotContain("that no node has");
    try (Wire wire = Wire.connect(node.port())) {
      String own = wire.call("TIER", "HOLDERS").children().getFirst().text().split("-", -1)[0];
      assertThat(Tool.tier("forget", site.address(), "--holder", own).failure())
          .contains("still has its directory");
    }
  }
}
