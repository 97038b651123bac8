package io.trivet.it.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Writes wait while values that were loaded from disk fill memory. A short write can load a whole
/// value, which then stays until a checkpoint, so such writes must not outrun the checkpoints.
@Timeout(120)
@Tag("small-machines")
final class ColdWritesTest {
  private static final int DATA_BYTES = 300_000_000;
  private static final int LIMIT_MB = 8;

  /// Takes longer than a write otherwise waits while nothing can leave memory.
  private static final String SLOW_READ =
      """
      #!lua name=lib
      redis.register_function('read', function(keys)
        for _, key in ipairs(keys) do redis.call('GET', key) end
        local began = os.clock()
        while os.clock() - began < 3.5 do end
        return #keys
      end)
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "noeviction | 1000000 | RENAME KEY new:KEY",
        "noeviction | 1000000 | MOVE KEY 1",
        "noeviction | 1000000 | SETBIT KEY 7 1",
        "noeviction | 1000000 | EVAL redis.call('RENAME','KEY','new:KEY') 0",
        "noeviction | 1000000 | MULTI;KEYS none;RENAME KEY new:KEY;EXEC",
        "noeviction | 200000 | EXPIRE KEY 1000",
        "volatile-lru | 1000000 | RENAME KEY new:KEY"
      })
  void memoryStaysNearItsLimit(
      String policy, int valueBytes, String requests, @TempDir Path directory) throws IOException {
    int keys = DATA_BYTES / valueBytes;
    byte[] value = new byte[valueBytes];
    new Random(1).nextBytes(value); // incompressible, so that checkpoints take their time
    try (NodeProcess node = NodeProcess.startSmall(directory, 512, "--maxmemory", LIMIT_MB + "mb");
        Wire client = Wire.connect(node.port());
        Wire observer = Wire.connect(node.port())) {
      String text = new String(value, StandardCharsets.ISO_8859_1);
      for (int i = 0; i < keys; i++) {
        assertThat(client.call("SET", "key:" + i, text).text()).isEqualTo("OK");
      }
      assertThat(client.call("CONFIG", "SET", "maxmemory-policy", policy).text()).isEqualTo("OK");
      String[] templates = requests.split(";", -1);
      for (int i = 0; i < keys; i++) {
        for (String request : templates) {
          client.send(List.of(request.replaceAll("KEY\\b", "key:" + i).split(" ", -1)));
        }
      }
      long peakBytes = 0;
      for (int i = 0; i < keys * templates.length; i++) {
        assertThat(client.read().isError()).isFalse();
        peakBytes = Math.max(peakBytes, observer.usedMemory());
      }
      assertThat(peakBytes >> 20).as("the peak in MiB").isLessThan(2 * LIMIT_MB);
    }
  }

  @Test
  void aWriteOutwaitsAScriptWhoseKeysFillMemory(@TempDir Path directory) throws Exception {
    try (NodeProcess node = NodeProcess.startSmall(directory, 512, "--maxmemory", LIMIT_MB + "mb");
        Wire script = Wire.connect(node.port());
        Wire writer = Wire.connect(node.port())) {
      assertThat(script.call("FUNCTION", "LOAD", SLOW_READ).text()).isEqualTo("lib");
      List<String> request = new ArrayList<>(List.of("FCALL", "read", "12"));
      for (int i = 0; i < 12; i++) {
        request.add("{a}" + i);
        assertThat(script.call("SET", "{a}" + i, "x".repeat(1_000_000)).text()).isEqualTo("OK");
      }
      assertThat(script.call("SAVE").text()).isEqualTo("OK");
      script.send(request);
      script.flush();
      Patience.until(() -> "the script fills memory", () -> writer.usedMemory() > 11_000_000);

      assertThat(writer.call("SET", "{b}", "x".repeat(300_000)).text()).isEqualTo("OK");
      assertThat(script.read().text()).isEqualTo("12");
    }
  }
}
