package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.session.Entrance;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A write is admitted, and the node may write no more when it begins.
@Timeout(60)
final class LateWriteTest {
  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET list 1", "BLPOP list 0", "FLUSHDB"})
  void itIsRefusedAndAnotherNodeTakesItElsewhere(String command) {
    client.ask("RPUSH", "list", "a");
    node.mayWrite(false);
    assertThat(client.ask(command.split(" "))).startsWith("-CLUSTERDOWN ");
    assertThat(client.ask("LLEN", "list")).isEqualTo(":1\r\n");
    NodeClient peer = node.connect(Entrance.PEER);
    assertThat(peer.ask(command.split(" "))).startsWith("-CLUSTERDOWN ");
    assertThat(peer.session().closesAfterReply()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET a 1", "SWAPDB 0 1"})
  void aTransactionIsRefusedAsAWhole(String command) {
    NodeClient listener = node.connect();
    listener.ask("SUBSCRIBE", "news");
    client.ask("MULTI");
    client.ask("PUBLISH", "news", "done");
    client.ask(command.split(" "));
    node.mayWrite(false);
    assertThat(client.ask("EXEC")).startsWith("-CLUSTERDOWN ");
    assertThat(client.ask("PING")).isEqualTo("+PONG\r\n");
    assertThat(listener.take()).isEmpty();
  }
}
