package io.trivet.it.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.it.group.Patience;
import io.trivet.it.process.NodeProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/// A cache evicts nothing for a script that it refuses (ADR 0129). The limit depends on the heap,
/// so the node has its own process.
@Timeout(60)
@Tag("small-machines")
final class CacheScriptTest {
  private static final String LOOP =
      "local v = string.rep('v', 100000) for i = 1, ARGV[1] do redis.call(%s) end return 1";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {"'SET', '{x}' .. i, v", "'RPUSH', 'x', v", "'SETRANGE', '{x}' .. i, 100000, 1"})
  void onlyAScriptThatSucceedsEvictsKeys(String write) {
    String script = LOOP.formatted(write);
    try (NodeProcess node =
            NodeProcess.startSmall(
                folder, 512, "--maxmemory", "8mb", "--maxmemory-policy", "allkeys-lru");
        Jedis jedis = new Jedis("127.0.0.1", node.port(), 60_000)) {
      for (int i = 0; i < 500; i++) {
        jedis.set("key:" + i, "v".repeat(10_000));
      }
      assertThatThrownBy(() -> jedis.eval(script, 0, "100000")).hasMessageStartingWith("OOM");
      assertThat(jedis.dbSize()).isEqualTo(500);

      assertThat(jedis.eval(script, 0, "200")).as("more than maxmemory").isEqualTo(1L);
      Patience.until(
          () -> "keys are evicted", () -> !jedis.info("stats").contains("evicted_keys:0"));
    }
  }
}
