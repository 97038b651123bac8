package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node without a group honors `max-peer-version`, so that an older release can read its data.
@Timeout(30)
final class SingleNodeVersionTest {
  @TempDir Path folder;

  @Test
  void newerFormatsAreRefusedUntilTheLimitIsRemoved() throws IOException {
    assertThat(addIdempotently("max-peer-version 2")).contains("needs peer version 3");
    assertThat(addIdempotently()).matches("\\d+-0");
  }

  @Test
  void olderDataStaysPendingUntilTheTimeIsUpAndThenStaysFinal() throws IOException {
    addIdempotently("max-peer-version 3");
    try (RunningServer node = RunningServer.start(folder);
        RedisTalk client = node.talk()) {
      assertThat(client.ask("UPGRADE", "STATUS")).contains("pending");
      client.ask("CONFIG", "SET", "finalize-upgrade-after", "1");
      RunningServer.await(() -> client.ask("UPGRADE", "STATUS").contains("final"));
    }
    assertThat(upgradeStatus()).contains("final");
  }

  @Test
  void aNewNodeIsFinalAlsoAfterARestart() throws IOException {
    assertThat(upgradeStatus()).contains("final");
    assertThat(upgradeStatus()).contains("final");
  }

  private String upgradeStatus() throws IOException {
    try (RunningServer node = RunningServer.start(folder);
        RedisTalk client = node.talk()) {
      return client.ask("UPGRADE", "STATUS");
    }
  }

  private String addIdempotently(String... lines) throws IOException {
    try (RunningServer node = RunningServer.start(folder, lines);
        RedisTalk client = node.talk()) {
      return client.ask("XADD", "stream", "IDMPAUTO", "producer", "*", "field", "value");
    }
  }
}
