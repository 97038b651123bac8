package io.trivet.it.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.cluster.ProcessCluster;
import io.trivet.it.wire.Wire;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Results that are staged in chunks, on real processes of each topology and through kill -9 (ADR
/// 0115).
@Tag("servers")
final class StagedResultsTest {
  private static final int MEMBERS = 6_000;
  private static final String ALL = "" + MEMBERS;
  private static final String THRESHOLD = "16kb";

  private static void fill(Wire wire, String key) throws IOException {
    for (int first = 0; first < MEMBERS; first += 100) {
      Stream<String> members = IntStream.range(first, first + 100).mapToObj("%01000d"::formatted);
      assertThat(
              wire.call(Stream.concat(Stream.of("SADD", key), members).toArray(String[]::new))
                  .text())
          .isEqualTo("100");
    }
  }

  private static String call(Wire wire, String line) throws IOException {
    return wire.call(line.split(" ")).text();
  }

  private static void send(Wire wire, String... lines) throws IOException {
    for (String line : lines) {
      wire.send(List.of(line.split(" ")));
    }
    wire.flush();
  }

  private static long walEnd(Wire wire) throws IOException {
    return Long.parseLong(
        call(wire, "INFO replication").replaceAll("(?s).*master_repl_offset:(\\d+).*", "$1"));
  }

  /// Sends commands, and returns when their primary has logged so many bytes for them.
  private static void begin(Wire client, Wire primary, long bytes, String... lines)
      throws IOException {
    long end = walEnd(primary) + bytes;
    send(client, lines);
    Patience.until(() -> "the value is being staged", () -> walEnd(primary) >= end);
  }

  /// All keys are in one slot. The set is larger than `maxmemory`, so no result could be built
  /// whole.
  private static void storeInEveryContext(Wire wire) throws IOException {
    send(wire, "SUNIONSTORE {b}out {b}set", "SCARD {b}out");
    assertThat(List.of(wire.read().text(), wire.read().text())).containsOnly(ALL);
    for (String line :
        List.of(
            "WATCH {b}out",
            "MULTI",
            "SADD {b}new x",
            "ZUNIONSTORE {b}tmp 2 {b}set {b}new",
            "RENAME {b}tmp {b}out",
            "EXEC")) {
      assertThat(wire.call(line.split(" ")).isError()).as(line).isFalse();
    }
    assertThat(call(wire, "ZRANK {b}out x")).isEqualTo(ALL);
    String script =
        "redis.call('INCR', KEYS[1]) return redis.call('ZDIFFSTORE', KEYS[2], 2, KEYS[2], KEYS[3])";
    assertThat(wire.call("EVAL", script, "3", "{b}runs", "{b}out", "{b}new").text()).isEqualTo(ALL);
    assertThat(call(wire, "GETDEL {b}runs")).isEqualTo("1");
    assertThat(call(wire, "SORT {b}set ALPHA STORE {b}out")).isEqualTo(ALL);
    assertThat(call(wire, "SORT {b}set BY {b}weight* STORE {b}out")).isEqualTo(ALL);
    assertThat(call(wire, "ZUNIONSTORE {b}out 1 {b}set")).isEqualTo(ALL);
    assertThat(call(wire, "GEORADIUS {b}out -180 -85 100 km STORE {b}out")).isEqualTo(ALL);
    String sort = "return redis.call('SORT', KEYS[1], 'ALPHA', 'STORE', KEYS[2])";
    assertThat(wire.call("EVAL", sort, "2", "{b}set", "{b}out").text()).isEqualTo(ALL);
    assertThat(call(wire, "DEL {b}out {b}new {b}tmp")).isEqualTo("2");
    assertThat(call(wire, "DBSIZE")).isEqualTo("1");
  }

  @Test
  void aSingleNodeKeepsAllOfAResultOrNothing(@TempDir Path root) throws IOException {
    SplittableRandom random = new SplittableRandom(TestSeeds.rotation());
    try (ProcessCluster node = new ProcessCluster(root).options("--maxmemory=5mb")) {
      node.launchSingle(1);
      node.awaitAnswer(1);
      try (Wire wire = node.connect(1)) {
        fill(wire, "{b}set");
        storeInEveryContext(wire);
      }
      for (int bytes : new int[] {random.nextInt(1, 2000 * MEMBERS), 2000 * MEMBERS}) {
        try (Wire client = node.connect(1);
            Wire observer = node.connect(1)) {
          call(client, "DEL out done");
          begin(
              client, observer, bytes, "MULTI", "SADD done x", "ZUNIONSTORE out 1 {b}set", "EXEC");
          node.kill(1);
        }
        node.launchSingle(1);
        int done = Integer.parseInt(node.served(1, "SCARD", "done").text());
        assertThat(node.served(1, "ZCOUNT", "out", "1", "1").text()).isEqualTo("" + done * MEMBERS);
        assertThat(node.served(1, "DBSIZE").text()).isEqualTo("" + (1 + 2 * done));
      }
    }
  }

  @Test
  void aStreamAndTheSourcesOfBitOpMayExceedMemory(@TempDir Path root) throws IOException {
    try (ProcessCluster node = new ProcessCluster(root).options("--maxmemory=5mb")) {
      node.launchSingle(1);
      node.awaitAnswer(1);
      try (Wire wire = node.connect(1)) {
        for (int i = 1; i <= 300; i++) {
          call(wire, "XADD old %1$d f %1$030000d".formatted(i));
        }
        call(wire, "XGROUP CREATE old g 0");
        wire.call("XREADGROUP GROUP g c COUNT 2 STREAMS old >".split(" "));
        StringBuilder bitOp = new StringBuilder("BITOP OR bits");
        for (int i = 0; i < 12; i++) {
          call(wire, "SETBIT b%d %d 1".formatted(i, 9_000_000 + i));
          bitOp.append(" b").append(i);
        }
        assertThat(call(wire, bitOp.toString())).isEqualTo("1125002");
        String script =
            "redis.call('RENAME', KEYS[1], KEYS[2]) return redis.call('XDEL', KEYS[2], 9)";
        assertThat(wire.call("EVAL", script, "2", "old", "new").text()).isEqualTo("1");
      }
      node.kill(1);
      node.launchSingle(1);

      assertThat(node.served(1, "BITCOUNT", "bits").text()).isEqualTo("12");
      assertThat(node.served(1, "XDEL", "new", "9", "10", "300").text()).isEqualTo("2");
      assertThat(node.served(1, "XLEN", "new").text()).isEqualTo("297");
      assertThat(node.served(1, "XACK", "new", "g", "1", "2", "3").text()).isEqualTo("2");
    }
  }

  @Test
  void aFullCacheMakesRoomForARequestThatUsesTheWholeKeyspace(@TempDir Path root)
      throws IOException {
    try (ProcessCluster node =
        new ProcessCluster(root).options("--maxmemory=24mb", "--maxmemory-policy=volatile-lru")) {
      node.launchSingle(1);
      node.awaitAnswer(1);
      try (Wire wire = node.connect(1)) {
        fill(wire, "set");
        for (int i = 0; i < 240; i++) {
          wire.call("SETEX", "cached" + i, "1000", "x".repeat(100_000));
        }
        String script =
            "return redis.call('SUNIONSTORE', 'one', 'set', redis.call('KEYS', 's*')[1])";
        assertThat(wire.call("EVAL", script, "0").text()).isEqualTo(ALL);
        for (String line : List.of("MULTI", "DBSIZE", "SUNIONSTORE two set set", "EXEC")) {
          assertThat(wire.call(line.split(" ")).isError()).as(line).isFalse();
        }
        assertThat(call(wire, "SCARD two")).isEqualTo(ALL);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"maxmemory 5mb", "persistence none"})
  void theCopiesOfAGroupAgreeAfterAFailover(String setting, @TempDir Path root) throws IOException {
    try (LiveGroup group =
        new LiveGroup(
            root, setting, "large-value-threshold " + THRESHOLD, "enable-debug-command yes")) {
      int first = group.primary();
      try (Wire client = Wire.connect(group.port(first));
          Wire observer = group.connect(first)) {
        fill(client, "{b}set");
        assertThat(call(client, "ZUNIONSTORE kept 1 {b}set")).isEqualTo(ALL);
        begin(client, observer, 1, "SUNIONSTORE out {b}set");
        group.member(first).kill();
      }
      int second = group.successorOf(first);
      assertThat(group.callServed(second, "SCARD", "out").text()).isIn("0", ALL);
      assertThat(group.callServed(second, "ZCOUNT", "kept", "1", "1").text()).isEqualTo(ALL);
      group.whole();
      group.expectSameData();
    }
  }

  @Test
  void aRenameAcrossShardsSurvivesTheLossOfItsTarget(@TempDir Path root) throws IOException {
    try (ProcessCluster cluster = new ProcessCluster(root).options("--maxmemory=8mb")) {
      cluster.create();
      try (Wire source = cluster.connect(1);
          Wire shardPort = Wire.connect(cluster.port(1) + 1);
          Wire target = Wire.connect(cluster.port(3) + 3)) {
        fill(source, "{b}set");
        storeInEveryContext(shardPort);
        String flush = "redis.call('SUNIONSTORE', KEYS[1], KEYS[1]) redis.call('FLUSHALL')";
        assertThat(shardPort.call("EVAL", flush, "1", "{b}set").isError()).isTrue();

        call(source, "CONFIG SET large-value-threshold " + THRESHOLD);
        begin(source, target, 100_000, "RENAME {b}set {a}set");
        cluster.kill(3);
        String holder = source.read().isError() ? "{b}set" : "{a}set";

        assertThat(cluster.served(2, "EXISTS", "{a}set", "{b}set").text()).isEqualTo("1");
        assertThat(cluster.served(2, "SINTERCARD", "1", holder).text()).isEqualTo(ALL);
      }
    }
  }
}
