package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A cache evicts nothing for a script that it refuses (ADR 0129).
@Timeout(60)
@Tag("servers")
final class CacheScriptTest {
  private static final String LOOP =
      "local v = string.rep('v', 100000) for i = 1, ARGV[1] do redis.call(%s) end return 1";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {"'SET', '{x}' .. i, v", "'RPUSH', 'x', v", "'SETRANGE', '{x}' .. i, 100000, 1"})
  void onlyAScriptThatFitsEvictsKeys(String write) throws IOException {
    try (RunningServer node =
            RunningServer.start(folder, "maxmemory 8mb", "maxmemory-policy allkeys-lru");
        RedisTalk client = node.talk()) {
      for (int i = 0; i < 500; i++) {
        client.ask("SET", "key:" + i, "v".repeat(10_000));
      }
      assertThat(client.ask("EVAL", LOOP.formatted(write), "0", "100000")).contains("OOM");
      assertThat(client.ask("DBSIZE")).isEqualTo("500");

      assertThat(client.ask("EVAL", LOOP.formatted(write), "0", "60")).isEqualTo("1");
      RunningServer.await(() -> !client.ask("INFO", "stats").contains("evicted_keys:0"));
    }
  }
}
