package io.trivet.server.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// RESP2 has two kinds of null, and Redis uses both for BLMOVE.
final class BlockingMoveTest {
  @ParameterizedTest
  @ValueSource(strings = {"BLMOVE a b LEFT LEFT 1", "BRPOPLPUSH a b 1"})
  void answersANullArrayAtItsTimeoutAndANullStringInATransaction(String move) {
    try (NodeFixture node = new NodeFixture(AllCommands.declared())) {
      NodeClient client = node.connect();
      client.send(move.split(" "));
      node.pass(1000);
      assertThat(client.take()).isEqualTo("*-1\r\n");
      client.ask("MULTI");
      client.ask(move.split(" "));
      assertThat(client.ask("EXEC")).isEqualTo("*1\r\n$-1\r\n");
    }
  }
}
