package io.trivet.it.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.backup.Tool;
import io.trivet.it.group.Patience;
import io.trivet.it.manual.CodeBlock;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.RedisProcess;
import io.trivet.it.process.Reference;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Links between single nodes, and to a Redis.
@Tag("servers")
@Timeout(300)
final class NodeMirrorTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @AutoClose private NodeProcess nodeA;
  @AutoClose private NodeProcess nodeB;
  private TestSite a;
  private TestSite b;
  private TestLink link;

  @BeforeEach
  void start() throws IOException {
    nodeA = NodeProcess.start(Files.createDirectory(folder.resolve("a")));
    nodeB =
        NodeProcess.start(
            Files.createDirectory(folder.resolve("b")),
            "--stream-node-max-entries",
            "7",
            "--hash-max-listpack-entries",
            "2");
    a = new TestSite(nodeA.port());
    b = new TestSite(nodeB.port());
    link = new TestLink("dr", a.port(), b.port());
  }

  @AfterEach
  void stop() {
    link.close();
  }

  @Test
  void mirrorFollowsThroughRestartsAndSwitchesBothWays() throws IOException {
    a.change(1);
    b.run("SET old 1");
    assertThat(link.kv("create").failure()).contains("--flush");
    assertThat(new TestLink("dr", a.port(), a.port()).kv("create", "--flush").failure())
        .contains("same site");
    link.kv("create", "--flush").success();
    assertThat(link.kv("failover", "--force", "--accept-loss").failure())
        .contains("no complete copy");
    link.start().awaitState("following");
    assertThat(link.kv("create").success()).contains("exists already");
    a.change(2);
    for (NodeProcess node : List.of(nodeA, nodeB)) {
      node.kill();
      node.restart();
    }
    assertThat(b.ask("SET x 1")).startsWith("NOTOWNER");
    a.change(3);
    link.kv("verify").success();
    assertThat(b.contents()).isEqualTo(a.contents());

    try (Wire blocked = Wire.connect(a.port())) {
      blocked.send(List.of("BLPOP", "empty", "0"));
      blocked.flush();
      link.kv("failover").success();
      assertThat(blocked.read().text()).startsWith("NOTOWNER");
    }
    link.kv("failover").success();
    b.change(4);
    b.run("SET last 1");
    a.await(link, "GET last", "1");
    link.reversed().kv("failover").success();
    assertThat(a.contents()).isEqualTo(b.contents());
    link.kv("remove").success();
    a.run("SET x 1");
    b.run("SET x 2");
    assertThat(Tool.mirror("status", b.address()).success()).contains("no links");
  }

  @Test
  void eachSiteWritesOnlyItsOwnKeys() throws IOException {
    link.create("--prefix=eu:", "--db=0");
    try (TestLink back = new TestLink("us", b.port(), a.port())) {
      assertThat(back.kv("create").failure()).contains("does not own");
      back.create("--prefix=us:").awaitState("following");
      a.run(
          "SET local 1",
          "PFADD eu:h x",
          "XADD eu:x 1 f v",
          "XGROUP CREATE eu:x g 0",
          "SADD eu:s 1 2");
      b.await(link, "SCARD eu:s", "2");
      b.run(
          "SUNIONSTORE us:s eu:s",
          "PFCOUNT eu:h",
          "RPUSH us:l 1",
          "COPY eu:s eu:copy DB 1",
          "SELECT 1",
          "SET eu:m 1");
      for (String line :
          List.of(
              "SET eu:k 1",
              "DEL eu:none",
              "MSET us:k 1 eu:k 1",
              "BLMOVE us:none eu:l LEFT LEFT 0",
              "FLUSHALL",
              "SWAPDB 0 1",
              "SORT us:l STORE eu:l",
              "XREADGROUP GROUP g c STREAMS eu:x >",
              "EVAL redis.call('set','us:k',1);redis.pcall('set','eu:k',1) 0")) {
        assertThat(b.ask(line)).as(line).startsWith("NOTOWNER");
      }
      assertThat(b.ask("SELECT 1", "MOVE eu:m 0")).startsWith("NOTOWNER");
      assertThat(b.ask("SELECT 1", "GET eu:m")).isEqualTo("1");
      assertThat(b.ask("MULTI", "SET us:k 1", "SET eu:k 1", "EXEC"))
          .startsWith("EXECABORT")
          .contains("NOTOWNER");
      assertThat(b.ask("SWAPDB 1 2")).contains("could not repeat");
      assertThat(b.ask("EXISTS us:k local")).isEqualTo("0");
      b.run("SELECT 1", "SET us:gone 1", "FLUSHDB", "SET us:kept 1");
      a.fill("SADD outside", 3_000, "%01000d");
      a.run("RENAME outside eu:inside");
      link.kv("verify").success();
      back.kv("verify").success();
    }
  }

  @Test
  void onlyTheOwnerExpiresOrEvictsKeys() throws IOException {
    b.run("CONFIG SET maxmemory 16mb maxmemory-policy allkeys-lru");
    link.create().awaitState("following");
    a.fill("MSET", 30_000, "k%d %<01000d");
    b.await(link, "DBSIZE", "30000");
    a.run("HSET h f 1 g 2 i 3", "HPEXPIRE h 3000 FIELDS 1 f", "SET session 1 PX 3000");
    b.await(link, "GET session", "1");
    link.stop();
    a.run("HPERSIST h FIELDS 1 f");
    assertThat(a.ask("PERSIST session")).isEqualTo("1");
    b.await(link, "EXISTS session", "0");
    assertThat(b.ask("HLEN h")).isEqualTo("2");
    link.kv("verify").success();
    assertThat(b.ask("GET session")).isEqualTo("1");
  }

  @Test
  void largeValuesArriveByEveryPath() throws IOException {
    a.fill("HSET hash", 20_000, "%d %<0200d");
    a.fill("HPEXPIRE hash 2000 FIELDS 500", 15_000, "%d");
    a.fill("RPUSH list", 3_000, "%01000d");
    a.run("SETRANGE text 3000000 x");
    link.create().awaitState("following");
    a.fill("SADD set", 20_000, "%01000d");
    a.fill("ZADD zset", 3_000, "%d %<01000d");
    a.run(
        "MULTI",
        "LPOP list",
        "EXPIRE list 1000",
        "RENAME list two",
        "RPUSH two x",
        "SWAPDB 0 1",
        "SELECT 1",
        "COPY two three",
        "SWAPDB 0 1",
        "EXEC");
    a.run(
        "RENAME hash hash2",
        "COPY zset zset2 DB 2",
        "SUNIONSTORE union set set",
        "ZUNIONSTORE sum 2 zset set",
        "COPY text text2",
        "HLEN hash2");
    link.kv("verify").success();
    assertThat(b.ask("LLEN three")).isEqualTo("3000");
  }

  @Test
  void forcedPromotionReportsAndSavesTheLoss() throws IOException {
    link.create();
    a.run("SET kept 1");
    link.awaitState("following").kv("verify").success();
    link.stop();
    a.run("SET lost 1");
    nodeA.kill();
    assertThat(runbook(CodeBlock.SITE_REPORT).failure())
        .contains("has all writes up to", "--accept-loss");
    assertThat(b.ask("SET new 1")).startsWith("NOTOWNER");
    runbook(CodeBlock.SITE_PROMOTE).success();
    b.run("SET new 1");
    nodeA.restart();
    assertThat(link.kv("reseed", "--accept-loss").failure()).contains("Exchange --from and --to");
    link.start().awaitOutput("promoted by force");
    assertThat(a.ask("SET x 1")).startsWith("NOTOWNER");
    assertThat(link.kv("reseed", "--accept-loss").failure()).contains("does not own");
    Path lost = folder.resolve("lost.txt");
    runbook(CodeBlock.SITE_RESEED).success();
    assertThat(Files.readAllLines(lost))
        .singleElement()
        .asString()
        .endsWith(" 0 set \"lost\" \"1\"");
    link.awaitState("following");
    runbook(CodeBlock.SITE_RETURN).success();
    assertThat(a.ask("EXISTS kept new lost")).isEqualTo("2");
  }

  private Tool runbook(CodeBlock block) {
    Map<String, String> local =
        Map.of(
            "east:7000",
            a.address(),
            "west:7000",
            b.address(),
            "lost.txt",
            folder.resolve("lost.txt").toString());
    return Tool.mirror(
        Stream.of(block.text().split(" ", -1))
            .skip(2)
            .map(word -> word.contains(":") ? local.get(word) : local.getOrDefault(word, word))
            .toArray());
  }

  @Test
  void deadLinkKeepsBoundedWalAndThenBreaks() throws IOException {
    a.run("CONFIG SET wal-keep-size 0 mirror-keep-size 100mb");
    new TestLink("abandoned", a.port(), b.port()).kv("create", "--prefix=none").success();
    Tool.mirror("remove", "abandoned", "--to", b.address()).success();
    overflowWal();
    link.create().awaitState("following").stop();
    overflowWal();
    link.kv("verify").success();
    link.await(
        "the release of verify's checkpoint copy, which also keeps the WAL",
        () -> a.ask("INFO persistence").contains("trivet_backup_in_progress:0"));
    a.run("CONFIG SET mirror-keep-size 1mb");
    overflowWal();
    assertThat(Tool.mirror("status", a.address()).failure()).contains("mirror-keep-size");
    assertThat(a.ask("METRICS")).contains("trivet_mirror_broken_links 2");
    assertThat(Tool.doctor(a.address())).contains("PROBLEM  mirror");
    link.start().reversed().awaitState("broken");
    link.kv("reseed", "--accept-loss").success();
    link.awaitState("following").kv("verify").success();
  }

  /// Writes more than a segment, and lets a checkpoint prune it.
  private void overflowWal() throws IOException {
    for (int i = 0; i < 140; i++) {
      a.run("SET large " + i + "x".repeat(500_000));
    }
    a.run("SAVE", "INCR n", "SAVE");
  }

  @Test
  void fenceStopsWritesWhileTheLinkIsDead() throws IOException {
    link.create("--fence-after=5s").awaitOutput("is following");
    a.run("SET x 1");
    link.stop();
    a.await(link, "SET x 2", "NOTOWNER");
    link.awaitState("fenced");
    assertThat(a.ask("METRICS")).contains("trivet_mirror_broken_links 1");
    link.start();
    a.await(link, "SET x 3", "OK");
    link.stop();
    Tool.mirror("failover", "dr", "--to", b.address(), "--force", "--accept-loss").success();
    assertThat(a.ask("SET x 4")).startsWith("NOTOWNER");
    b.run("SET x 5");
  }

  @Test
  void feedHasEachChangeOnceAndMovesWithTheOwner() throws IOException {
    link.create("--db=1").awaitState("following");
    a.run("SELECT 1", "SET seeded 1");
    try (TestLink feed = new TestLink("feed", a.port(), a.port());
        TestLink moved = new TestLink("feed", b.port(), a.port())) {
      feed.create("--stream=changes", "--db=1").awaitState("following");
      a.run("SELECT 1", "EVAL for\ti=1,60000\tdo\tredis.call('rpush','l',i)\tend 0");
      feed.await("part of the change", () -> !a.ask("XLEN changes").equals("2"));
      a.run("CLIENT KILL TYPE normal");
      link.kv("failover").success();
      b.run("SELECT 1", "INCR seeded");
      feed.awaitOutput("another site owns the keys");
      moved.start();
      a.await(moved, "XLEN changes", "60003");
      try (Wire wire = Wire.connect(a.port())) {
        List<WireReply> entries =
            wire.call("XREVRANGE", "changes", "+", "-", "COUNT", "2").children();
        assertThat(entries.getFirst().children().getFirst().text()).endsWith("-60003");
        assertThat(fields(entries.getFirst()))
            .matches("txn 60003 last 1 time \\d+ db 1 key seeded op set 1 2");
        assertThat(fields(entries.getLast()))
            .matches("txn 3 last 1 time \\d+ db 1 key l op rpush 1 60000");
      }
    }
  }

  @Test
  void feedWhoseStreamIsMirroredContinuesAtTheNewOwner() throws IOException {
    link.create().awaitState("following");
    try (TestLink before = new TestLink("feed", a.port(), a.port());
        TestLink after = new TestLink("feed", b.port(), b.port())) {
      before.create("--stream=changes", "--no-seed").awaitState("following").stop();
      a.run("SET first 1");
      link.kv("failover").success();
      b.run("SET second 1");
      assertThat(link.reversed().kv("failover").failure())
          .contains("has not followed the last failover");
      new TestLink("feed", a.port(), b.port()).kv("run").success();
      b.await(after.start(), "XLEN changes", "2");
    }
  }

  @Test
  void restoredFormerOwnerDoesNotFollowWithOldData() throws IOException {
    link.create().awaitState("following").stop();
    Path backups = folder.resolve("backups");
    Tool.backup(backups, "--from", a.address()).success();
    a.run("SET later 1");
    link.kv("failover").success();
    Path restored = Files.createDirectory(folder.resolve("restored"));
    Tool.restore(backups, "--dir", restored.resolve("data")).success();
    try (NodeProcess node = NodeProcess.start(restored);
        TestLink again = new TestLink("dr", node.port(), b.port())) {
      again.start().awaitOutput("broken");
      assertThat(new TestSite(node.port()).ask("SET x 1")).startsWith("NOTOWNER");
      again.reversed().kv("reseed", "--accept-loss").success();
      new TestSite(node.port()).await(again, "GET later", "1");
    }
  }

  @Test
  void forcedFailoverBreaksAWiderLinkLoudly() throws IOException {
    link.create("--prefix=eu:").awaitState("following");
    try (TestLink wide =
        new TestLink("wide", a.port(), b.port()).create("--stream=changes", "--no-seed")) {
      assertThat(link.kv("failover").failure()).contains("keys of two owners");
      link.kv("failover", "--force", "--accept-loss").success();
      wide.awaitState("broken").awaitOutput("a forced failover of another link");
    }
  }

  private static String fields(WireReply entry) {
    return entry.children().getLast().children().stream()
        .map(WireReply::text)
        .collect(Collectors.joining(" "));
  }

  @Test
  void feedToAnotherSiteOmitsOnlyTheWritesOfFeeds() throws IOException {
    a.run("SET orders seeded");
    link.create("--stream=orders").awaitState("following");
    a.run("SET orders changed");
    b.await(link, "XLEN orders", "3");
    try (TestLink back = new TestLink("back", b.port(), a.port())) {
      back.create("--stream=orders:back", "--no-seed").awaitState("following");
      b.run("SET x 1");
      a.await(back, "XLEN orders:back", "1");
      a.run("SET y 1");
      link.await("y", () -> !b.ask("XLEN orders").equals("3"));
      assertThat(b.ask("XLEN orders")).isEqualTo("4");
    }
  }

  @Test
  void failedCommandBreaksTheLinkToARedisThatBecomesFull() throws IOException {
    try (RedisProcess server = RedisProcess.start(Reference.REDIS, folder, "--maxmemory", "8mb");
        TestLink back = new TestLink("back", a.port(), server.port())) {
      TestSite redis = new TestSite(server.port());
      redis.run("SET p:old 1", "SET other 1");
      back.create("--prefix=p:", "--flush").awaitState("following");
      assertThat(redis.ask("EXISTS p:old other")).isEqualTo("1");
      redis.run("SET p:clash 1");
      a.run(
          "SET p:large x EX 900", "MULTI", "RPUSH p:clash 1", "SETRANGE p:large 9000000 x", "EXEC");
      redis.await(back, "STRLEN p:large", "9000001");
      back.awaitState("broken");
      redis.run("CONFIG SET maxmemory 0");
      back.kv("remove").success();
      assertThat(Long.parseLong(redis.ask("TTL p:large"))).isBetween(1L, 900L);
    }
  }

  @Test
  void redisFollowsAndTakesOver() throws IOException {
    a.change(1);
    try (RedisProcess server =
            RedisProcess.start(Reference.REDIS, folder, "--maxmemory-policy", "allkeys-lru");
        TestLink back = new TestLink("back", a.port(), server.port())) {
      TestSite redis = new TestSite(server.port());
      assertThat(back.kv("create").failure()).contains("noeviction");
      redis.run("CONFIG SET maxmemory-policy noeviction");
      back.create().awaitState("following");
      redis.run("SET clash 1");
      a.run("RPUSH clash 1");
      back.awaitState("broken");
      assertThat(back.kv("failover").failure()).contains("another writer");
      back.kv("reseed", "--accept-loss").success();
      back.awaitState("following");
      a.change(2);
      a.fill("RPUSH large", 3_000, "%01000d");
      a.run(
          "EVAL for\ti=1,25000\tdo\tredis.call('hsetex','fields','EX',9000,'FIELDS',1,i,i)\tredis.call('rpush','digits',i%10)\tend 0",
          "LREM digits 0 1",
          "LREM digits -3 2",
          "LREM digits 3 3",
          "EXPIRE clash 1000",
          "LMOVE clash clash LEFT RIGHT",
          "LMOVE clash clash LEFT LEFT",
          "RENAME large renamed",
          "MOVE renamed 15");
      back.kv("failover").success();
      assertThat(a.ask("SET x 1")).startsWith("NOTOWNER");
      back.awaitOutput("is the owner now");
      back.kv("remove").success();
      assertThat(redis.contents()).isEqualTo(a.contents());
    }
  }

  @Test
  void changeLargerThanTheQueryBufferArrivesOnce() throws IOException {
    try (RedisProcess server =
            RedisProcess.start(
                Reference.REDIS,
                folder,
                "--client-query-buffer-limit",
                "2mb",
                "--maxmemory",
                "6mb");
        TestLink back = new TestLink("back", a.port(), server.port())) {
      TestSite redis = new TestSite(server.port());
      back.create("--prefix=p:").awaitState("following");
      a.run("EVAL for\ti=1,9000\tdo\tredis.call('rpush','p:l',i..string.rep('x',1000))\tend 0");
      back.awaitOutput("OOM");
      assertThat(Long.parseLong(redis.ask("LLEN p:l"))).isBetween(1L, 8_999L);
      assertThat(back.kv("failover", "--force", "--accept-loss").failure())
          .contains("no complete copy");
      back.awaitState("behind");
      redis.run("CONFIG SET maxmemory 0");
      a.fill("MSET", 4_000, "p:%01000d 1");
      redis.await(back, "DBSIZE", "4002");
      assertThat(redis.ask("LLEN p:l")).isEqualTo("9000");
      assertThat(redis.ask("LINDEX p:l -1")).startsWith("9000x");

      a.run("MULTI", "FLUSHDB", "SET p:new 1", "EXEC");
      redis.await(back, "EXISTS p:new", "1");
      assertThat(redis.ask("DBSIZE")).isEqualTo("2");
    }
  }

  @Test
  void swapKeepsTheOtherLinksOfARedis() throws IOException {
    try (RedisProcess server = RedisProcess.start(Reference.REDIS, folder, "--save", "3600 1");
        TestLink first = new TestLink("first", a.port(), server.port());
        TestLink second = new TestLink("second", a.port(), server.port())) {
      TestSite redis = new TestSite(server.port());
      redis.run("ACL SETUSER default reset on nopass ~* +@all");
      first.create("--db=0", "--db=1").awaitState("following");
      second.create("--db=2").awaitState("following");
      a.run("SELECT 1", "SET swapped 1", "SWAPDB 0 1");
      redis.await(first, "EXISTS swapped", "1");
      a.run("SELECT 2", "SET later 1");

      second.kv("failover").success();

      assertThat(redis.ask("SELECT 2", "GET later")).isEqualTo("1");
      assertThat(redis.ask("SELECT 1", "DBSIZE")).isEqualTo("0");
      assertThat(redis.ask("INFO persistence")).containsPattern("rdb_saves:[1-9]");
    }
  }

  @Test
  void feedRepeatsWhatARedisHasLostUnderNewIds() throws IOException {
    try (RedisProcess server = RedisProcess.start(Reference.REDIS, folder);
        TestLink feed = new TestLink("feed", a.port(), server.port());
        Wire consumer = Wire.connect(server.port())) {
      TestSite redis = new TestSite(server.port());
      String bookmark = "{changes}:trivet-link-bookmark";
      feed.create("--stream=changes").awaitState("following");
      redis.run(
          "MULTI", "COPY changes changes DB 1", "COPY %s %<s DB 1".formatted(bookmark), "EXEC");
      a.run("SET lost 1");
      redis.await(feed, "XLEN changes", "2");
      String seen =
          consumer
              .call("XRANGE", "changes", "-", "+")
              .children()
              .getLast()
              .children()
              .getFirst()
              .text();

      redis.run("SWAPDB 0 1");

      redis.await(feed, "XLEN changes", "2");
      WireReply again = consumer.call("XRANGE", "changes", "(" + seen, "+").children().getFirst();
      assertThat(again.children().getFirst().text()).endsWith("-2");
      assertThat(fields(again)).contains("key lost op set");
    }
  }

  @Test
  void siteWhoseLinkIsRemovedNeitherWritesNorKeepsWalForIt() throws Exception {
    link.create().awaitState("following").kv("remove").success();
    List<String> before = List.of(walEnd(a), walEnd(b));
    link.await("more attempts of the runner", requests(a, 3));
    assertThat(List.of(walEnd(a), walEnd(b))).isEqualTo(before);

    a.run("CONFIG SET wal-keep-size 0");
    overflowWal();
    overflowWal();
    assertThat(
            Double.parseDouble(
                a.ask("METRICS").replaceAll("(?s).*\ntrivet_log_size_bytes\\S* (\\S+).*", "$1")))
        .isLessThan(135e6);
  }

  /// Holds once the site's count of MIRROR calls has grown so many times.
  private static Patience.Condition requests(TestSite site, int times) {
    Set<List<String>> seen = new HashSet<>();
    return () -> {
      seen.add(
          site.ask("INFO commandstats")
              .lines()
              .filter(line -> line.startsWith("cmdstat_mirror"))
              .toList());
      return seen.size() > times;
    };
  }

  private static String walEnd(TestSite site) throws IOException {
    return site.ask("INFO replication")
        .lines()
        .filter(line -> line.startsWith("master_repl_offset:"))
        .findAny()
        .orElseThrow();
  }
}
