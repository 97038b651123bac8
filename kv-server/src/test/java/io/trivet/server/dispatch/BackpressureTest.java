package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  @ParameterizedTest
  @CsvSource({"b, true, false", "a, false, false", "b, true, true", "a, false, true"})
  void aWriteThatWaitsForMemorySaysWhetherItPinsSeveralValues(
      String other, boolean isPinning, boolean isScript) {
    try (NodeFixture node = new NodeFixture(AllCommands.declared())) {
      NodeClient client = node.connect();
      node.disk().put(0, "a", "v");
      node.disk().put(0, "b", "v");
      node.memoryRoomOnDemand(10_000_000, _ -> {});
      node.disk().afterLoading(() -> node.memoryRoom(0));
      String script = "return redis.call('MSET', KEYS[1], 1, KEYS[2], 2)";

      String reply =
          isScript
              ? client.ask("EVAL", script, "2", "a", other)
              : client.ask("MSET", "a", "1", other, "2");

      assertThat(reply).isEqualTo("+OK\r\n");
      assertThat(node.hasPinnedWhileWaiting()).isEqualTo(isPinning);
    }
  }
}
