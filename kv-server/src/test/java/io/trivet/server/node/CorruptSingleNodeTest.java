package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A single node has no copy to repair from: it reports a corrupt table and serves the rest (I35).
@Timeout(120)
@Tag("servers")
final class CorruptSingleNodeTest {
  private static final int KEYS = 200;
  private static final String CORRUPT = "\ntrivet_copy_corrupt 1";

  @TempDir Path folder;

  @BeforeEach
  void corruptATable() throws IOException {
    try (RunningServer node = RunningServer.start(folder, "checkpoint-interval-ms 3600000");
        RedisTalk client = node.talk()) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.ask("SET", "{a}" + i, value(i))).isEqualTo("OK");
      }
    }
    Path table;
    try (Stream<Path> files = Files.list(folder.resolve("data/checkpoint"))) {
      table = files.max(Comparator.comparingLong(file -> file.toFile().length())).orElseThrow();
    }
    try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
      file.seek(file.length() / 2);
      int old = file.read();
      file.seek(file.length() / 2);
      file.write(old ^ 4);
    }
  }

  @Test
  void readThatMeetsTheBlockIsReported() throws IOException {
    try (RunningServer node = RunningServer.restart(folder)) {
      assertServesTheRest(node);
      assertThat(node.page("/metrics")).contains(CORRUPT, "\ntrivet_corruptions_total 1");
      try (RedisTalk client = node.talk()) {
        assertThat(client.ask("INFO", "persistence"))
            .contains("trivet_copy_corrupt:1\r\n")
            .containsPattern("trivet_copy_corrupt_reason:.*\\.sst");
      }
    }
  }

  /// The compaction stops all writes of RocksDB; the node reopens it without compaction.
  @Test
  void compactionThatMeetsTheBlockStopsNeitherProcessNorCheckpoints() throws IOException {
    try (RunningServer node = RunningServer.restart(folder)) {
      RunningServer.await(() -> !writesAndSaves(node));
      for (int i = 0; i < 20; i++) {
        RunningServer.await(() -> writesAndSaves(node));
      }
      assertServesTheRest(node);
      assertThat(node.page("/metrics")).contains(CORRUPT, "\ntrivet_corruptions_total 1");
    }
  }

  /// Each checkpoint leaves a table that overlaps the corrupt one.
  private static boolean writesAndSaves(RunningServer node) {
    try (RedisTalk client = node.talk()) {
      return client.ask("SET", "other", "value").equals("OK") && client.ask("SAVE").equals("OK");
    } catch (IOException reopening) {
      return false;
    }
  }

  private static void assertServesTheRest(RunningServer node) throws IOException {
    int errors = 0;
    try (RedisTalk client = node.talk()) {
      for (int i = 0; i < KEYS; i++) {
        String reply = client.ask("GET", "{a}" + i);
        if (!reply.equals(value(i))) {
          assertThat(reply).contains("ERR");
          errors++;
        }
      }
    }
    assertThat(errors).isBetween(1, KEYS / 10);
  }

  private static String value(int number) {
    byte[] bytes = new byte[500];
    new SplittableRandom(number).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
