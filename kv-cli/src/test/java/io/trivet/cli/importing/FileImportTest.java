package io.trivet.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.cli.ingest.Bookmark;
import io.trivet.cli.ingest.Listener;
import io.trivet.cli.ingest.Shards;
import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.rdb.DamagedInputException;
import io.trivet.cli.rdb.Part;
import io.trivet.cli.rdb.Parts;
import io.trivet.cli.rdb.RedisInput;
import io.trivet.cli.rdb.SnapshotReader;
import io.trivet.cli.rdb.Value;
import io.trivet.cli.resp.CommandEncoder;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.storage.value.Bytes;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Files of real servers, into a single node.
@Timeout(120)
@Tag("servers")
final class FileImportTest {
  private static final String INCR = "*2\r\n$4\r\nINCR\r\n$1\r\na\r\n";

  @TempDir private static Path shared;
  private static Server node;

  @TempDir private Path folder;

  @BeforeAll
  static void start() throws IOException {
    node = Server.node(shared, "--proto-max-bulk-len", "1mb");
  }

  @AfterAll
  static void stop() throws IOException {
    node.close();
  }

  @BeforeEach
  void empty() throws IOException {
    node.say("FLUSHALL", "FUNCTION FLUSH");
  }

  @Test
  void appliesEachCommandOnceThoughConnectionsBreakAndRunsAreCutOff() throws IOException {
    try (Server redis = Server.redis(folder.resolve("redis"), "--appendonly", "yes");
        Saboteur saboteur = new Saboteur(node.port(), 1, 250_000)) {
      redis.say(new Traffic(1).next(300));
      redis.say("SELECT 3", "SET three 3", "BGREWRITEAOF");
      Server.await(() -> redis.say("INFO persistence").contains("aof_rewrite_in_progress:0"));
      redis.say("SWAPDB 0 1", "SET gone 1", "FLUSHDB", "SWAPDB 0 1", "SET far 1", "MOVE far 3");
      redis.say(new Traffic(2).next(40_000));
      Path aof = folder.resolve("redis");

      assertThat(Run.of(aof, saboteur.port(), folder, "--patience", "0").failure())
          .contains("the target has accepted no writes");
      assertThat(Run.of(aof, saboteur.port(), folder).success()).contains("Resuming at byte");

      assertThat(saboteur.cuts()).isGreaterThan(2);
      for (int database : List.of(0, 1, 3)) {
        assertThat(node.contents(database)).isEqualTo(redis.contents(database));
      }
    }
  }

  @Test
  void buildsValuesAboveTheLimitOfARequestInParts() throws IOException {
    try (Server redis = Server.redis(folder.resolve("redis"), "--rdbcompression", "no")) {
      String wide = "w".repeat(500);
      redis.say(
          IntStream.range(1, 2400)
              .mapToObj(i ->
                  "RPUSH l #@|SADD e #@|HSET h f# @|ZADD z # #@|APPEND s #@|XADD x #-1 a @ a #"
                      .replace("#", "" + i)
                      .replace("@", wide))
              .flatMap(commands -> Stream.of(commands.split("\\|")))
              .toArray(String[]::new));
      redis.say("XGROUP CREATE x g 0", "XREADGROUP GROUP g c COUNT 3 STREAMS x >", "EXPIRE l 9000");
      redis.say("RPUSH huge " + "x".repeat(1_100_000));
      redis.save();

      assertThat(Run.of(folder.resolve("redis/dump.rdb"), node.port(), folder).failure())
          .contains("1 rejected");

      assertThat(folder.resolve("rejects.txt")).content().startsWith("0\t\"huge\"\t1100000 bytes");
      redis.say("DEL huge");
      assertThat(node.contents(0).equals(redis.contents(0))).isTrue();
    }
  }

  /// The count in the head of a packed value has 16 bits, and 65535 stands for more.
  @ParameterizedTest
  @ValueSource(ints = {40_000, 70_000})
  void takesPackedValuesApartToTheirEndMark(int elements) throws IOException {
    Map<Integer, Integer> partsByType =
        Map.of(
            10,
            elements,
            12,
            elements / 2,
            13,
            elements / 2,
            14,
            elements,
            16,
            elements / 2,
            17,
            elements / 2,
            18,
            elements,
            20,
            elements);
    for (int type : partsByType.keySet()) {
      List<Part> parts = new ArrayList<>();
      Parts.of(packedOnes(type, elements), parts::add);
      assertThat(parts.size()).as("type %d", type).isEqualTo(partsByType.get(type));
    }
  }

  /// Types below 16 hold a ziplist, the others a listpack; 14 and 18 are lists of such.
  private static Value packedOnes(int type, int elements) {
    boolean isZiplist = type < 16;
    int bytes = (isZiplist ? 11 : 7) + 2 * elements;
    ByteBuffer payload = ByteBuffer.allocate(bytes + 20).put((byte) type);
    payload.put(type == 14 ? new byte[] {1} : type == 18 ? new byte[] {1, 2} : new byte[0]);
    payload.put((byte) 0x80).putInt(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(bytes);
    if (isZiplist) {
      payload.putInt(bytes - 3);
    }
    payload.putShort((short) Math.min(elements, 0xFFFF));
    for (int i = 0; i < elements; i++) {
      payload.put(
          isZiplist ? new byte[] {(byte) (i == 0 ? 0 : 2), (byte) 0xF2} : new byte[] {1, 1});
    }
    return new Value.Payload(Bytes.of(payload.put((byte) 0xFF).array()));
  }

  @Test
  void pendingEntryThatWasDeletedIsKeptOrItsStreamIsNamed() throws IOException {
    try (Server redis = Server.redis(folder.resolve("redis"), "--rdbcompression", "no")) {
      for (Map.Entry<String, Integer> stream : Map.of("whole", 4, "parts", 8).entrySet()) {
        String key = stream.getKey();
        for (int i = 1; i <= stream.getValue(); i++) {
          redis.say("XADD %s %d-1 a %s".formatted(key, i, "w".repeat(i == 1 ? 1 : 250_000)));
        }
        redis.say("XGROUP CREATE " + key + " g 0", "XREADGROUP GROUP g c STREAMS " + key + " >");
        redis.say("XDEL " + key + " 1-1");
        redis.save();
      }
      Run.of(folder.resolve("redis"), node.port(), folder).failure();
      assertThat(node.say("XPENDING whole g")).startsWith("[4, 1-1");
      assertThat(folder.resolve("rejects.txt")).content().startsWith("0\t\"parts\"\ta stream with");
    }
  }

  @Test
  void keyWhoseTimeIsLongPastLivesIfALaterCommandSaysSo() throws IOException {
    Path file =
        aof(
            "SET kept 1 PXAT 1000",
            "INCR kept",
            "PERSIST kept",
            "SET later 1",
            "EXPIREAT later 1",
            "PEXPIREAT later 4000000000000 GT",
            "SET gone 1 PXAT 1000",
            "INCR gone",
            "HSETEX h PXAT 1000 FIELDS 3 a 1 b 2 c 3",
            "HPEXPIREAT h 4000000000000 FIELDS 1 a",
            "HSETEX h KEEPTTL FIELDS 1 a 5",
            "HPERSIST h FIELDS 1 b");
    Run.of(file, node.port(), folder).success();
    assertThat(node.contents(0))
        .isEqualTo(Map.of("kept", "-1 2", "later", "4000000000000 1", "h", "-1 [a, b][5, 2]"));
    assertThat(node.say("HPEXPIRETIME h FIELDS 2 a b")).isEqualTo("[4000000000000, -1]");
  }

  @Test
  void timeThatLooksLikeAHeldOneIsPutOff() throws IOException {
    long time = (1L << 45) + 1000;
    Path file = aof("SET far 1 PXAT " + time, "HSETEX h PXAT " + time + " FIELDS 1 a 1");

    assertThat(Run.of(file, node.port(), folder).success()).contains("2 expiry times");

    String putOff = Long.toString((1L << 45) + (1L << 42));
    assertThat(node.say("PEXPIRETIME far")).isEqualTo(putOff);
    assertThat(node.say("HPEXPIRETIME h FIELDS 1 a")).isEqualTo("[" + putOff + "]");
  }

  /// Valkey 9 names all fields, also those for which the condition has failed; Redis 8.8 leaves it
  /// where the client has put it. Times from 2^42 on are not held, and so lie among those that are.
  @Test
  void fieldGetsATimeOnlyIfItsConditionHolds() throws IOException {
    long[] times = {-1, 4_000_000_000_000L, (1L << 42) - 1, 1L << 42, 1L << 44, (1L << 46) - 1};
    String fields = "FIELDS 6 NX f1 f2 f3 f4 f5";
    List<String> log = new ArrayList<>();
    Map<String, String> wanted = new HashMap<>();
    for (String form : List.of("NX @", "xx @", "GT @", "LT @", "XX LT @", "NX NX @", "@ GT")) {
      for (long time : Arrays.copyOfRange(times, 1, times.length)) {
        String key = "h" + wanted.size();
        log.add("HSET " + key + " NX 1 f1 1 f2 1 f3 1 f4 1 f5 1");
        for (int i = 1; i < times.length; i++) {
          log.add("HPEXPIREAT %s %d FIELDS 1 f%d".formatted(key, times[i], i));
        }
        log.add("HPEXPIREAT %s %d %s".formatted(key, time, form.replace("@", fields)));
        LongPredicate holds =
            switch (form) {
              case "NX @", "NX NX @" -> own -> own < 0;
              case "xx @" -> own -> own > 0;
              case "LT @" -> own -> own < 0 || time < own;
              case "XX LT @" -> own -> time < own;
              default -> own -> own > 0 && time > own;
            };
        wanted.put(
            key,
            Arrays.toString(
                Arrays.stream(times).map(own -> holds.test(own) ? time : own).toArray()));
      }
    }
    log.addAll(List.of("HSET due a 1 b 2", "HPEXPIREAT due 1000 FIELDS 1 b NX"));
    log.add("HPEXPIREAT due 2000 XX FIELDS 3 a b absent");

    Run.of(aof(log.toArray(String[]::new)), node.port(), folder).success();

    for (Map.Entry<String, String> hash : wanted.entrySet()) {
      assertThat(node.say("HPEXPIRETIME " + hash.getKey() + " " + fields))
          .as(hash.getKey())
          .isEqualTo(hash.getValue());
    }
    assertThat(node.say("HGETALL due")).isEqualTo("[a, 1]");
  }

  /// As Redis 8.8 logs them. Of two lists of ids the last one counts.
  @Test
  void entryIsDeletedWithItsAcknowledgementOnlyIfItWasPending() throws IOException {
    Path file =
        aof(
            "XADD s 1-1 a 1",
            "XADD s 2-1 a 2",
            "XADD s 3-1 a 3",
            "XADD s 4-1 a 4",
            "XADD s 5-1 a 5",
            "XGROUP CREATE s g 0",
            "XCLAIM s g c 0 1-1 2-1 3-1 FORCE JUSTID",
            "XACKDEL s g IDS 2 1-1 4-1 KEEPREF",
            "XACKDEL s g IDS 1 2-1 IDS 1 3-1",
            "XDELEX s IDS 1 4-1 IDS 1 5-1");
    Run.of(file, node.port(), folder).success();
    assertThat(node.contents(0))
        .isEqualTo(Map.of("s", "-1 [[2-1, [a, 2]], [4-1, [a, 4]]][1, 2-1, 2-1, [[c, 1]]]"));
  }

  /// Else a large stream would be fetched in each round of a cut-over.
  @Test
  void deletionOfEntriesCastsNoDoubtOnTheirStream() {
    Suspects suspects = new Suspects(false);
    suspects.watch();
    new Dialect(new ExpiryHold(false))
        .translate(Request.of(Words.of("XACKDEL", "s", "g", "IDS", 2, "1-1", "2-1")))
        .forEach(request -> suspects.wrote(0, request));
    assertThat(suspects.written()).containsExactly(new Place(0, Bytes.utf8("s")));
  }

  /// Redis 8.8 logs it as it came, with `*` for the id.
  @Test
  void repeatedEntryOfAProducerAddsAndTrimsNothing() throws IOException {
    Path file =
        aof(
            "XADD s IDMP p * 1-0 a *",
            "XADD s IDMP p * * a *",
            "XADD s IDMPAUTO p 2-0 a 2",
            "XADD s MAXLEN ~ 0 IDMPAUTO p * a 2",
            "XADD s ACKED MAXLEN 0 IDMP p * * a *");
    Run.of(file, node.port(), folder).success();
    assertThat(node.say("XRANGE s - +")).isEqualTo("[[1-0, [a, *]], [2-0, [a, 2]]]");
  }

  @Test
  void keepsTheProducersAndReleasedEntriesThatRedisLogs() throws IOException {
    String id = System.currentTimeMillis() + "-0";
    Path file =
        aof(
            "XADD s 1-1 a 1",
            "XCFGSET s IDMP-DURATION 5000",
            "XADD s IDMP p i " + id + " a 2",
            "XGROUP CREATE s g 0",
            "XCLAIM s g c 0 1-1 FORCE JUSTID",
            "XNACK s g FAIL IDS 1 1-1");
    Run.of(file, node.port(), folder).success();
    assertThat(node.say("XADD s IDMP p i * a 2")).isEqualTo(id);
    assertThat(node.say("XINFO STREAM s FULL")).contains("idmp-duration, 5000", "nacked-count, 1");
  }

  @Test
  void keepsTheIdempotentIdOfAnEntryThatItsOwnXaddTrims() throws IOException {
    long ms = System.currentTimeMillis();
    Path file =
        aof(
            "XADD s IDMP p i MAXLEN 0 " + ms + "-0 a 1",
            "XADD s " + ms + "-1 a 2",
            "XGROUP CREATE s g 0",
            "XCLAIM s g c 0 " + ms + "-1 FORCE JUSTID",
            "XADD s NOMKSTREAM DELREF IDMP p j MINID = " + ms + "-9 LIMIT 5 " + ms + "-2 a 3");
    Run.of(file, node.port(), folder).success();
    assertThat(node.say("XADD s IDMP p i * a 1")).isEqualTo(ms + "-0");
    assertThat(node.say("XADD s IDMP p j * a 3")).isEqualTo(ms + "-2");
    assertThat(node.say("XINFO STREAM s FULL")).contains("length, 0", "pel-count, 0");
  }

  /// One XTRIM ACKED of the target examines only about 4 MB after a pending entry.
  @ParameterizedTest
  @ValueSource(strings = {"XTRIM s MAXLEN 2 ACKED", "XADD s ACKED MAXLEN = 2 LIMIT 9 15-0 a 1"})
  void completesALargeTrimOfAcknowledgedEntries(String trim) throws IOException {
    List<String> lines = new ArrayList<>(List.of("XADD s 1-0 a 1"));
    for (int i = 2; i <= 14; i++) {
      lines.add("XADD s " + i + "-0 a " + "v".repeat(500_000));
    }
    lines.addAll(List.of("XGROUP CREATE s g 14-0", "XCLAIM s g c 0 1-0 FORCE JUSTID", trim));
    Run.of(aof(lines.toArray(String[]::new)), node.port(), folder).success();
    assertThat(node.say("XLEN s")).isEqualTo("2");
    assertThat(node.say("XRANGE s - + COUNT 1")).isEqualTo("[[1-0, [a, 1]]]");
  }

  @Test
  void buildsAStreamWithNewStateFromItsParts() throws IOException {
    node.say("XADD s 1-1 a 1", "XADD s 2-1 a 1", "XCFGSET s IDMP-MAXSIZE 7", "XGROUP CREATE s g 0");
    node.say("XREADGROUP GROUP g c STREAMS s >", "XNACK s g FAIL IDS 1 2-1");
    String id = node.say("XADD s IDMP p i * a 2");
    try (RespClient client = node.connect()) {
      Value value = Value.ofDump(((RespValue.Bulk) client.call("DUMP", "s")).bytes());
      Parts.of(value, part -> client.call(part.command(Bytes.utf8("copy"))));
    }
    assertThat(node.say("XADD copy IDMP p i * a 2")).isEqualTo(id);
    assertThat(node.say("XINFO STREAM copy FULL"))
        .contains("idmp-maxsize, 7", "pel-count, 2, nacked-count, 1");
  }

  /// With a condition Redis 8.8 logs DEL.
  @Test
  void takesDelexWithoutACondition() throws IOException {
    Run.of(aof("SET a 1", "SET b 1", "DELEX a"), node.port(), folder).success();
    assertThat(node.contents(0)).containsOnlyKeys("b");
  }

  /// Redis logs `~ 1 LIMIT 9` with the length that it came to, and leaves the limit in.
  @Test
  void streamIsTrimmedAsLoggedThoughALimitIsLeftOver() throws IOException {
    Path file =
        aof(
            "XADD s MAXLEN ~ 9 LIMIT 9 1-1 a 1",
            "XADD s MAXLEN = 9 LIMIT 9 2-1 a 2",
            "XADD s MINID = 2-1 LIMIT 9 3-1 LIMIT 3",
            "XTRIM s LIMIT 9 MAXLEN = 1");
    Run.of(file, node.port(), folder).success();
    assertThat(node.say("XRANGE s - +")).isEqualTo("[[3-1, [LIMIT, 3]]]");
  }

  @Test
  void namesWhatItCannotTakeAndTakesTheRest() throws IOException {
    Path file =
        aof("INCR a", "JSON.SET doc $ secret", "LPUSH a 1", "INCR a", "SELECT 99", "SET b 1");
    assertThat(Run.of(file, node.port(), folder, "--accept-rejects").success())
        .contains("3 rejected");
    assertThat(Files.readAllLines(folder.resolve("rejects.txt")))
        .containsExactlyInAnyOrder(
            "99\t\"b\"\tthe target has no database 99",
            "0\t\"doc\"\tJSON.SET: ERR unknown command 'JSON.SET'",
            "0\t\"a\"\tLPUSH: WRONGTYPE Operation against a key holding the wrong kind of value");
    assertThat(node.contents(0)).isEqualTo(Map.of("a", "-1 2"));
    assertThat(Run.of(aof("INCR a", "LPUSH a 1"), node.port(), folder, "--flush").failure())
        .contains("1 rejected");
    assertThat(node.contents(0)).isEqualTo(Map.of("a", "-1 1"));
  }

  @Test
  void leavesOutATransactionThatTheFileEndsIn() throws IOException {
    Path file = aof("INCR a", "MULTI", "INCR a", "INCR b");
    assertThat(Run.of(file, node.port(), folder).success()).contains("which is left out");
    assertThat(node.contents(0)).isEqualTo(Map.of("a", "-1 1"));
  }

  @Test
  void fileOfAManifestMayBeEmptyOrEndBehindAnAnnotation() throws IOException {
    String note = "#TS:1798373439\r\n";
    Path manifest = manifest(note, "", note + INCR + note + note, INCR + "#TS:17", INCR + note);
    assertThat(Run.of(manifest, node.port(), folder).success()).doesNotContain("left out");
    assertThat(node.contents(0)).isEqualTo(Map.of("a", "-1 3"));

    Run.of(manifest("", ""), node.port(), folder, "--flush").success();
    assertThat(node.contents(0)).isEmpty();
  }

  @Test
  void onlyTheLastFileOfAManifestMayBeCutOffThoughThatIsEmpty() throws IOException {
    assertThat(Run.of(manifest(INCR + "*2\r\n", ""), node.port(), folder).failure())
        .contains("0.aof: unexpected end of data");
  }

  @Test
  void touchesKeysOfTheTargetOnlyWhenToldHow() throws IOException {
    node.say("SET own 1", "SET a 0");
    Path file = aof("SET a 1");
    assertThat(Run.of(file, node.port(), folder).failure()).contains("holds 2 keys", "--merge");
    Path text = Files.writeString(folder.resolve("notes"), "no data");
    assertThat(Run.of(text, node.port(), folder, "--flush").failure()).contains("is not an RDB");
    Run.of(file, node.port(), folder, "--merge").success();
    assertThat(Run.of(aof("FLUSHALL"), node.port(), folder, "--merge").failure())
        .contains("FLUSHALL");
    assertThat(node.say("MGET own a")).isEqualTo("[1, 1]");
    Run.of(aof("SET b 1"), node.port(), folder, "--flush").success();
    assertThat(node.contents(0)).containsOnlyKeys("b");
  }

  @Test
  void waitsForATargetThatIsFull() throws IOException {
    int[] given = {0};
    Listener listener =
        new Listener() {
          @Override
          public void rejected(int database, Bytes key, String reason) {
            throw new AssertionError(reason);
          }

          @Override
          public void waiting(String reason) {
            assertThat(reason).contains("OOM");
            given[0]++;
            limitMemory(0);
          }
        };
    Shards shards = Shards.of(new ClientPort(ServerAddress.parse("" + node.port()), Login.NONE));
    try (TargetWriter writer =
        new TargetWriter(shards, new Bookmark("full", 0), 60_000, listener)) {
      writer.begin();
      limitMemory(1);
      for (int position = 1; position <= 100; position++) {
        writer.at(position);
        writer.command(0, Bytes.utf8("n"), Words.of("INCR", "n"));
        writer.pass(0);
      }
      writer.finish();
    }
    assertThat(given[0]).isPositive();
    assertThat(node.say("GET n")).isEqualTo("100");
  }

  private static void limitMemory(int bytes) {
    try {
      assertThat(node.say("CONFIG SET maxmemory " + bytes)).isEqualTo("OK");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// As the transaction of a run that was killed, and that arrives after its successor has begun.
  @Test
  void twoWritersOfOneSourceApplyEachCommandOnce() throws IOException {
    Shards shards = Shards.of(new ClientPort(ServerAddress.parse("" + node.port()), Login.NONE));
    Bookmark bookmark = new Bookmark("twice", 0);
    try (TargetWriter first = new TargetWriter(shards, bookmark, 60_000, (_, _, _) -> {});
        TargetWriter second = new TargetWriter(shards, bookmark, 60_000, (_, _, _) -> {})) {
      first.begin();
      assertThat(first.resume() && second.resume()).isTrue();
      for (int position = 1; position <= 20; position++) {
        for (TargetWriter writer : List.of(first, second)) {
          writer.at(position);
          writer.command(0, Bytes.utf8("n"), Words.of("INCR", "n"));
          writer.pass(0);
          if (position % (writer == first ? 4 : 5) == 0) {
            writer.drain();
          }
        }
      }
    }
    assertThat(node.say("GET n")).isEqualTo("20");
  }

  /// Each was written by that version from `fill.txt` beside it, as far as it knew the commands.
  @ParameterizedTest
  @ValueSource(strings = {"redis-2.6", "redis-3.2", "redis-6.2", "redis-8.8", "valkey-9.1"})
  void readsTheSnapshotOfEachVersion(String version) throws IOException {
    Run run = Run.of(fixture(version), node.port(), folder, "--accept-rejects");
    assertThat(node.contents(0))
        .as(run.success())
        .containsEntry("string", "4000000000000 hello")
        .containsEntry("number", "-1 -70000")
        .containsEntry("packed", "-1 " + "ab".repeat(20))
        .containsEntry("list", "-1 [a, 1, 300000]")
        .containsEntry("integers", "-1 [1, 2]")
        .containsEntry("set", "-1 [a, b]")
        .containsEntry("sorted", "-1 [a, 2.5, b, inf]")
        .containsEntry("hash", "-1 [a, b][1, 2]");
    assertThat(node.contents(2)).isEqualTo(Map.of("other", "-1 database"));
    if (!version.matches("redis-[23].*")) {
      assertThat(node.contents(0).get("stream"))
          .isEqualTo("-1 [[1-1, [a, 1, a, 2]], [2-1, [b, 1]]][1, 1-1, 1-1, [[c, 1]]]");
    }
    if (version.matches("redis-8.*|valkey.*")) {
      assertThat(node.say("HPEXPIRETIME hash FIELDS 2 a b")).isEqualTo("[4000000000000, -1]");
      assertThat(node.say("FCALL one 0")).isEqualTo("1");
    }
    if (version.equals("redis-8.8")) {
      assertThat(node.say("XLEN once")).isEqualTo("1");
      assertThat(node.say("DUMP once")).contains("producer", "first");
      assertThat(Files.readAllLines(folder.resolve("rejects.txt")))
          .containsExactlyInAnyOrder(
              "0\t\"array\"\tan array", "0\t\"vectors\"\ta module's type, vectorset");
    }
  }

  @Test
  void noticesAnyDamageOfASnapshot() throws IOException {
    byte[] whole = Files.readAllBytes(fixture("redis-8.8"));
    SnapshotReader.Sink sink =
        new SnapshotReader.Sink() {
          @Override
          public void key(int database, Bytes key, long expiresAtMs, Value value) {}

          @Override
          public void library(Bytes code) {}
        };
    for (int at = 0; at < whole.length; at++) {
      byte[] flipped = whole.clone();
      flipped[at] ^= (byte) (1 << (at % 8));
      for (byte[] bytes : List.of(flipped, Arrays.copyOf(whole, at))) {
        RedisInput input = new RedisInput(_ -> new ByteArrayInputStream(bytes), 0);
        assertThatThrownBy(() -> SnapshotReader.read(input, sink), "byte %d", at)
            .isInstanceOfAny(DamagedInputException.class, EOFException.class);
      }
    }
  }

  @Test
  void findsWhatWouldGoWrongBeforeItFlushes() throws IOException {
    node.say("SET own 1");
    assertThat(
            Run.of(aof("SET a 1", "SELECT 99", "SET b 1"), node.port(), folder, "--flush")
                .failure())
        .contains("1: the target has no database 99", "not changed", "--db");
    assertThat(folder.resolve("rejects.txt"))
        .hasContent("99\t\"b\"\tthe target has no database 99");
    Path moves = aof("SET a 1", "COPY a b DB 99", "MOVE a 99");
    assertThat(Run.of(moves, node.port(), folder, "--flush").failure())
        .contains("2: the target has no database 99");
    Path file = fixture("redis-8.8");
    assertThat(Run.of(file, node.port(), folder, "--flush").failure()).contains("1: an array");
    assertThat(Run.of(file, node.port(), folder, "--flush", "--db=2:16").failure())
        .contains("no database 16");
    assertThat(Run.of(file, node.port(), folder, "--flush", "--check", "--db=2:0").success())
        .contains("Source database 2: 1 keys, into database 0", "skipped", "Nothing was imported");
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1] ^= 1;
    assertThat(Run.of(Files.write(file, bytes), node.port(), folder, "--flush", "--db=2").failure())
        .contains("a wrong checksum");
    assertThat(node.contents(0)).containsOnlyKeys("own");
  }

  @ParameterizedTest
  @CsvSource({
    "REDIS0014, 242, 'unknown opcode 242 at byte 9, in RDB version 14'",
    "REDIS0012, 22, unknown value type 22",
    "VALKEY080, 24, 'unknown value type 24 at byte 9, in RDB version 80'",
    "REDIS0015, 29, 'type 29 at byte 9, in unknown RDB version 15'"
  })
  void namesAnUnknownOpcodeTypeOrVersion(String header, int first, String message)
      throws IOException {
    assertThat(Run.of(rdb(header + (char) first), node.port(), folder).failure()).contains(message);
  }

  @Test
  void warnsOfAllThatAFileSaysAndTheTargetDoesNotKeep() throws IOException {
    String fields = "\372\3lua\1x\372\3odd\1x\372\3odd\1y\364\1\1\0";
    String metadata = "\363\1meta\2\5\0";
    Path file = rdb("REDIS0015" + fields + "\371\5\370\7" + metadata + "\0\1k\1v");

    assertThat(Run.of(file, node.port(), folder).success())
        .contains("unknown RDB version 15", "Lua scripts", "'odd' is not imported (2 times)")
        .contains("one cluster node", "LFU", "LRU", "Metadata that modules");
    assertThat(node.contents(0)).isEqualTo(Map.of("k", "-1 v"));
  }

  /// The key b is in slot 3300, 0x0CE4.
  @Test
  void rejectsTheKeysOfASlotThatValkeyWasStillImporting() throws IOException {
    Path file = rdb("VALKEY080\363\3job\1\114\344\114\344\0\1a\1v\0\1b\1v");
    Run.of(file, node.port(), folder, "--accept-rejects").success();
    assertThat(node.contents(0)).containsOnlyKeys("a");
    assertThat(folder.resolve("rejects.txt")).content().contains("\"b\"", "slot migration");
  }

  /// The keys b, c and a are in slots 3300, 7365 and 15495.
  @Test
  void deletesTheSlotsThatTheSourceHasGivenAway() throws IOException {
    Path file =
        aof(
            "MSET a 1 b 1 c 1",
            "CLUSTER SYNCSLOTS FINISH STATE success NAME job",
            "TRIMSLOTS RANGES 2 0 5 3000 3300",
            "CLUSTER FLUSHSLOT 15495 ASYNC");
    Run.of(file, node.port(), folder).success();
    assertThat(node.contents(0)).containsOnlyKeys("c");
  }

  @Test
  void mapsTheDatabasesThatCommandsNameAndLeavesTheOthersAlone() throws IOException {
    node.say("SET own 1", "SELECT 5", "SET flushed 1");
    String log =
        "SET early 1|FLUSHALL|MSET a 1 b 2 c 3|MOVE a 1|MOVE b 2|COPY c d DB 1|COPY c e DB 2"
            + "|SWAPDB 0 1|SWAPDB 2 3|SELECT 2|SET x 1|FLUSHDB|SET y 1|MOVE y 0";
    Path file = aof(log.split("\\|"));

    assertThat(Run.of(file, node.port(), folder, "--db=0:5,1:6", "--flush").failure())
        .contains("1 rejected");

    assertThat(folder.resolve("rejects.txt")).content().startsWith("5\t\"y\"\tMOVE from");
    assertThat(node.contents(0)).containsOnlyKeys("own");
    assertThat(node.contents(5)).isEqualTo(Map.of("a", "-1 1", "d", "-1 3"));
    assertThat(node.contents(6)).isEqualTo(Map.of("c", "-1 3"));
    assertThat(node.contents(2)).isEmpty();
    assertThat(Run.of(file, node.port(), folder, "--db=0:1,1").exitCode()).isEqualTo(2);
  }

  private Path rdb(String content) throws IOException {
    String end = "\377" + "\0".repeat(Long.BYTES); // without a checksum
    return Files.writeString(
        folder.resolve("dump.rdb"), content + end, StandardCharsets.ISO_8859_1);
  }

  @Test
  void doesNotGuessWhetherSnapshotOrLogIsCurrent() throws IOException {
    aof("SET a 1");
    fixture("redis-6.2");
    assertThat(Run.of(folder, node.port(), folder).failure()).contains("name one");
  }

  private Path fixture(String version) throws IOException {
    try (InputStream in = FileImportTest.class.getResourceAsStream("/rdb/" + version + ".rdb")) {
      return Files.write(folder.resolve("dump.rdb"), in.readAllBytes());
    }
  }

  private Path manifest(String... contents) throws IOException {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < contents.length; i++) {
      Files.writeString(folder.resolve(i + ".aof"), contents[i]);
      lines.add("file %d.aof seq %d type %s".formatted(i, i + 1, i == 0 ? "b" : "i"));
    }
    return Files.write(folder.resolve("appendonly.aof.manifest"), lines);
  }

  private Path aof(String... commands) throws IOException {
    CommandEncoder encoder = new CommandEncoder();
    Stream.of(commands).forEach(command -> encoder.command(command.split(" ")));
    return Files.write(folder.resolve("appendonly.aof"), encoder.toByteArray());
  }
}
