package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.resp.Request;
import io.trivet.storage.memory.RequestBudget;
import java.util.stream.IntStream;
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
    assertThat(askAndWait("MGET", "large", "large", "large", "large")).contains(CONTENDED);
    assertThat(askAndWait("SORT", "list", "BY", "nosort", "GET", "*")).contains(CONTENDED);
    assertThat(client.ask("SORT", "list", "ALPHA")).startsWith("*4");
  }

  @Test
  void aRefusedTransactionHasNoEffect() {
    client.ask("MULTI");
    client.ask("INCR", "n");
    client.ask("MGET", "large", "large", "large", "large");

    assertThat(askAndWait("EXEC")).startsWith("-EXECABORT").contains(CONTENDED);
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
    assertThat(client.ask("EVAL", script, "0", LARGE)).isEmpty();
    assertThat(node.connect().ask("EVAL", "return redis.call('DBSIZE')", "0")).isEqualTo(":2\r\n");

    others.hold(0);
    node.pass(20);
    assertThat(client.take()).isEqualTo(":1\r\n");
  }

  @Test
  void aClientThatDisconnectsWhileOnAWorkerLeavesNoWait() {
    NodeClient leaving = node.connect();
    var _ =
        node.dispatcher().dispatch(leaving, Request.of("SORT", "list", "BY", "nosort", "GET", "*"));
    leaving.abort();
    node.settle();
    long tasks = node.loop().runCount();

    node.pass(20);

    assertThat(node.loop().runCount()).isEqualTo(tasks);
  }

  @Test
  void coldKeysCountBeforeTheyAreLoaded() {
    others.hold(0);
    node.keyspace().spareHeapBytes(600_000);
    node.memoryRoom(0);
    node.disk().put(0, "{cold}1", "x");

    assertThat(exists("{warm}")).isEqualTo(":0\r\n");
    assertThat(exists("{cold}")).startsWith("-OOM");
    assertThat(node.disk().loads()).isZero();
  }

  private String exists(String tag) {
    return client.ask(
        IntStream.range(0, 2000).mapToObj(i -> i == 0 ? "EXISTS" : tag + i).toArray(String[]::new));
  }

  private String askAndWait(String... words) {
    assertThat(client.ask(words)).isEmpty();
    for (long ms = 0; ms < RequestBudget.MAX_WAIT_MS; ms += 20) {
      node.pass(20);
    }
    return client.take();
  }
}
