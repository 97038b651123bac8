package io.trivet.it.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A group with `persistence none` keeps its keys while one copy runs, and resumes empty after both
/// have restarted (I6, I38).
@Tag("servers")
final class NoPersistenceTest {
  private static final int KEYS = 6_000;
  private static final String FILL =
      "for i = 1, ARGV[1] do redis.call('SET', 'key' .. i, string.rep('x', 1000)) end";

  @TempDir Path folder;

  @Test
  void keysSurviveTheRestartOfEitherCopyButNotOfBoth() throws IOException {
    try (LiveGroup group = new LiveGroup(folder, "persistence none", "log-ring-size 1mb")) {
      int first = group.whole();
      int second = LiveGroup.other(first);
      expectRefusals(group, first);
      group.callServed(first, "EVAL", FILL, "0", Integer.toString(KEYS));
      Patience.until(
          () -> "the start of the WAL is gone",
          () -> {
            group.call(first, "SET", "key1", "x".repeat(100_000));
            return Long.parseLong(group.info(second, "repl_backlog_first_byte_offset")) > 1_000;
          });

      for (int killed : List.of(first, second)) {
        group.member(killed).kill();
        group.member(killed).start();
        group.successorOf(killed);
        int primary = group.whole();
        group.expectSameData();
        assertThat(group.callServed(primary, "DBSIZE").text()).isEqualTo(Integer.toString(KEYS));
        assertThat(group.member(LiveGroup.other(killed)).log()).contains("checkpoint copied");
      }

      int verifier = group.primary();
      assertThat(group.callServed(verifier, "VERIFY", "0", "999").text()).startsWith("Background");
      Patience.until(
          () -> "the copies are found equal",
          () -> group.call(verifier, "VERIFY", "STATUS").text().contains("equal"));

      group.member(1).kill();
      group.member(2).kill();
      assertThat(group.callServed(group.whole(), "DBSIZE").text()).isEqualTo("0");
      try (Stream<Path> files = Files.walk(folder)) {
        assertThat(files.map(file -> String.valueOf(file.getFileName())))
            .doesNotContain("wal", "checkpoint", "keys.dump");
      }
    }
  }

  private static void expectRefusals(LiveGroup group, int primary) throws IOException {
    for (String command :
        List.of(
            "SAVE",
            "BGSAVE",
            "BGREWRITEAOF",
            "WAITAOF 1 0 0",
            "BACKUP PRIMARIES",
            "BACKUP OPEN",
            "SHUTDOWN SAVE")) {
      assertThat(group.callServed(primary, command.split(" ", -1)).text())
          .as(command)
          .endsWith("is not available because persistence is none");
    }
    assertThat(group.info(primary, "aof_enabled")).isEqualTo("0");
  }
}
