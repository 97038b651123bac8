package io.trivet.server.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

/// WATCH across SWAPDB.
final class WatchedExchangeTest {

  @Test
  void aKeyOfAnotherDatabaseIsAnotherKeyThoughOneFrameWroteBoth() {
    try (NodeFixture node = new NodeFixture(AllCommands.declared())) {
      NodeClient client = node.connect();
      for (String line : List.of("MULTI", "SET k a", "SELECT 1", "SET k b", "EXEC", "WATCH k")) {
        client.ask(line.split(" ", -1));
      }
      node.connect().ask("SWAPDB", "0", "1");
      client.ask("MULTI");
      assertThat(client.ask("EXEC")).isEqualTo("*-1\r\n");
    }
  }
}
