package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The machine's wall clock is set, as after a start with a wrong one: what was to last for some
/// time lasts that long.
final class ClockStepTest {
  private static final long HOUR_MS = 3_600_000;

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();

  @AfterEach
  void close() {
    node.close();
  }

  private void step(long ms) {
    node.clock().setWallMs(node.clock().wallMs() + ms);
  }

  @ParameterizedTest
  @ValueSource(longs = {-HOUR_MS, HOUR_MS})
  void aLockThatIsTakenAfterwardsIsFreeInTime(long stepMs) {
    client.ask("SET", "before", "1");
    step(stepMs);
    assertThat(client.ask("SET", "lock", "me", "NX", "PX", "3000")).isEqualTo("+OK\r\n");
    node.pass(2_999);
    assertThat(client.ask("PTTL", "lock")).isEqualTo(":1\r\n");
    node.pass(1);
    assertThat(client.ask("SET", "lock", "you", "NX", "PX", "3000")).isEqualTo("+OK\r\n");
  }

  @Test
  void scriptsSeeTimeStandStillAfterASmallStepBackButFollowALargeOne() {
    String[] time = {"EVAL", "return redis.call('TIME')", "0"};
    String before = client.ask(time);

    step(-5_000);
    assertThat(client.ask(time)).isEqualTo(before);

    step(-HOUR_MS);
    assertThat(client.ask(time)).isEqualTo(client.ask("TIME"));
  }

  @Test
  void aPauseEndsInTime() {
    client.ask("CLIENT", "PAUSE", "1000", "WRITE");
    step(-HOUR_MS);
    NodeClient writer = node.connect();
    writer.send("SET", "k", "v");
    assertThat(writer.take()).isEmpty();
    node.pass(1_000);
    assertThat(writer.take()).isEqualTo("+OK\r\n");
  }

  @Test
  void nobodyCountsAsIdleWhoIsNot() {
    client.ask("CONFIG", "SET", "timeout", "10");
    step(HOUR_MS);
    node.sweep();
    assertThat(client.isClosed()).isFalse();
    step(-2 * HOUR_MS);
    node.pass(10_001);
    node.sweep();
    assertThat(client.isClosed()).isTrue();
  }
}
