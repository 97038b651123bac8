package io.trivet.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.trivet.cli.ingest.Listener;
import io.trivet.cli.ingest.Shards;
import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.rdb.Part;
import io.trivet.cli.rdb.Value;
import io.trivet.cli.resp.CommandEncoder;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Collections that each exceed the target's `maxmemory`, through every kind of import.
@Timeout(120)
final class LargeImportTest {
  private static final int ELEMENTS = 1500;
  private static final String PADDING = "p".repeat(1000);
  private static final long KEY_TIME_MS = 4_100_000_000_000L;
  private static final long FIELD_TIME_MS = 4_000_000_000_000L;
  private static final long PAST_MS = 1000;
  private static final String[] SMALL = {"--maxmemory", "1mb"};

  @TempDir private static Path shared;
  private static Server node;

  @TempDir private Path folder;

  @BeforeAll
  static void start() throws IOException {
    node = Server.node(shared, SMALL);
  }

  @AfterAll
  static void stop() throws IOException {
    node.close();
  }

  @BeforeEach
  void empty() throws IOException {
    node.say("FLUSHALL");
  }

  @Test
  void interruptedImportNamesItsIncompleteKeyAndResumes() throws IOException {
    Path file = Files.write(folder.resolve("dump.rdb"), snapshot(false));
    node.say("SELECT 2", "SET list own", "SADD set own", "SET kept own");
    try (Saboteur saboteur = new Saboteur(node.port(), 1, 600_000)) {
      assertThat(Run.of(file, saboteur.port(), folder, "--merge", "--timeout", "0").failure())
          .contains("The key \"list\" of database 2 is incomplete");
      assertThat(node.say("SELECT 2", "KEYS trivet-import:*")).endsWith(":incomplete:list]");
      assertThat(node.say("SELECT 2", "PEXPIRETIME list")).isEqualTo("-1");

      Run.of(file, saboteur.port(), folder, "--merge").success();
    }
    assertThat(node.say("SELECT 2", "GETDEL kept")).isEqualTo("own");
    assertHasAll(node);
  }

  @Test
  void transactionWhoseReplyIsLostIsNotRepeated() throws IOException {
    Part.Source parts =
        sink -> {
          for (int i = 0; i < 30_000; i++) {
            sink.take(Part.of(Part.Kind.RPUSH, Bytes.EMPTY));
          }
        };
    try (Saboteur saboteur = new Saboteur(node.port(), 1, 600_000);
        TargetWriter writer =
            new TargetWriter(
                shards(saboteur.port()), null, 60_000, (_, _, reason) -> fail(reason))) {
      saboteur.cutRepliesAfter(500);
      writer.put(0, Bytes.utf8("list"), 0, new Value.Large(ValueType.LIST, false, parts));
      writer.drain();
      assertThat(saboteur.cuts()).isGreaterThan(2);
    }
    assertThat(node.say("LLEN list")).isEqualTo("30000");
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEL list", "FLUSHALL"})
  void keyThatLosesPartsMeanwhileIsRejectedAndDeleted(String loss) throws IOException {
    List<String> rejects = new ArrayList<>();
    Listener listener = (_, key, reason) -> rejects.add(key + ": " + reason);
    try (TargetWriter writer = new TargetWriter(shards(node.port()), null, 60_000, listener)) {
      Part.Source parts =
          sink -> {
            for (int i = 0; i < ELEMENTS; i++) {
              sink.take(Part.of(Part.Kind.RPUSH, Bytes.utf8(element(i))));
              if (i == ELEMENTS / 2) {
                node.say(loss);
              }
            }
          };
      writer.put(0, Bytes.utf8("list"), 0, new Value.Large(ValueType.LIST, false, parts));
      writer.drain();
    }
    assertThat(rejects).singleElement().asString().startsWith("list: the target lost");
    assertThat(node.say("DBSIZE")).isEqualTo("0");
  }

  @Test
  @Tag("servers")
  void offlineImportAndScanOfASourceThatCannotDumpThem() throws IOException {
    Path file = Files.write(folder.resolve("dump.rdb"), snapshot(true));
    Run.intoFolder(file, folder.resolve("source"), folder).success();
    try (Server opened = Server.node(folder.resolve("source"), SMALL);
        Server source = opened.withDumpLimit();
        Server target = node.withDumpLimit()) {
      assertHasAll(source);
      assertThat(source.say("SELECT 2", "DUMP hash")).startsWith("OOM");

      Following run = new Following(source, target, folder);
      assertHasAll(node);
      source.say("SELECT 2", "LSET list 700 changed");
      assertThat(run.cutOver().success()).contains("1 differed").doesNotContain("length only");
      assertThat(node.say("SELECT 2", "LINDEX list 700")).isEqualTo("changed");
    }
  }

  @Test
  @Tag("servers")
  void scanOfASourceThatDumpsMoreThanItsMemory() throws IOException {
    Path file = Files.write(folder.resolve("dump.rdb"), snapshot(true));
    Run.intoFolder(file, folder.resolve("source"), folder).success();
    try (Server source = Server.node(folder.resolve("source"), SMALL)) {
      for (String key : List.of("list", "set", "zset", "hash")) {
        assertThat(source.say("SELECT 2", "EVAL return#redis.call('DUMP',KEYS[1]) 1 " + key))
            .matches("15\\d{5}");
      }

      new Following(source, node, folder).cutOver().success();

      assertHasAll(node);
    }
  }

  @Test
  @Tag("servers")
  void expiredFieldLivesIfALaterCommandOfTheAofSaysSo() throws IOException {
    CommandEncoder commands = new CommandEncoder();
    commands.command("SELECT", "2");
    commands.command("HPERSIST", "hash", "FIELDS", "1", "f0");
    Path file = Files.write(folder.resolve("appendonly.aof"), snapshot(false));
    Files.write(file, commands.toByteArray(), StandardOpenOption.APPEND);

    Run.of(file, node.port(), folder).success();

    assertThat(node.say("SELECT 2", "HDEL hash f0")).isEqualTo("1");
    assertHasAll(node);
  }

  private static Shards shards(int port) throws IOException {
    return Shards.of(new ClientPort(ServerAddress.parse("" + port), Login.NONE));
  }

  private static void assertHasAll(Server server) throws IOException {
    assertThat(server.say("SELECT 2", "DBSIZE")).isEqualTo("4");
    assertThat(server.say("SELECT 2", "PEXPIRETIME list")).isEqualTo("" + KEY_TIME_MS);
    for (String length : List.of("LLEN list", "SCARD set", "ZCARD zset")) {
      assertThat(server.say("SELECT 2", length)).as(length).isEqualTo("" + ELEMENTS);
    }
    assertThat(server.say("SELECT 2", "HLEN hash")).isEqualTo("" + ELEMENTS * 2 / 3);
    for (int i = 0; i < ELEMENTS; i += 149) {
      assertThat(server.say("SELECT 2", "LINDEX list " + i)).isEqualTo(element(i));
      assertThat(server.say("SELECT 2", "SISMEMBER set " + element(i))).isEqualTo("1");
      assertThat(server.say("SELECT 2", "ZSCORE zset " + element(i))).isEqualTo(i + ".5");
      assertThat(server.say("SELECT 2", "HPEXPIRETIME hash FIELDS 1 f" + i))
          .isEqualTo("[%d]", i % 3 == 0 ? -2 : i % 3 == 1 ? FIELD_TIME_MS + i : -1);
    }
  }

  private static String element(int index) {
    return index + PADDING;
  }

  /// An RDB file without a checksum. A third of the fields have expired, and a third will.
  private static byte[] snapshot(boolean isValkey) {
    ByteBuffer out = ByteBuffer.allocate(5 * ELEMENTS * PADDING.length());
    out.put((isValkey ? "VALKEY080" : "REDIS0012").getBytes(StandardCharsets.US_ASCII));
    out.put((byte) 0xFE).put((byte) 2).put((byte) 0xFC).putLong(Long.reverseBytes(KEY_TIME_MS));
    for (String key : List.of("list", "set", "zset")) {
      string(out.put((byte) (key.equals("list") ? 1 : key.equals("set") ? 2 : 5)), key);
      length(out, ELEMENTS);
      for (int i = 0; i < ELEMENTS; i++) {
        string(out, element(i));
        if (key.equals("zset")) {
          out.putLong(Long.reverseBytes(Double.doubleToLongBits(i + 0.5)));
        }
      }
    }
    string(out.put((byte) (isValkey ? 22 : 24)), "hash");
    length(isValkey ? out : out.putLong(Long.reverseBytes(1)), ELEMENTS);
    for (int i = 0; i < ELEMENTS; i++) {
      long timeMs = i % 3 == 0 ? PAST_MS : i % 3 == 1 ? FIELD_TIME_MS + i : 0;
      string(
          string(isValkey ? out : length(out, timeMs), "f" + i),
          element(i) + PADDING.substring(500));
      if (isValkey) {
        out.putLong(Long.reverseBytes(timeMs == 0 ? -1 : timeMs));
      }
    }
    return Arrays.copyOf(out.put((byte) 0xFF).array(), out.position() + Long.BYTES);
  }

  private static ByteBuffer length(ByteBuffer out, long length) {
    return out.put((byte) 0x81).putLong(length);
  }

  private static ByteBuffer string(ByteBuffer out, String text) {
    return length(out, text.length()).put(text.getBytes(StandardCharsets.US_ASCII));
  }
}
