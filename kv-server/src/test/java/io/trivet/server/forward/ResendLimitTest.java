package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A request that may have stopped two primaries is sent to no third one.
@Timeout(30)
final class ResendLimitTest {
  private final LiveMembers members = new LiveMembers();
  private final RedisTalk client = members.talkTogether(1).getFirst();
  private final String key = members.key(2, 1);
  private final AtomicInteger epoch = new AtomicInteger(1);

  ResendLimitTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    client.close();
    members.close();
  }

  /// Has so many connections end at the key after these replies; the next one answers.
  private void fail(int times, int addedEpochs, String replies) {
    Runnable successor =
        () -> {
          members.hear(2, epoch.addAndGet(addedEpochs), 2);
          fail(times - 1, addedEpochs, replies);
        };
    members.replace(
        2,
        2,
        times == 0
            ? new DyingHost("+served\r\n", key, () -> {})
            : new DyingHost(replies, key, successor));
  }

  @Test
  void aRequestIsNotSentToAThirdPrimary() throws IOException {
    fail(2, 1, "");
    assertThat(client.ask("GET", key)).startsWith("SHARDDOWN Two primaries");
    assertThat(client.ask("GET", key)).isEqualTo("served");
    assertThat(client.ask("INFO", "errorstats")).contains("errorstat_SHARDDOWN:count=1");
  }

  @Test
  void brokenConnectionsPlannedFailoversAndBlockingCommandsDoNotCount() throws IOException {
    fail(3, 0, "");
    assertThat(client.ask("GET", key)).isEqualTo("served");

    fail(3, 1, "-CLUSTERDOWN The cluster is down\r\n");
    assertThat(client.ask("GET", key)).isEqualTo("served");

    fail(3, 1, "");
    assertThat(client.ask("XREAD", "BLOCK", "0", "STREAMS", key, "0")).isEqualTo("served");
  }
}
