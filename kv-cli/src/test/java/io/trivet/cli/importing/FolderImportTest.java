package io.trivet.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Snapshots of real servers, into the folder of a node that then starts on it.
@Timeout(120)
@Tag("servers")
final class FolderImportTest {
  /// The end of a snapshot that has no checksum.
  private static final String END = "\u00ff" + "\0".repeat(8);

  @TempDir private Path folder;

  @Test
  void nodeHasWhatRedisHadAndGoesOnFromThere() throws IOException {
    try (Server redis = Server.redis(folder.resolve("redis"))) {
      redis.say(new Traffic(1).next(3000));
      redis.say(
          IntStream.range(1, 1500)
              .mapToObj(i ->
                  "RPUSH l #@|SADD e #@|HSET h f# @|ZADD z # #@|APPEND s #@|XADD x #-1 a @"
                      .replace("#", "" + i)
                      .replace("@", "w".repeat(500)))
              .flatMap(commands -> Stream.of(commands.split("\\|")))
              .toArray(String[]::new));
      redis.say("XGROUP CREATE x g 0", "XREADGROUP GROUP g c COUNT 3 STREAMS x >", "EXPIRE l 9000");
      redis.say("HSET wide f " + "w".repeat(100_000), "SELECT 3", "SET l 3 EX 9000");
      redis.save();

      Run.intoFolder(folder.resolve("redis"), dir(), folder).success();

      for (int life = 0; life < 2; life++) {
        try (Server node = Server.node(dir())) {
          assertThat(counts(node)).isEqualTo(counts(redis));
          assertThat(node.say("DEBUG DIGEST")).isEqualTo(redis.say("DEBUG DIGEST"));
          for (int database : List.of(0, 3)) {
            assertThat(node.contents(database).equals(redis.contents(database))).isTrue();
          }
          String[] changes = {"LPOP l 700", "SREM e 7", "DEL h", "APPEND s !", "XTRIM x MAXLEN 9"};
          assertThat(node.say(changes)).isEqualTo(redis.say(changes));
        }
      }
    }
  }

  /// Only the list of expiries knows of a key that was never read.
  @Test
  void keyExpiresThoughNobodyAsksForIt() throws IOException {
    try (Server redis = Server.redis(folder.resolve("redis"))) {
      redis.say("SET soon 1 PX 3000", "SET gone 1 PX 1", "SET kept 1");
      redis.save();
    }
    Run.intoFolder(folder.resolve("redis"), dir(), folder).success();
    try (Server node = Server.node(dir())) {
      Server.await(() -> node.say("DBSIZE").equals("1"));
      assertThat(node.contents(0)).isEqualTo(Map.of("kept", "-1 1"));
    }
  }

  @Test
  void takesFunctionsAndTimesOfFieldsAndNamesWhatItCannotTake() throws IOException {
    assertThat(Run.intoFolder(file(fixture()), dir(), folder).failure()).contains("2 rejected");
    assertThat(dir()).isEmptyDirectory();
    Path noFolder = Files.createSymbolicLink(folder.resolve("work"), folder.resolve("none"));
    assertThat(Run.intoFolder(file(fixture()), dir(), noFolder).failure()).contains("--work-dir");
    Run.intoFolder(file(fixture()), dir(), folder, "--accept-rejects").success();
    assertThat(Files.readAllLines(folder.resolve("rejects.txt")))
        .containsExactlyInAnyOrder(
            "0\t\"array\"\tan array", "0\t\"vectors\"\ta module's type, vectorset");
    try (Server node = Server.node(dir())) {
      assertThat(node.say("HPEXPIRETIME hash FIELDS 2 a b")).isEqualTo("[4000000000000, -1]");
      assertThat(node.say("FCALL one 0")).isEqualTo("1");
      assertThat(node.say("OBJECT ENCODING number")).isEqualTo("int");
      assertThat(node.say("SELECT 15", "SET new 1", "DBSIZE")).isEqualTo("1");
    }
  }

  @Test
  void leavesTheFolderEmptyUnlessTheSnapshotIsWhole() throws IOException {
    byte[] whole = fixture();
    byte[] flipped = whole.clone();
    flipped[whole.length - 1] ^= 1;
    String key = "\0\1k\1v";
    Map<String, byte[]> refused =
        Map.of(
            "unexpected end of data", Arrays.copyOf(whole, whole.length / 2),
            "a wrong checksum", flipped,
            "a key twice", bytes("REDIS0009" + key + key + END),
            "holds commands", bytes("REDIS0009" + key + END + "*1\r\n$8\r\nFLUSHALL\r\n"),
            "only a running node", bytes("*1\r\n$8\r\nFLUSHALL\r\n"),
            "3 extra bytes", bytes("REDIS0009" + key + END + "abc"),
            "is not an RDB", bytes("no data"));
    for (Map.Entry<String, byte[]> each : refused.entrySet()) {
      assertThat(Run.intoFolder(file(each.getValue()), dir(), folder).failure())
          .contains(each.getKey());
      assertThat(dir()).isEmptyDirectory();
    }
  }

  @Test
  void takesWhatRedisCliHasWrittenToAPipeEitherWay() throws IOException {
    Path file = file(bytes("REDIS0009\0\1k\1v" + END + "0123456789abcdef0123".repeat(2)));
    Run.intoFolder(file, dir(), folder).success();
    try (Server node = Server.node(dir())) {
      assertThat(node.contents(0)).isEqualTo(Map.of("k", "-1 v"));
      Run.of(file, node.port(), folder, "--flush").success();
      assertThat(node.contents(0)).isEqualTo(Map.of("k", "-1 v"));
    }
  }

  @Test
  void overwritesNothing() throws IOException {
    Path file = file(bytes("REDIS0009" + END));
    Run.intoFolder(file, dir(), folder).success();
    assertThat(Run.intoFolder(file, dir(), folder).failure()).contains("is not empty");
    assertThat(Run.intoFolder(file, dir(), folder, "--flush").exitCode()).isEqualTo(2);
  }

  private static String counts(Server server) throws IOException {
    return server.say("INFO keyspace").replaceAll(",avg_ttl.*", "");
  }

  private Path dir() {
    return folder.resolve("node");
  }

  private Path file(byte[] content) throws IOException {
    return Files.write(folder.resolve("dump.rdb"), content);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static byte[] fixture() throws IOException {
    try (InputStream in = FolderImportTest.class.getResourceAsStream("/rdb/redis-8.8.rdb")) {
      return in.readAllBytes();
    }
  }
}
