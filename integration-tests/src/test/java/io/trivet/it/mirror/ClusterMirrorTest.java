package io.trivet.it.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.TestInstance.Lifecycle.PER_CLASS;

import io.trivet.it.backup.Clients;
import io.trivet.it.cluster.ProcessCluster;
import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Links between two real clusters, while clients transfer money across shards.
/// `-Dtrivet.mirror.rounds` sets the number of planned and of forced failovers.
@Tag("servers")
@Timeout(1800)
@TestInstance(PER_CLASS)
final class ClusterMirrorTest {
  private static final int ROUNDS = Integer.getInteger("trivet.mirror.rounds", 2);
  private static final int ACCOUNTS = 60;
  private static final int MAX_SPLITS = 4;

  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong inDoubt = new AtomicLong();
  @AutoClose private ProcessCluster east;
  @AutoClose private ProcessCluster west;

  @BeforeAll
  void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws IOException {
    east = new ProcessCluster(Files.createDirectory(folder.resolve("east")));
    east.create("--shards=3");
    west = new ProcessCluster(Files.createDirectory(folder.resolve("west")));
    west.create("--shards=2");
  }

  @Test
  void mirrorFollowsRuleChangesFlushesAndLargeValues() throws IOException {
    TestSite source = new TestSite(east.port(1));
    try (TestLink link = new TestLink("all", east.port(1), west.port(1))) {
      try (Clients clients = new Clients(wire -> transfer(wire, "moved:"), east.port(2))) {
        link.create("--flush").start().awaitState("following");
        source.change(1);
        east.done("colocate " + east.address(1) + " moved:1");
        west.done("colocate " + west.address(1) + " moved:2");
        clients.awaitMore();
        source.fill("HSET {a}hash", 12_000, "%d %<01000d");
        source.run(
            "HEXPIRE {a}hash 1000 FIELDS 1 7",
            "RENAME {a}hash {b}hash",
            "SETRANGE {a}text 12000000 x",
            "RENAME {a}text {b}text",
            "SWAPDB 1 15");
        source.change(2);
        source.run("SELECT 3", "SET {a}1 1", "MULTI", "FLUSHDB", "MSET {a}2 1 {b}2 1", "EXEC");
        link.kv("verify").success();
      }
      assertThat(new TestSite(west.port(2)).ask("MSET {a}x 1 {b}x 1")).startsWith("NOTOWNER");
      assertThat(link.output()).doesNotContain("broken");
      link.kv("remove").success();
    }
  }

  /// The split cannot begin while a node is down.
  @Test
  void feedStartsWhileASplitOfItsTargetWaits() throws IOException {
    Patience.until(() -> east.status(1), this::killNodeAndRequestSplit);
    TestSite site = new TestSite(east.port(1));
    try (TestLink feed = new TestLink("feed", east.port(1), east.port(1))) {
      feed.create("--stream=changes", "--prefix=fed:", "--no-seed");
      site.run("SET fed:1 1");

      site.await(feed, "XLEN changes", "1");
      feed.kv("remove").success();
    } finally {
      east.launch(3);
      east.done("wait " + east.address(1));
      east.awaitWhole();
    }
  }

  /// The cluster accepts the split only until it notices that the node is down. If the request
  /// comes too late, this restarts the node and returns false.
  private boolean killNodeAndRequestSplit() {
    east.kill(3);
    var _ = east.kv("reshard %s --shard 1 --yes --timeout 5".formatted(east.address(1)));
    if (east.served(1, "CLUSTER", "MAP").text().contains("split")) {
      return true;
    }
    east.launch(3);
    east.awaitWhole();
    return false;
  }

  /// Clients write to both sites all the time. Two owners would each count from the same number,
  /// and the count would fall short.
  @Test
  void plannedFailoversLoseNothing() throws IOException {
    acknowledged.set(0);
    inDoubt.set(0);
    try (TestLink link = new TestLink("planned", east.port(1), west.port(1))) {
      link.create("--prefix=planned:", "--flush").awaitState("following");
      try (Clients clients =
          new Clients(wire -> transfer(wire, "planned:"), east.port(2), west.port(2))) {
        for (int round = 0; round < ROUNDS; round++) {
          (round % 2 == 0 ? link : link.reversed()).kv("failover").success();
          clients.awaitMore();
        }
      }
      link.kv("verify").success();
      assertThat(total(east, "planned:")).isZero();
      assertThat(Long.parseLong(east.served(1, "GET", "planned:count").text()))
          .isBetween(acknowledged.get(), acknowledged.get() + inDoubt.get());
      System.out.printf(
          "mirror: planned=%d acknowledged=%s inDoubt=%s%n", ROUNDS, acknowledged, inDoubt);
      link.kv("remove").success();
    }
  }

  @Test
  void forcedPromotionsKeepTheTotalUnderKillsAndSplits() throws IOException {
    Random random = new Random(1);
    for (int round = 0; round < ROUNDS; round++) {
      String prefix = "forced" + round + ":";
      ProcessCluster victim = round % 2 == 0 ? west : east;
      int node = 2 + random.nextInt(2);
      try (TestLink link = new TestLink("forced", east.port(1), west.port(1));
          Clients clients = new Clients(wire -> transfer(wire, prefix), east.port(1))) {
        link.create("--prefix=" + prefix, "--flush").awaitState("following");
        if (round < MAX_SPLITS) {
          victim.done("reshard %s --shard %d --yes".formatted(victim.address(1), 1 + round / 2));
          link.kv("verify").success();
        }
        clients.awaitMore();
        victim.kill(node);
        link.kv("failover", "--force", "--accept-loss").success();
        assertThat(total(west, prefix)).as("round %d", round).isZero();
        assertThat(Long.parseLong(west.served(1, "INCR", prefix + "count").text()))
            .isGreaterThan(100);
        victim.launch(node);
        victim.awaitWhole();
        link.kv("remove").success();
      }
    }
  }

  private WireReply transfer(Wire wire, String prefix) throws IOException {
    Random random = ThreadLocalRandom.current();
    String amount = Integer.toString(1 + random.nextInt(100));
    wire.call("MULTI");
    wire.call("DECRBY", prefix + random.nextInt(ACCOUNTS), amount);
    wire.call("INCRBY", prefix + random.nextInt(ACCOUNTS), amount);
    wire.call("INCR", prefix + "count");
    inDoubt.incrementAndGet();
    WireReply reply = wire.call("EXEC");
    inDoubt.addAndGet(reply.text().startsWith("INDOUBT") ? 0 : -1);
    acknowledged.addAndGet(reply.isError() ? 0 : 1);
    return reply;
  }

  private static long total(ProcessCluster cluster, String prefix) {
    String sum =
        "local n = 0 for i = 0, ARGV[2] do n = n + (redis.call('GET', ARGV[1] .. i) or 0) end return n";
    return Long.parseLong(cluster.served(1, "EVAL", sum, "0", prefix, "" + ACCOUNTS).text());
  }
}
