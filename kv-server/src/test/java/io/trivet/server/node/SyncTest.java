package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// SYNC and the commands about checkpoints, on whole nodes. What is in the file is proven with a
/// real Redis, by ExportTest.
@Timeout(60)
@Tag("servers")
final class SyncTest {
  private static final String HOST = "127.0.0.1";

  @TempDir Path folder;

  @Test
  void aFileEndsWithItsMarkOrHasItsLengthAndThenTheConnectionEnds() throws IOException {
    try (RunningServer node = RunningServer.start(folder)) {
      String marked = talk(node.port(), "SET fresh value", "REPLCONF capa eof rdb-only 1", "SYNC");
      assertThat(marked).matches("(?s)\\+OK\r\n\\+OK\r\n\\$EOF:(\\w{40})\r\nREDIS0010.*fresh.*\\1");

      String measured = talk(node.port(), "REPLCONF rdb-only 1", "SYNC");
      int length = measured.length() - measured.indexOf("REDIS0010");
      assertThat(measured).startsWith("+OK\r\n$" + length + "\r\nREDIS").contains("fresh");

      assertThat(
              talk(
                  node.port(),
                  "HSET h f v",
                  "HEXPIRE h 999 FIELDS 1 f",
                  "REPLCONF rdb-only 1",
                  "SYNC"))
          .contains("REDIS0012");
      assertThat(talk(node.port(), "REPLCONF rdb-only 1 rdb-filter-only functions", "SYNC"))
          .contains("REDIS0010")
          .doesNotContain("fresh");
    }
  }

  @Test
  void aReplicaIsRefusedAndSoIsWhoMayNot() throws IOException {
    try (RunningServer node = RunningServer.start(folder, "user app on nopass ~* +@all -@admin");
        RedisTalk client = node.talk()) {
      assertThat(client.ask("REPLCONF", "listening-port", "1")).contains("no Redis replica");
      assertThat(client.ask("SYNC")).contains("no Redis replica");
      assertThat(client.ask("REPLCONF", "rdb-only")).contains("syntax error");
      assertThat(client.ask("REPLCONF", "rdb-filter-only", "keys")).contains("Unsupported");
      assertThat(client.askAll(List.of("REPLCONF rdb-only 1", "CLIENT TRACKING on", "SYNC")))
          .last()
          .asString()
          .contains("tracks");
      assertThat(client.askAll(List.of("AUTH app any", "SYNC")).getLast()).contains("NOPERM");
    }
  }

  @Test
  void aClientThatDoesNotReadHoldsLittleAndLeavesNothingBehind() throws IOException {
    try (RunningServer node = RunningServer.start(folder);
        RedisTalk admin = node.talk()) {
      admin.ask("SETRANGE", "large", "40000000", "x");
      try (RedisTalk slow = node.talk()) {
        slow.send("REPLCONF rdb-only 1 capa eof\r\nSYNC\r\n".getBytes(StandardCharsets.US_ASCII));
        RunningServer.await(() -> unreadBytes(admin) >= 256 << 10);
        for (int i = 0; i < 200; i++) {
          assertThat(admin.ask("INCR", "meanwhile")).isEqualTo("" + (i + 1));
          assertThat(unreadBytes(admin)).isLessThan(1 << 20);
        }
        assertThat(hasSnapshot()).isTrue();
      }
      RunningServer.await(() -> !hasSnapshot());
    }
  }

  @Test
  void saveTakesWhatStoodBeforeItInAPipelineAndCountsWhereNothingHasChanged() throws IOException {
    try (RunningServer node = RunningServer.start(folder);
        RedisTalk client = node.talk()) {
      for (String save : List.of("SAVE", "BGSAVE", "SAVE", "BGSAVE")) {
        client.askAll(
            Stream.of(Collections.nCopies(2000, "INCR n"), List.of(save))
                .flatMap(List::stream)
                .toList());
        RunningServer.await(() -> info(client, "rdb_bgsave_in_progress") == 0);
        assertThat(info(client, "aof_current_size")).as("log behind the checkpoint").isZero();
      }
      long saves = info(client, "rdb_saves");
      String last = client.ask("LASTSAVE");
      RunningServer.await(() -> !client.ask("TIME").contains(last));
      client.ask("BGSAVE");
      RunningServer.await(() -> !client.ask("LASTSAVE").equals(last));
      assertThat(info(client, "rdb_saves")).isEqualTo(saves + 1);
    }
  }

  private static long unreadBytes(RedisTalk admin) throws IOException {
    return Pattern.compile("omem=(\\d+)")
        .matcher(admin.ask("CLIENT", "LIST"))
        .results()
        .mapToLong(found -> Long.parseLong(found.group(1)))
        .max()
        .orElseThrow();
  }

  private boolean hasSnapshot() throws IOException {
    try (Stream<Path> files = Files.walk(folder, 2)) {
      return files.anyMatch(path -> path.getFileName().toString().startsWith("image-"));
    } catch (UncheckedIOException deletedMeanwhile) {
      return true;
    }
  }

  private static long info(RedisTalk client, String field) throws IOException {
    Matcher found = Pattern.compile(field + ":(-?\\d+)").matcher(client.ask("INFO", "persistence"));
    assertThat(found.find()).isTrue();
    return Long.parseLong(found.group(1));
  }

  /// Sends lines at once; returns all that comes until the connection ends.
  private static String talk(int port, String... lines) throws IOException {
    try (Socket socket = new Socket(HOST, port)) {
      socket
          .getOutputStream()
          .write((String.join("\r\n", lines) + "\r\n").getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }
}
