package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// WATCH of a key that is absent, across a checkpoint, which frees tombstones.
@Timeout(60)
final class WatchedAbsenceTest {
  @TempDir private Path folder;

  @Test
  void keyThatCameAndWentCountsAsChangedOnce() throws IOException {
    try (RunningServer node = RunningServer.start(folder);
        RedisTalk client = node.talk();
        RedisTalk other = node.talk()) {
      client.ask("WATCH", "k");
      other.ask("SET", "k", "v");
      other.ask("DEL", "k");
      other.ask("SAVE");
      assertThat(count(client)).isEqualTo("0");

      client.ask("WATCH", "k");
      other.ask("SET", "elsewhere", "v");
      other.ask("DEL", "elsewhere");
      other.ask("SAVE");
      assertThat(count(client)).isEqualTo("1");
    }
  }

  /// Whether a transaction is executed, as a number.
  private static String count(RedisTalk client) throws IOException {
    client.ask("MULTI");
    client.ask("SET", "executed", "yes");
    client.ask("EXEC");
    return client.ask("DEL", "executed");
  }
}
