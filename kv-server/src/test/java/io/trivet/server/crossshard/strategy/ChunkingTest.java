package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.protocol.Step;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.node.NodeClient;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.keyspace.StagingBacklog;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands whose values travel in chunks of a few elements (ADR 0115).
final class ChunkingTest {
  private static final int CHUNK_BYTES = 60;

  private static final String COMMANDS =
      """
      RENAME {a}list {b}list
      COPY {b}list {c}list DB 1
      RENAMENX {a}hash {b}list
      RENAMENX {a}hash {c}hash
      COPY {a}bits {c}bits; MOVE {c}bits 1; COPY {a}bits {c}bits; APPEND {c}bits x
      SINTER {c}few {a}set {b}set
      SDIFF {c}few {a}set {b}set
      SINTERCARD 2 {a}set {b}set LIMIT 7
      ZUNION 3 {a}zset {b}set {c}few WEIGHTS 0.1 0.2 0.3 WITHSCORES
      ZINTERSTORE {c}out 3 {a}zset {b}set {a}zset WEIGHTS 1 -1 0 AGGREGATE MIN
      ZDIFFSTORE {c}out 2 {a}zset {c}few
      ZRANGESTORE {b}out {a}zset +inf 3 BYSCORE REV LIMIT 2 30
      SUNIONSTORE {c}out {a}set {b}list
      SDIFFSTORE {c}out {a}set {b}set {a}set
      SADD {b}set new; SUNIONSTORE {a}set {a}set {b}set; SREM {a}set m1; RENAME {a}set {a}moved; SCARD {a}moved
      COPY {a}zset {b}copy; ZREMRANGEBYRANK {b}copy 0 -1; COPY {a}zset {b}copy; SWAPDB 0 1; DBSIZE; SWAPDB 0 1
      BITOP NOT {c}out {a}bits
      BITOP NOT {c}out {a}bits; COPY {c}out {b}one; SETRANGE {c}out 5000 x; RENAME {c}out {b}two
      """;

  private static List<String> data() {
    return List.of(
        "RPUSH {a}list" + repeat(0, 60, " %d x"),
        "HSET {a}hash" + repeat(0, 40, " f%d value"),
        "HPEXPIRE {a}hash 500 FIELDS 20" + repeat(0, 20, " f%d"),
        "SADD {a}set" + repeat(0, 60, " m%d"),
        "SADD {b}set" + repeat(30, 100, " m%d"),
        "SADD {c}few m40 other",
        "ZADD {a}zset inf m50 -inf m51" + repeat(0, 50, " %1$d m%1$d"),
        "EXPIRE {a}zset 1000",
        "SET {a}bits " + repeat(0, 2500, "%d"),
        "SET {b}bits " + repeat(0, 1500, "%x"));
  }

  private static String repeat(int from, int to, String format) {
    return IntStream.range(from, to).mapToObj(format::formatted).collect(Collectors.joining());
  }

  private static List<List<String>> words(Stream<String> lines) {
    return lines.map(line -> List.of(line.split(" "))).toList();
  }

  private static ThreeShards cluster() {
    ThreeShards cluster = new ThreeShards();
    cluster.useChunks(CHUNK_BYTES);
    cluster.shards.forEach(shard -> shard.node.limits(ComparedServers.SMALL));
    data().forEach(cluster::local);
    return cluster;
  }

  private static long sweep(ThreeShards cluster) {
    return cluster.shards.stream().mapToLong(shard -> shard.node.sweepStaged()).sum();
  }

  @Test
  void repliesEventsAndDataAreThoseOfOneServer() {
    try (ComparedServers servers = new ComparedServers(2)) {
      servers.useChunks(CHUNK_BYTES);
      servers.exec(1, words(data().stream()));
      Stream<String> bitOps =
          Stream.of("AND", "OR", "XOR", "DIFF", "DIFF1", "ANDOR", "ONE")
              .map("BITOP %s {c}out {b}bits {a}bits {c}bits"::formatted);
      for (String line : Stream.concat(COMMANDS.lines(), bitOps).toList()) {
        servers.exec(1 + line.length() % 3, words(Stream.of(line.split("; "))));
        servers.compareData();
      }
      servers.pass(600);
      servers.exec(1, words(Stream.of("HLEN {c}hash")));
    }
  }

  private static List<String> stream() {
    return Stream.concat(
            IntStream.range(1, 30).mapToObj("XADD {a}s %1$d f %1$d"::formatted),
            Stream.of(
                "XADD {a}s IDMP producer one * f v",
                "XGROUP CREATE {a}s g 0",
                "XGROUP CREATE {a}s idle $",
                "XREADGROUP GROUP g c COUNT 9 STREAMS {a}s >",
                "XREADGROUP GROUP g d COUNT 9 STREAMS {a}s >",
                "XNACK {a}s g FAIL IDS 1 3",
                "XDEL {a}s 1 7",
                "EXPIRE {a}s 1000"))
        .toList();
  }

  @Test
  void streamsAndComputedResultsAreThoseOfOneServer() {
    String commands =
        """
        COPY {a}s {b}s; XDEL {b}s 4; XADD {b}s IDMP producer one * f v; RENAME {b}s {c}s; XINFO STREAM {c}s FULL
        RENAMENX {a}s {c}s; RENAME {a}s {c}s; XREADGROUP GROUP g c STREAMS {c}s 0; MOVE {c}s 1
        SORT {a}list ALPHA DESC STORE {b}out; SORT {a}list STORE {b}out; SORT {a}hash STORE {b}out
        SORT {a}set ALPHA STORE {a}set; SORT {a}list ALPHA LIMIT 0 1 STORE {c}out; SORT none STORE {b}out
        SORT {a}list BY nosort GET # GET {a}hash*->f1 STORE {b}out; SORT {c}few ALPHA GET w* STORE {c}out
        GEOSEARCHSTORE {b}out {a}geo FROMLONLAT 1 1 BYRADIUS 900 km; GEOSEARCHSTORE {b}out {a}geo FROMMEMBER no BYRADIUS 1 m
        GEORADIUS {a}geo 1 1 900 km STORE {b}out STOREDIST {c}out; GEORADIUSBYMEMBER {a}geo p1 1 m STORE {b}out
        """;
    try (ComparedServers servers = new ComparedServers(2)) {
      servers.useChunks(CHUNK_BYTES);
      servers.exec(1, words(Stream.concat(data().stream(), stream().stream())));
      servers.exec(1, words(Stream.of("GEOADD {a}geo" + repeat(0, 40, " 1.%1$02d 1 p%1$d"))));
      for (String line : commands.lines().toList()) {
        servers.exec(1 + line.length() % 3, words(Stream.of(line.split("; "))));
        servers.compareData();
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "RENAME {a}s {b}out, XLEN",
    "COPY {a}s {b}out, XLEN",
    "SORT {a}geo ALPHA STORE {b}out, LLEN",
    "SORT {a}geo BY nosort GET # STORE {b}out, LLEN",
    "SORT {a}geo BY w* STORE {b}out, LLEN",
    "GEOSEARCHSTORE {b}out {a}geo FROMLONLAT 1 1 BYRADIUS 1 km, ZCARD",
    "GEORADIUS {a}geo 1 1 1 km STOREDIST {b}out, ZCARD"
  })
  void aValueMayExceedTheLargestDraft(String command, String length) {
    try (ThreeShards cluster = new ThreeShards()) {
      cluster.useChunks(20_000);
      for (int i = 1; i <= 200; i++) {
        cluster.local("XADD {a}s %1$d f %1$01000d".formatted(i));
        cluster.local("GEOADD {a}geo 1 1 %01000d".formatted(i));
      }
      cluster.shard(1).results = new RequestMemory(1 << 20);
      cluster.failOver(1);

      assertThat(cluster.run(2, command).text()).isIn("+OK", ":1", ":200");
      assertThat(cluster.local(length + " {b}out")).isEqualTo(":200");
    }
  }

  @Test
  void aComputedResultNeedsNoRoomAmongTheKeysOfItsSource() {
    try (ThreeShards cluster = new ThreeShards()) {
      cluster.useChunks(20_000);
      cluster.local("RPUSH {a}list" + repeat(0, 200, " %01000d"));
      cluster.ownerOf("{a}").node.memoryRoom(0);

      assertThat(cluster.run(2, "SORT {a}list ALPHA STORE {b}out").text()).isEqualTo(":200");
    }
  }

  @Test
  void aSmallSourceIsSentToTheLargeOnes() {
    try (ThreeShards cluster = cluster()) {
      cluster.local("SADD {a}set" + repeat(0, 2000, " a%d"));
      cluster.local("SADD {b}set" + repeat(0, 2000, " b%d"));
      cluster.ownerOf("{a}").node.evictPages("{a}set");

      assertThat(cluster.run(2, "SINTER {a}set {b}set {c}few").text()).isEqualTo("m40");
      assertThat(cluster.sentBytes).isLessThan(3000);
    }
  }

  @Test
  void aStagedValueIsInvisibleAndGoesWithItsAttempt() {
    try (ThreeShards cluster = cluster()) {
      List<String> before = cluster.contents();
      ThreeShards.Started rename = cluster.start(2, "RENAME {a}zset {b}new");
      while (sweep(cluster) == 0) {
        assertThat(rename.answer).isNull();
        step(cluster);
      }

      assertThat(cluster.contents()).isEqualTo(before);
      assertThat(cluster.shard(1).client.ask("SET", "{b}other", "v")).isEqualTo("+OK\r\n");
      rename.command.cancel();
      cluster.settle();
      assertThat(cluster.local("DEL {b}other {b}new")).isEqualTo(":1");
      assertThat(cluster.contents()).isEqualTo(before);
      assertThat(sweep(cluster)).isZero();
    }
  }

  private static void step(ThreeShards cluster) {
    cluster.deliver();
    cluster.shards.forEach(shard -> shard.node.settle());
  }

  @Test
  void aTransferOfColdPagesMayOutlastTheTimeLimit() {
    try (ThreeShards cluster = cluster()) {
      cluster.local("RPUSH {a}list" + repeat(0, 600, " %d"));
      String elements = cluster.local("LRANGE {a}list 0 -1");
      cluster.ownerOf("{a}").node.evictPages("{a}list");
      long startedMs = cluster.clock.wallMs();
      ThreeShards.Started rename = cluster.start(2, "RENAME {a}list {b}new");
      while (rename.answer == null) {
        step(cluster);
        cluster.clock.advanceMs(50);
      }
      cluster.settle();

      assertThat(rename.text()).isEqualTo("+OK");
      assertThat(cluster.clock.wallMs() - startedMs).isGreaterThan(30_000);
      assertThat(cluster.local("LRANGE {b}new 0 -1")).isEqualTo(elements);
    }
  }

  @Test
  void aCheckpointThatIsBehindSlowsATransferButDoesNotFailIt() {
    try (ThreeShards cluster = cluster()) {
      StagingBacklog backlog = cluster.ownerOf("{b}").node.keyspace().stagingBacklog();
      backlog.memoryLimit(32 << 20);
      backlog.add(8 << 20);
      long startedMs = cluster.clock.wallMs();

      ThreeShards.Started rename = cluster.start(2, "RENAME {a}bits {b}new");
      while (rename.answer == null) {
        cluster.settle();
        cluster.clock.advanceMs(10);
      }

      assertThat(rename.text()).isEqualTo("+OK");
      assertThat(cluster.clock.wallMs() - startedMs).as("for three chunks").isBetween(3000L, 4000L);
    }
  }

  @Test
  void aMergeMayEndInTheMiddleOfARound() {
    try (ThreeShards cluster = cluster()) {
      cluster.useChunks(4 << 20);
      cluster.local("SADD {a}set" + repeat(0, 56, " %010000d"));
      cluster.local("SADD {b}set" + repeat(0, 56, " %010000d"));
      cluster.local("SADD {c}set" + repeat(26, 82, " %010000d"));

      assertThat(cluster.run(2, "SINTERSTORE {c}out {a}set {b}set {c}set").text()).isEqualTo(":30");
      assertThat(cluster.ownerOf("{c}").node.keyspace().transfers().hasPending())
          .as("the result was staged")
          .isTrue();
      assertThat(cluster.local("SCARD {c}out")).isEqualTo(":30");
      assertThat(cluster.run(2, "SINTERCARD 3 {a}set {b}set {c}set").text()).isEqualTo(":30");
      assertThat(cluster.run(2, "SINTERCARD 3 {a}set {b}set {c}set LIMIT 3").text())
          .isEqualTo(":3");
    }
  }

  @Test
  void aScanWaitsForNoTransferAndHoldsUpNoWriter() {
    try (ThreeShards cluster = cluster()) {
      ThreeShards.Started rename = cluster.start(2, "RENAME {a}list {b}new");
      while (sweep(cluster) == 0) {
        step(cluster);
      }
      NodeClient scanner = cluster.shard(1).node.connect();
      scanner.send("DBSIZE");
      ThreeShards.Started write = cluster.start(2, "MSET {b}bits 1 {c}other 2");
      while (write.answer == null) {
        step(cluster);
        cluster.clock.advanceMs(20);
      }

      assertThat(rename.answer).isNull();
      assertThat(write.text()).isEqualTo("+OK");
      assertThat(scanner.take()).isEqualTo(":2\r\n");

      while (rename.answer == null) {
        step(cluster);
      }
      scanner.send("DBSIZE"); // before the commit has reached this shard
      cluster.settle();
      assertThat(scanner.take()).isEqualTo(":3\r\n");
    }
  }

  /// Returns once a transfer between the last two shards has run for a second.
  private static ThreeShards.Started longTransfer(ThreeShards cluster, String command) {
    ThreeShards.Started transfer = cluster.start(2, command);
    for (int i = 0; i < 50; i++) {
      slowStep(cluster);
    }
    return transfer;
  }

  private static void slowStep(ThreeShards cluster) {
    step(cluster);
    cluster.clock.advanceMs(20);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FLUSHDB",
        "SWAPDB 0 1",
        "MSET {b}other 0 {c}new 0",
        "SORT {c}many BY w* LIMIT 0 2"
      })
  void aRequestThatWaitsForATransferHoldsUpNoOtherKey(String command) {
    try (ThreeShards cluster = cluster()) {
      cluster.local("RPUSH {a}list" + repeat(0, 600, " %d"));
      cluster.local("RPUSH {c}many other m40" + repeat(0, 1100, " z%d"));
      ThreeShards.Started rename = longTransfer(cluster, "RENAME {a}list {c}new");
      ThreeShards.Started waiting = cluster.start(1, command);
      NodeClient local = cluster.shard(3).node.connect();
      local.send("FLUSHDB");
      for (int i = 0; i < 30; i++) {
        slowStep(cluster);
      }

      ThreeShards.Started write = cluster.start(2, "MSET {a}other 1 {b}other 1 {c}other 1");
      while (write.answer == null) {
        slowStep(cluster);
      }

      assertThat(write.text()).isEqualTo("+OK");
      assertThat(rename.answer).isNull();
      assertThat(waiting.answer).isNull();
      cluster.settle();
      cluster.pass(200);
      assertThat(rename.text()).isEqualTo("+OK");
      assertThat(waiting.text()).isIn("+OK", "m40 other");
      assertThat(local.take()).isEqualTo("+OK\r\n");
    }
  }

  @Test
  void aSmallSortWithPatternsDoesNotWaitForATransfer() {
    try (ThreeShards cluster = cluster()) {
      cluster.local("RPUSH {a}list" + repeat(0, 600, " %d"));
      ThreeShards.Started rename = longTransfer(cluster, "RENAME {a}list {c}new");

      ThreeShards.Started sort = cluster.start(1, "SORT {c}few BY w* GET v* STORE {b}sorted");
      while (sort.answer == null) {
        slowStep(cluster);
      }

      assertThat(sort.text()).isEqualTo(":2");
      assertThat(rename.answer).isNull();
      cluster.settle();
    }
  }

  /// A full cache could evict nothing from a reserved shard.
  @Test
  void aSortWithPatternsStagesItsResultWithoutReservingAShard() {
    try (ThreeShards cluster = new ThreeShards()) {
      for (ShardFixture shard : cluster.shards) {
        shard.node.limits(ComparedServers.SMALL);
      }
      cluster.useChunks(4096);
      cluster.local("RPUSH {a}ids" + repeat(0, 600, " %d"));
      cluster.run(1, "MSET" + repeat(0, 600, " v%1$d %1$0100d"));
      cluster.sent.clear();

      assertThat(cluster.run(1, "SORT {a}ids BY nosort GET v* STORE {c}out").text())
          .isEqualTo(":600");

      List<Step> steps =
          cluster.sent.stream()
              .filter(TransactionMessage.Execute.class::isInstance)
              .map(each -> ((TransactionMessage.Execute) each).step())
              .toList();
      assertThat(steps.size()).as("rounds of chunks").isGreaterThan(20);
      assertThat(
              steps.stream()
                  .flatMap(step -> step.claims().stream())
                  .filter(Claim.Shard.class::isInstance))
          .isEmpty();
      assertThat(cluster.local("LINDEX {c}out 599")).endsWith("0599");
    }
  }

  @Test
  void continualTransfersDoNotStarveAFlush() {
    try (ThreeShards cluster = cluster()) {
      String copy = "COPY {a}list {c}copy REPLACE";
      ThreeShards.Started transfer = longTransfer(cluster, copy);
      ThreeShards.Started overlapping = longTransfer(cluster, copy + " DB 1");
      ThreeShards.Started flush = cluster.start(1, "FLUSHDB");
      for (int i = 0; i < 3000 && flush.answer == null; i++) {
        slowStep(cluster);
        transfer = transfer.answer == null ? transfer : cluster.start(2, copy);
        overlapping = overlapping.answer == null ? overlapping : cluster.start(2, copy + " DB 1");
      }

      assertThat(flush.text()).isEqualTo("+OK");
      cluster.settle();
    }
  }

  @Test
  void aColdHashWhoseFieldsHaveAllExpiredIsAMissingSource() {
    try (ThreeShards cluster = cluster()) {
      cluster.local("HSET {a}hash" + repeat(0, 1100, " f%d value"));
      cluster.local("HPEXPIRE {a}hash 500 FIELDS 1100" + repeat(0, 1100, " f%d"));
      cluster.ownerOf("{a}").node.evictPages("{a}hash");
      cluster.pass(600);

      assertThat(cluster.exec(2, List.of(), "COPY {a}list {b}one", "COPY {a}hash {b}two").text())
          .isEqualTo(":1 :0");
    }
  }

  @Test
  void aSmallResultTakesLittleRequestMemory() {
    try (ThreeShards cluster = cluster()) {
      cluster.useChunks(200_000);
      cluster.local("SADD {a}set" + repeat(0, 300, " %01000d"));
      cluster.local("SADD {b}set" + repeat(0, 300, " %01000d"));
      cluster.shard(2).results = new RequestMemory(1 << 20);
      cluster.failOver(2);

      assertThat(cluster.run(2, "SINTER {a}set {b}set {c}few").text()).isEqualTo("m40");
    }
  }

  @Test
  void aReadMaySortInTheDiskReserve() {
    try (ThreeShards cluster = cluster()) {
      cluster.shard(2).node.diskShort(true);
      assertThat(cluster.run(2, "SINTERCARD 2 {a}set {b}set").text()).isEqualTo(":30");
      cluster.shard(2).node.exhaustDisk();
      assertThat(cluster.run(2, "SINTERCARD 2 {a}set {b}set").text())
          .isEqualTo("-" + ErrorText.DISK_RESERVE.text());
    }
  }

  /// Each shard fails before each message in turn, and its successor sweeps at once.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aFailoverAtAnyPointLeavesTheWholeValueUnderOneKey(int failing) {
    try (ThreeShards cluster = cluster()) {
      boolean wasRunning = true;
      for (int messages = 0; wasRunning; messages++) {
        cluster.local("ZADD {a}old" + repeat(0, 5, " %1$d %1$040d"));
        String members = cluster.local("ZRANGE {a}old 0 -1 WITHSCORES");
        cluster.sent.clear();
        ThreeShards.Started rename = cluster.start(2, "RENAME {a}old {b}new");
        while (cluster.sent.size() < messages && rename.answer == null) {
          step(cluster);
        }
        wasRunning = rename.answer == null;
        cluster.failOver(failing);
        sweep(cluster);
        for (int i = 0; i < 3; i++) {
          cluster.settle();
          cluster.clock.advanceMs(600);
        }
        cluster.settle();

        String holder = rename.answer instanceof Answer.Reroute ? "{a}old" : "{b}new";
        assertThat(cluster.local("ZRANGE " + holder + " 0 -1 WITHSCORES"))
            .as("message %d", messages)
            .isEqualTo(members);
        assertThat(cluster.run(2, "DEL {a}old {b}new").text()).isEqualTo(":1");
        assertThat(sweep(cluster)).isZero();
      }
    }
  }

  @Test
  void aFullDiskOrMemoryRefusesTheCommandWithoutEffect() {
    try (ThreeShards cluster = cluster()) {
      List<String> before = cluster.contents();
      cluster.shard(1).node.diskShort(true);
      assertThat(cluster.run(2, "RENAME {a}zset {b}set").text())
          .isEqualTo("-" + ErrorText.DISK_RESERVE.text());
      cluster.shard(1).node.diskShort(false);
      cluster.shard(1).node.memoryRoom(0);
      assertThat(cluster.run(2, "SUNIONSTORE {b}set {a}set {b}set").text()).startsWith("-OOM");
      assertThat(cluster.contents()).isEqualTo(before);
    }
  }
}
