package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A transaction whose changes of cold collections fill memory before it has read them all.
@Timeout(120)
@Tag("servers")
final class ColdTransactionTest {
  private static final int KEYS = 70;
  private static final int MEMBERS = 200;
  private static final String SCRIPT =
      """
      local removed = {}
      for i = 1, ARGV[1] do removed[i] = redis.call('ZREMRANGEBYSCORE', 'z' .. i, 2, 999) end
      return removed
      """;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void trimsMoreCollectionsThanMemoryHolds(boolean isScript, @TempDir Path directory)
      throws IOException {
    try (RunningServer node = RunningServer.start(directory, "maxmemory 4mb");
        RedisTalk client = node.talk()) {
      List<String> transaction = new ArrayList<>(List.of("MULTI"));
      for (int key = 1; key <= KEYS; key++) {
        List<String> add = new ArrayList<>(List.of("ZADD", "z" + key));
        for (int i = 0; i < MEMBERS; i++) {
          add.addAll(List.of("" + i, i + "v".repeat(1_000)));
        }
        client.ask(add.toArray(String[]::new));
        transaction.add("ZREMRANGEBYSCORE z" + key + " 2 999");
      }
      transaction.add("EXEC");

      String removed =
          isScript
              ? client.ask("EVAL", SCRIPT, "0", "" + KEYS)
              : client.askAll(transaction).getLast();

      assertThat(removed).isEqualTo(Collections.nCopies(KEYS, MEMBERS - 2).toString());
      for (int key = 1; key <= KEYS; key++) {
        assertThat(client.ask("ZCARD", "z" + key)).isEqualTo("2");
      }
    }
  }
}
