package io.trivet.cli.importing;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.ingest.Shards;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Files and running servers, into a cluster.
@Timeout(180)
@Tag("servers")
final class ClusterImportTest {
  private static final TestSeeds SEEDS = TestSeeds.required(1);

  @TempDir private static Path shared;
  private static Server cluster;

  @TempDir private Path folder;

  /// Ends a run at any point, as kill -9 does.
  private static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  @BeforeAll
  static void start() throws IOException {
    cluster = Server.cluster(shared);
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @Test
  void commandsThatSpanShardsHaveTheirEffectOnceHoweverOftenItCrashes() throws IOException {
    for (long seed : SEEDS) {
      Path data = folder.resolve("redis" + seed);
      try (Server redis = Server.redis(data, "--appendonly", "yes")) {
        Traffic traffic = new Traffic(seed);
        redis.say(traffic.next(30));
        redis.say("FLUSHALL");
        redis.say(traffic.next(400));
        SplittableRandom random = new SplittableRandom(seed);
        int crashes = 0;
        for (int records = 10; !runFor(records, data); records += random.nextInt(1, 30)) {
          crashes++;
        }
        assertThat(crashes).isGreaterThan(10);
        assertThat(cluster.contents(0)).as("seed %d", seed).isEqualTo(redis.contents(0));
      }
    }
  }

  /// The keys b, c and a lie in the first, second and third shard.
  @Test
  void valueInPartsOutlivesItsRenamingAndACrash() throws IOException {
    Path data = folder.resolve("redis");
    try (Server redis = Server.redis(data, "--appendonly", "yes")) {
      SplittableRandom random = new SplittableRandom(1);
      for (int i = 0; i < 4; i++) {
        String element =
            random.ints(200_000, 'a', 'z').mapToObj(Character::toString).collect(joining());
        redis.say("RPUSH b " + element);
      }
      redis.say("RENAME b c", "SET {b}x 1", "RENAME {b}x a", "SET last 1");
      configure("proto-max-bulk-len 1mb");
      for (int records = 1; !runFor(records, data); records++) {
        assertThat(records).isLessThan(100);
      }
      assertThat(cluster.say("LLEN c")).isEqualTo("4");
      assertThat(cluster.contents(0).equals(redis.contents(0))).isTrue();
    } finally {
      configure("proto-max-bulk-len 512mb");
    }
  }

  @Test
  void beginsAgainIfOneShardHasLostItsBookmark() throws IOException {
    Path data = folder.resolve("redis");
    try (Server redis = Server.redis(data, "--appendonly", "yes")) {
      redis.say(new Traffic(9).next(100));
      assertThat(runFor(80, data)).isFalse();
      String bookmarks = cluster.say("KEYS trivet-import:*");
      assertThat(cluster.say("DEL " + bookmarks.substring(1, bookmarks.indexOf(','))))
          .isEqualTo("1");

      assertThat(Run.of(data, cluster.port(), folder).failure()).contains("--flush");
      Run.of(data, cluster.port(), folder, "--flush").success();
      assertThat(cluster.contents(0)).isEqualTo(redis.contents(0));
    }
  }

  @Test
  void tellsOfKeysThatAnyShardHasEvictedBeforeItWasResumed() throws IOException {
    Path data = folder.resolve("redis");
    try (Server redis = Server.redis(data, "--appendonly", "yes")) {
      redis.say("SET first 1", "SET second 1", "SET third 1", "SET fourth 1");
      configure("maxmemory-policy volatile-lru");
      assertThat(runFor(3, data)).isFalse();
      cluster.say("SET a 1 EX 9000", "SET b 1 EX 9000", "SET c 1 EX 9000");
      configure("maxmemory 1");
      Server.await(() -> cluster.say("EXISTS a b c").equals("0"));
      configure("maxmemory 0 maxmemory-policy noeviction");

      assertThat(Run.of(data, cluster.port(), folder).failure()).contains("Resuming");
      assertThat(folder.resolve("rejects.txt")).content().contains("has evicted 3 keys");
      configure("maxmemory-policy volatile-lru");
      Run.of(data, cluster.port(), folder, "--flush").success();
    } finally {
      configure("maxmemory 0 maxmemory-policy noeviction");
      cluster.say("FLUSHALL");
    }
  }

  private static void configure(String directives) throws IOException {
    for (int node = 0; node < 3; node++) {
      assertThat(cluster.member(node, -1).say("CONFIG SET " + directives)).isEqualTo("OK");
    }
  }

  /// The progress looks at its clock after each record.
  private boolean runFor(int records, Path data) throws IOException {
    AtomicLong left = new AtomicLong(records);
    Progress progress =
        new Progress(
            new PrintWriter(new StringWriter()),
            false,
            () -> {
              if (left.decrementAndGet() < 0) {
                throw new Crash();
              }
              return 0;
            });
    ClientPort port = new ClientPort(ServerAddress.parse("" + cluster.port()), Login.NONE);
    try (Target target =
            new Target(Shards.of(port), Target.Mode.FLUSH, DatabaseMap.ALL, 60_000, progress);
        Rejects rejects = new Rejects(folder.resolve("rejects.txt"), false)) {
      Evictions evictions = new Evictions(port, target, folder.resolve("evictions"), progress);
      new FileImport(DataFiles.at(data), target, rejects, evictions, progress).run();
      assertThat(folder.resolve("rejects.txt")).doesNotExist();
      return true;
    } catch (Crash _) {
      return false;
    }
  }

  @Test
  void followsThroughAFailoverOfTheTarget() throws IOException {
    try (Server redis = Server.redis(folder.resolve("redis"))) {
      Traffic traffic = new Traffic(7);
      redis.say(traffic.next(500));
      Following run = new Following(redis, cluster, folder, "--flush");
      Server.await(() -> {
        redis.say(traffic.next(30));
        return cluster.member(0, 0).say("FAILOVER").equals("OK");
      });
      Server.await(() -> {
        redis.say(traffic.next(30));
        return cluster.member(1, 0).say("ROLE").startsWith("[master");
      });
      redis.say(traffic.next(100));

      assertThat(run.cutOver().success()).contains("no difference");
      assertThat(cluster.contents(0)).isEqualTo(redis.contents(0));
    }
  }

  @Test
  void movesSeveralDatabasesIntoAClusterAndOutOfIt() throws IOException {
    Path data = folder.resolve("redis");
    try (Server redis = Server.redis(data, "--appendonly", "yes");
        Server node = Server.node(folder.resolve("node"))) {
      for (int database : List.of(0, 1, 2)) {
        redis.say(in(database, new Traffic(database).next(80)));
      }
      redis.say("SELECT 2", "FLUSHDB", "MSET a 1 b 2", "COPY a b DB 1", "MOVE b 0", "SET c 3");
      Run.of(data, cluster.port(), folder, "--flush").success();
      for (int database : List.of(0, 1, 2)) {
        assertThat(cluster.contents(database)).isEqualTo(redis.contents(database));
      }

      assertThat(
              Run.of(cluster.url(), cluster.member(1, -1).port(), folder, "--cut-over").failure())
          .contains("also the target");
      Following run = new Following(cluster, node, folder);
      cluster.say("SELECT 1", "MSET a 5 b 6 c 7", "SELECT 3", "SET new 1");
      run.cutOver().success();
      for (int database : List.of(0, 1, 2, 3)) {
        assertThat(node.contents(database)).isEqualTo(cluster.contents(database));
      }
    } finally {
      for (int member = 0; member < 9; member++) {
        cluster.member(member / 3, member % 3).say("CLIENT UNPAUSE");
      }
    }
  }

  private static String[] in(int database, String[] commands) {
    return Stream.concat(Stream.of("SELECT " + database), Stream.of(commands))
        .toArray(String[]::new);
  }

  @Test
  void takesAllPrimariesOfARedisCluster() throws IOException {
    // The two know the first one by different addresses.
    String[] twice = "--cluster-enabled yes --bind 127.0.0.1 127.0.1.1".split(" ");
    try (Server low = Server.redis(folder.resolve("low"), twice);
        Server high = Server.redis(folder.resolve("high"), "--cluster-enabled", "yes")) {
      low.say("CLUSTER ADDSLOTSRANGE 0 8000");
      high.say(
          "CLUSTER ADDSLOTSRANGE 8001 16383",
          "CLUSTER MEET 127.0.1.1 %d %d".formatted(low.port(), low.port() + 1));
      String[] counts = IntStream.range(0, 200).mapToObj(i -> "INCR n" + i).toArray(String[]::new);
      for (Server node : List.of(low, high)) {
        Server.await(() -> node.say("CLUSTER INFO").contains("cluster_state:ok"));
        node.say(counts);
      }
      Following run = new Following(high, cluster, folder, "--flush");
      low.say("FLUSHALL");
      low.say(counts);
      high.say(counts);

      assertThat(run.cutOver().success()).contains("200 keys: no difference");
      Map<String, String> both = new TreeMap<>(low.contents(0));
      both.putAll(high.contents(0));
      assertThat(cluster.contents(0)).hasSize(200).isEqualTo(both);
      assertThat(low.say("SET b 1")).startsWith("NOREPLICAS");
      assertThat(high.say("SET a 1")).startsWith("NOREPLICAS");
    }
  }

  @Test
  void takesNoOtherServerThatAnswersWhereANodeIsAnnounced() throws IOException {
    try (Server other = Server.redis(folder.resolve("other"));
        Server low = Server.redis(folder.resolve("low"), "--cluster-enabled", "yes");
        Server high = Server.redis(folder.resolve("high"), "--cluster-enabled", "yes")) {
      low.say("CLUSTER ADDSLOTSRANGE 0 8000");
      high.say(
          "CONFIG SET cluster-announce-port " + other.port(),
          "CLUSTER ADDSLOTSRANGE 8001 16383",
          "CLUSTER MEET 127.0.0.1 %d %d".formatted(low.port(), low.port() + 1));
      for (Server node : List.of(low, high)) {
        Server.await(() -> node.say("CLUSTER INFO").contains("cluster_state:ok"));
      }

      assertThat(Run.of(low.url(), cluster.port(), folder, "--flush", "--cut-over").failure())
          .contains(other.port() + ": it is not the node");
      assertThat(other.say("SET a still")).isEqualTo("OK");
    }
  }

  @Test
  void doesNotCutOverWhileKeysWouldBeLeftBehind() throws IOException {
    try (Server redis = Server.redis(folder.resolve("redis"), "--databases", "100")) {
      redis.say("SET a 0");
      Following run = new Following(redis, cluster, folder, "--flush");
      redis.say("SELECT 99", "SET a 1");
      assertThat(run.cutOver().failure()).contains("No cut-over was made");
      assertThat(folder.resolve("rejects.txt"))
          .hasContent("99\t\"a\"\tthe target has no database 99");
      assertThat(redis.say("INCR a")).isEqualTo("1");

      redis.say("SELECT 99", "RENAME a b", "MOVE b 0");
      assertThat(Run.of(redis.url(), cluster.port(), folder, "--cut-over").success())
          .contains("Resuming");
      assertThat(cluster.contents(0)).isEqualTo(Map.of("a", "-1 1", "b", "-1 1"));
    }
  }
}
