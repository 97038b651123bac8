package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Commands whose keys are on disk: their client waits until they are read, whatever happens there.
@Timeout(60)
final class ColdKeysTest {
  private static final String DAMAGE =
      "-ERR reading the key from disk failed: /data/000012.sst is damaged\r\n";

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();
  private final NodeClient other = node.connect();

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aKeyIsReadAndStaysInMemory() {
    node.disk().put(0, "k", "v");
    assertThat(client.ask("GET", "k")).isEqualTo("$1\r\nv\r\n");
    assertThat(client.ask("GET", "k")).isEqualTo("$1\r\nv\r\n");
    assertThat(node.disk().loads()).isEqualTo(1);
  }

  @Test
  void repliesStayInOrder() {
    node.disk().put(0, "k", "v");
    node.disk().hold();
    client.send("GET", "k");
    client.send("PING");
    assertThat(client.take()).isEmpty();
    assertThat(other.ask("PING")).isEqualTo("+PONG\r\n");
    node.disk().release();
    assertThat(client.take()).isEqualTo("$1\r\nv\r\n+PONG\r\n");
  }

  @Test
  void whoIsRefusedByAFullReaderIsServedLater() {
    node.disk().put(0, "a", "1");
    node.disk().put(0, "b", "2");
    node.disk().put(0, "c", "3");
    NodeClient third = node.connect();
    node.disk().hold();
    client.send("GET", "a");
    other.send("GET", "b");
    third.send("GET", "c");
    assertThat(client.take() + other.take() + third.take()).isEmpty();
    node.disk().release();
    assertThat(client.take()).isEqualTo("$1\r\n1\r\n");
    assertThat(other.take()).isEqualTo("$1\r\n2\r\n");
    assertThat(third.take()).isEqualTo("$1\r\n3\r\n");
  }

  @Test
  void whatWasReadStaysUntilTheCommandHasRun() {
    for (String key : List.of("a", "b", "c", "w_1", "w_2")) {
      node.disk().put(0, key, "1");
    }
    client.ask("RPUSH", "list", "1", "2");
    node.disk().afterLoading(node.disk()::evictAll);
    assertThat(client.ask("MGET", "a", "b", "c"))
        .isEqualTo("*3\r\n$1\r\n1\r\n$1\r\n1\r\n$1\r\n1\r\n");
    assertThat(client.ask("SORT", "list", "BY", "w_*", "GET", "w_*"))
        .isEqualTo("*2\r\n$1\r\n1\r\n$1\r\n1\r\n");
    assertThat(node.disk().loads()).isEqualTo(2);
    node.disk().evictAll();
    client.ask("GET", "a");
    client.ask("GET", "w_1");
    assertThat(node.disk().loads()).as("nothing stays for ever").isEqualTo(4);
  }

  @Test
  void keysThatDoNotStayAreReadAFewTimesOnly() {
    node.disk().put(0, "a", "1");
    node.disk().put(0, "w_1", "1");
    client.ask("RPUSH", "list", "1");
    node.disk()
        .afterLoading(() -> {
          node.disk().forget("a");
          node.disk().forget("w_1");
        });
    String refusal = "-ERR the keys of this command leave memory as fast as they are read";
    assertThat(client.ask("GET", "a")).startsWith(refusal);
    assertThat(client.ask("SORT", "list", "BY", "w_*")).startsWith(refusal);
    client.ask("MULTI");
    client.ask("GET", "a");
    assertThat(client.ask("EXEC")).startsWith("-EXECABORT").contains("leave memory as fast");
    assertThat(client.ask("BLPOP", "a", "1")).startsWith(refusal);
    assertThat(client.ask("PING")).isEqualTo("+PONG\r\n");
    node.disk().afterLoading(() -> {});
    assertThat(client.ask("GET", "a")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void aFailedReadIsAnsweredAndNamed() {
    node.disk().put(0, "k", "v");
    node.disk().put(0, "good", "v");
    node.disk().damage("k");
    client.send("GET", "k");
    client.send("PING");
    client.send("GET", "good");
    assertThat(client.take()).isEqualTo(DAMAGE + "+PONG\r\n$1\r\nv\r\n");
    assertThat(client.ask("SET", "k", "new")).isEqualTo(DAMAGE);
    assertThat(client.ask("MGET", "good", "k")).isEqualTo(DAMAGE);
  }

  @Test
  void aFailedReadAbortsATransaction() {
    node.disk().put(0, "k", "v");
    node.disk().damage("k");
    client.ask("MULTI");
    client.ask("SET", "other", "1");
    client.ask("GET", "k");
    assertThat(client.ask("EXEC")).startsWith("-EXECABORT").contains("000012.sst is damaged");
    assertThat(client.ask("GET", "other")).isEqualTo("$-1\r\n");
    assertThat(client.ask("EXEC")).isEqualTo("-ERR EXEC without MULTI\r\n");
  }

  @Test
  void aFailedReadEndsACommandOverTheWholeKeyspaceAndAWait() {
    node.disk().put(0, "w_1", "v");
    node.disk().damage("w_1");
    client.ask("RPUSH", "list", "1");
    assertThat(client.ask("SORT", "list", "BY", "w_*")).isEqualTo(DAMAGE);
    node.disk().put(0, "waited", "v");
    node.disk().damage("waited");
    assertThat(client.ask("BLPOP", "waited", "0")).isEqualTo(DAMAGE);
    assertThat(client.ask("PING")).isEqualTo("+PONG\r\n");
  }

  @Test
  void whoIsGoneIsForgotten() {
    node.disk().put(0, "k", "v");
    node.disk().damage("k");
    node.disk().hold();
    client.send("GET", "k");
    client.disconnect();
    node.disk().release();
    assertThat(other.ask("PING")).isEqualTo("+PONG\r\n");
  }

  @Test
  void moveReadsBothDatabasesAtOnce() {
    node.disk().put(0, "k", "v");
    node.disk().put(1, "{k}", "other");
    assertThat(client.ask("MOVE", "k", "1")).isEqualTo(":1\r\n");
    assertThat(node.disk().loads()).isEqualTo(1);
    node.disk().put(2, "k", "is there");
    client.ask("SET", "k", "again");
    assertThat(client.ask("MOVE", "k", "2")).isEqualTo(":0\r\n");
    client.ask("SELECT", "1");
    assertThat(client.ask("GET", "k")).isEqualTo("$1\r\nv\r\n");
  }

  @Test
  void copyReadsItsTargetInTheOtherDatabase() {
    node.disk().put(0, "k", "v");
    node.disk().put(3, "target", "taken");
    assertThat(client.ask("COPY", "k", "target", "DB", "3")).isEqualTo(":0\r\n");
    assertThat(node.disk().loads()).isEqualTo(2);
    assertThat(client.ask("COPY", "k", "target", "DB", "3", "REPLACE")).isEqualTo(":1\r\n");
    client.ask("SELECT", "3");
    assertThat(client.ask("GET", "target")).isEqualTo("$1\r\nv\r\n");
  }

  @Test
  void sortReadsAllWeightsAndValuesInTwoSteps() {
    for (int i = 1; i <= 9; i++) {
      node.disk().put(0, "w_" + i, "" + (10 - i));
      node.disk().put(0, "v_" + i, "value" + i);
      client.ask("RPUSH", "list", "" + i);
    }
    assertThat(client.ask("SORT", "list", "BY", "w_*", "GET", "v_*", "LIMIT", "0", "2"))
        .isEqualTo("*2\r\n$6\r\nvalue9\r\n$6\r\nvalue8\r\n");
    assertThat(node.disk().loads()).isEqualTo(2);
  }

  @Test
  void aTransactionReadsTheDatabasesThatItsCommandsName() {
    node.disk().put(0, "moved", "m");
    node.disk().put(2, "{moved}", "x");
    node.disk().put(1, "k", "one");
    node.disk().put(3, "target", "taken");
    client.ask("MULTI");
    client.ask("SET", "a", "1");
    client.ask("MOVE", "moved", "2");
    client.ask("COPY", "a", "target", "DB", "3");
    client.ask("SELECT", "1");
    client.ask("GET", "k");
    assertThat(client.ask("EXEC")).isEqualTo("*5\r\n+OK\r\n:1\r\n:0\r\n+OK\r\n$3\r\none\r\n");
  }

  @Test
  void aTransactionReadsTheDatabasesAsTheyWillBeNumbered() {
    node.disk().put(1, "a", "1");
    node.disk().put(1, "b", "2");
    node.disk().put(2, "c", "3");
    client.ask("MULTI");
    client.ask("SWAPDB", "0", "1");
    client.ask("MSET", "a", "x", "b", "y");
    client.ask("SWAPDB", "2", "0");
    client.ask("INCR", "c");
    client.ask("SELECT", "2");
    client.ask("MGET", "a", "b");
    client.ask("SWAPDB", "2", "99");
    client.ask("STRLEN", "b");
    assertThat(client.ask("EXEC"))
        .isEqualTo(
            "*8\r\n+OK\r\n+OK\r\n+OK\r\n:4\r\n+OK\r\n*2\r\n$1\r\nx\r\n$1\r\ny\r\n"
                + "-ERR DB index is out of range\r\n:1\r\n");
  }

  @Test
  void aTransactionBeginsAnewForKeysThatItsWordsDoNotName() {
    node.disk().put(0, "w_1", "2");
    node.disk().put(0, "w_2", "1");
    client.ask("RPUSH", "list", "1", "2");
    client.ask("MULTI");
    client.ask("SELECT", "0");
    client.ask("SORT", "list", "BY", "w_*");
    client.ask("SET", "done", "1");
    assertThat(client.ask("EXEC")).isEqualTo("*3\r\n+OK\r\n*2\r\n$1\r\n2\r\n$1\r\n1\r\n+OK\r\n");
  }

  @Test
  void aKeyOnDiskIsWatched() {
    node.disk().put(0, "k", "v");
    assertThat(client.ask("WATCH", "k")).isEqualTo("+OK\r\n");
    other.ask("SET", "k", "changed");
    client.ask("MULTI");
    client.ask("GET", "k");
    assertThat(client.ask("EXEC")).isEqualTo("*-1\r\n");
  }

  @Test
  void aTransactionThatHasWrittenIsTakenBackForThem() {
    node.disk().put(0, "w_1", "2");
    client.ask("MULTI");
    client.ask("RPUSH", "list", "1");
    client.ask("SORT", "list", "BY", "w_*");
    assertThat(client.ask("EXEC")).isEqualTo("*2\r\n:1\r\n*1\r\n$1\r\n1\r\n");
  }

  @Test
  void aTransactionThatCannotBeRestartedReadsTheKeysOfSort() {
    node.disk().put(0, "w_1", "2");
    client.ask("MULTI");
    client.ask("RPUSH", "list", "1");
    client.ask("CLIENT", "NO-EVICT", "ON");
    client.ask("SORT", "list", "BY", "w_*");
    assertThat(client.ask("EXEC")).isEqualTo("*3\r\n:1\r\n+OK\r\n*1\r\n$1\r\n1\r\n");
  }

  /// As nothing should, but if it did: a transaction is not executed by half.
  @Test
  void anUnforeseenMissRollsTheTransactionBack() {
    CommandSpec turn =
        CommandSpec.named("TURN")
            .since("1.0.0")
            .summary("Exchanges databases 0 and 1, and declares nothing of it.")
            .complexity("O(1)")
            .flags(CommandFlag.WRITE)
            .wholeKeyspaceHandler((_, txn) -> {
              txn.databases().swap(0, 1);
              return Reply.OK;
            });
    List<CommandSpec> commands = new ArrayList<>(AllCommands.declared());
    commands.add(turn);
    try (NodeFixture turning = new NodeFixture(commands)) {
      NodeClient its = turning.connect();
      turning.disk().put(1, "b", "2");
      its.ask("MULTI");
      its.ask("CLIENT", "NO-EVICT", "ON");
      its.ask("SET", "early", "1");
      its.ask("TURN");
      its.ask("MSET", "a", "x", "b", "y");
      its.ask("MGET", "a");
      assertThat(its.ask("EXEC"))
          .startsWith("-EXECABORT")
          .contains("the transaction came to need a key");
      assertThat(its.ask("EXISTS", "early", "a", "b")).isEqualTo(":0\r\n");
      its.ask("SELECT", "1");
      assertThat(its.ask("MGET", "early", "a", "b")).isEqualTo("*3\r\n$-1\r\n$-1\r\n$1\r\n2\r\n");
    }
  }
}
