package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import org.junit.jupiter.api.Test;

final class StaleFailureTest {
  @Test
  void theFailedReadOfARefusedCommandIsNotThatOfTheNext() {
    try (NodeFixture node = new NodeFixture(AllCommands.declared())) {
      NodeClient client = node.connect();
      client.ask("RPUSH", "jobs", "a");
      node.disk().put(0, "k", "v");
      node.disk().damage("k");
      node.disk().hold();
      client.send("APPEND", "k", "x");
      client.send("MULTI");
      client.send("LPOP", "jobs");
      client.send("RPUSH", "done", "a");
      client.send("EXEC");
      assertThat(client.take()).isEmpty();
      node.memoryFull(true);
      node.disk().release();
      String all = client.take();
      assertThat(client.ask("LLEN", "jobs")).as(all).isEqualTo(":1\r\n");
    }
  }
}
