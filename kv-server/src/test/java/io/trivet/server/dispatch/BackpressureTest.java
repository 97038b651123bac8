package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import org.junit.jupiter.api.Test;

/// Which requests wait while memory is short.
final class BackpressureTest {
  @Test
  void aSmallWriteDoesNotWaitForTheMemoryThatItsOwnStringsFill() {
    try (NodeFixture node = new NodeFixture(AllCommands.declared())) {
      NodeClient client = node.connect();
      NodeClient other = node.connect();
      node.disk().put(0, "source", "bits");
      node.disk().hold();
      client.send("BITOP", "NOT", "target", "source");
      node.memoryRoom(0);
      assertThat(other.ask("SET", "large", "v".repeat(300_000))).startsWith("-OOM");

      node.disk().release();

      assertThat(client.take()).isEqualTo(":4\r\n");
      assertThat(client.ask("SET", "small", "v")).startsWith("-OOM");
    }
  }
}
