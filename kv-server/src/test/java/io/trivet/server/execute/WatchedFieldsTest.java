package io.trivet.server.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A field that expires changes its hash, also if it is EXEC that finds it due.
class WatchedFieldsTest {

  @ParameterizedTest
  @CsvSource({"0, 99, *0", "0, 100, *-1", "100, 100, *0"})
  void onlyAFieldThatExpiresBehindWatchFailsTheTransaction(
      long beforeMs, long behindMs, String reply) {
    try (NodeFixture node = new NodeFixture(AllCommands.declared())) {
      NodeClient client = node.connect();
      client.ask("HSET", "h", "a", "1", "b", "2");
      client.ask("HPEXPIRE", "h", "100", "FIELDS", "1", "a");
      node.clock().advanceMs(beforeMs);
      client.ask("WATCH", "h");
      node.clock().advanceMs(behindMs);
      client.ask("MULTI");
      assertThat(client.ask("EXEC")).isEqualTo(reply + "\r\n");
    }
  }
}
