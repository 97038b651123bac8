package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.storage.memory.RequestBudget;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests within one shard share the node's budget, whatever their memory is for.
final class RequestBudgetTest {
  private static final String CONTENDED = "OOM too many large requests";

  /// Three of these exceed what a thread may always take.
  private static final String LARGE = Long.toString(RequestBudget.NODE_BYTES / 200);

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();
  private final RequestBudget.Account others = node.requestBudget().newAccount();

  RequestBudgetTest() {
    client.ask("SETRANGE", "large", LARGE, "x");
    client.ask("RPUSH", "list", "large", "large", "large", "large");
    others.hold(RequestBudget.NODE_BYTES);
  }

  @AfterEach
  void nothingStaysCharged() {
    node.close();
    others.hold(0);
    assertThat(node.requestBudget().usedBytes()).isZero();
  }

  @Test
  void largeRepliesAreRefusedOnEventLoopsAndWorkersWhileSmallOnesPass() {
    assertThat(client.ask("MGET", "large", "large", "large", "large")).contains(CONTENDED);
    assertThat(client.ask("SORT", "list", "BY", "nosort", "GET", "*")).contains(CONTENDED);
    assertThat(client.ask("SORT", "list", "ALPHA")).startsWith("*4");
  }

  @Test
  void aRefusedTransactionHasNoEffect() {
    client.ask("MULTI");
    client.ask("INCR", "n");
    client.ask("MGET", "large", "large", "large", "large");

    assertThat(client.ask("EXEC")).startsWith("-EXECABORT").contains(CONTENDED);
    assertThat(client.ask("EXISTS", "n")).isEqualTo(":0\r\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.pcall('MGET', 'large', 'large', 'large', 'large')",
        "local kept = string.rep('x', 4 * ARGV[1]) redis.pcall('PING')",
        "local s = string.rep('x', ARGV[1] / 20) for i = 1, 60 do redis.pcall('SET', 'k', s, 'XX') end"
      })
  void aScriptIsRolledBackAndSucceedsOnceOthersHaveEnded(String body) {
    String script = "local n = redis.call('INCR', 'n') " + body + " return n";
    assertThat(client.ask("EVAL", script, "0", LARGE)).contains(CONTENDED);

    others.hold(0);

    assertThat(client.ask("EVAL", script, "0", LARGE)).isEqualTo(":1\r\n");
  }
}
