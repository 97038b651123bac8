package io.trivet.server.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import org.junit.jupiter.api.Test;

/// DEBUG DIGEST releases its slots between batches, but must not end a transaction around it (I15).
final class DigestInTransactionTest {
  @Test
  void aTransactionIsRolledBackWholeAfterADigest() {
    try (NodeFixture node =
        new NodeFixture(AllCommands.declared(), "--enable-debug-command", "yes")) {
      NodeClient client = node.connect();
      node.memoryRoom(100_000);
      client.ask("MULTI");
      client.ask("SET", "a", "1");
      assertThat(client.ask("DEBUG", "DIGEST")).isEqualTo("+QUEUED\r\n");
      client.ask("SETRANGE", "b", "1000000", "x");
      assertThat(client.ask("EXEC")).startsWith("-EXECABORT");
      assertThat(client.ask("EXISTS", "a", "b")).isEqualTo(":0\r\n");
    }
  }
}
