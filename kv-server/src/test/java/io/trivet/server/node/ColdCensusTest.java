package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// MEMORY CENSUS finds the largest keys after a restart has left them on disk.
@Timeout(60)
@Tag("servers")
final class ColdCensusTest {
  private static final String KILOBYTE = "v".repeat(1_000);

  @Test
  void ranksKeysByTheirWholeSizeAndLoadsNothing(@TempDir Path directory) throws IOException {
    try (RunningServer node = RunningServer.start(directory);
        RedisTalk client = node.talk()) {
      fill(client);
      client.ask("SAVE");
    }
    try (RunningServer node = RunningServer.restart(directory);
        RedisTalk client = node.talk()) {
      assertSizes(largest(client));
      assertThat(client.ask("INFO", "persistence")).contains("trivet_cold_reads:0\r");

      client.ask("EXISTS", "string", "row", "list", "stream"); // their records, without values
      assertSizes(largest(client));

      client.askAll(List.of("CONFIG RESETSTAT", "LINDEX list 200", "XLEN stream", "MGET list"));
      assertThat(client.ask("INFO", "stats"))
          .as("retries count once")
          .contains("keyspace_hits:3\r");
      assertSizes(largest(client));

      client.ask("DEL", "string");
      assertThat(largest(client)).doesNotContainKey("string");
    }
  }

  /// The small keys share a slot, so that steps end in the middle of it.
  private static void fill(RedisTalk client) throws IOException {
    client.ask("EVAL", "for i=1,5000 do redis.call('set','{row}'..i,i) end", "0");
    client.ask("SET", "string", KILOBYTE.repeat(3_000));
    client.ask("SET", "row", KILOBYTE.repeat(5));
    for (int i = 0; i < 400; i++) {
      client.ask("RPUSH", "list", KILOBYTE);
      client.ask("XADD", "stream", "*", "f", KILOBYTE);
    }
  }

  private static void assertSizes(Map<String, Long> sizes) {
    assertThat(sizes.get("string")).isBetween(3_000_000L, 4_000_000L);
    assertThat(sizes.get("row")).isBetween(5_000L, 7_000L);
    assertThat(sizes.get("list")).isBetween(400_000L, 600_000L);
    assertThat(sizes.get("stream")).isBetween(400_000L, 600_000L);
  }

  private static Map<String, Long> largest(RedisTalk client) throws IOException {
    Map<String, Long> sizes = new HashMap<>();
    String cursor = "0";
    do {
      List<?> step = (List<?>) client.askTree("MEMORY", "CENSUS", cursor);
      cursor = step.getFirst().toString();
      for (Object each : (List<?>) step.getLast()) {
        List<?> key = (List<?>) each;
        assertThat(sizes.put(key.getFirst().toString(), Long.valueOf(key.getLast().toString())))
            .isNull();
      }
    } while (!cursor.equals("0"));
    return sizes;
  }
}
