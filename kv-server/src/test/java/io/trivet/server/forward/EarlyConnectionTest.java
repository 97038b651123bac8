package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.view.ServingState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Shard 2 has lost its primary on node 2, and a write waits for the next. Node 3 has the standby.
@Timeout(60)
final class EarlyConnectionTest {
  private LiveMembers members;
  private RedisTalk client;
  private Channel early;

  @BeforeEach
  void loseThePrimary() throws IOException {
    members = new LiveMembers();
    client = members.talk();
    String key = members.key(2, 1);
    assertThat(client.ask("SET", key, "1")).isEqualTo("OK");
    members.member(2, 2).node().group().serving(new ServingState.Unsettled());
    members.hear(2, 1);
    client.send(("SET " + key + " 2\r\n").getBytes(StandardCharsets.US_ASCII));
    LiveMembers.await(() -> !members.accepted(3).isEmpty());
    early = members.accepted(3).getFirst();
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    members.close();
  }

  @Test
  void theSuccessorIsReachedWithoutAnotherConnection() throws IOException {
    members.move(2, 3);

    assertThat(client.next()).isEqualTo("OK");
    assertThat(members.accepted(3)).containsExactly(early);
  }

  @Test
  void aWrongGuessIsClosed() throws IOException {
    members.move(2, 2);

    assertThat(client.next()).isEqualTo("OK");
    LiveMembers.await(() -> !early.isActive());
  }

  @Test
  void aBrokenOneIsReplaced() throws IOException {
    early.close().syncUninterruptibly();
    members.move(2, 3);

    assertThat(client.next()).isEqualTo("OK");
    assertThat(members.accepted(3)).hasSize(2);
  }
}
