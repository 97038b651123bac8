package io.trivet.server.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Inside a transaction a command meets a key that the one before it has emptied, and fails: that
/// is its own matter, and answered as it is outside. Only a lack of memory takes all back.
final class EmptiedInTransactionTest {
  private static final int LARGE_BYTES = 1 << 19;

  /// What makes the key `k`, and what takes it away.
  private static final String[][] EMPTIED = {
    {"RPUSH k a", "LPOP k"},
    {"RPUSH k a", "RPOP k 1"},
    {"RPUSH k a", "LREM k 0 a"},
    {"RPUSH k a", "LTRIM k 1 0"},
    {"RPUSH k a", "LMOVE k list LEFT LEFT"},
    {"RPUSH k a", "BLPOP k 0"},
    {"SADD k a", "SPOP k"},
    {"SADD k a", "SREM k a"},
    {"SADD k a", "SMOVE k set a"},
    {"HSET k a 1", "HDEL k a"},
    {"ZADD k 1 a", "ZPOPMIN k"},
    {"ZADD k 1 a", "ZREM k a"},
    {"ZADD k 1 a", "ZREMRANGEBYRANK k 0 -1"},
    {"SET k a", "GETDEL k"},
    {"SET k a", "DEL k"},
    {"SADD k a", "DEL k"},
    {"SADD k a", "SINTERSTORE k none"},
    {"SADD k a", "RENAME k moved"},
    {"SET k a", "PEXPIRE k -1"},
    {"SET k a PX 1", "PING"} // its time passes before
  };

  /// Commands of which most fail when the key is gone.
  private static final String[] SECOND = {
    "RENAME k x",
    "RENAMENX k x",
    "LSET k 0 v",
    "LMOVE k string LEFT LEFT",
    "LMOVE list k LEFT WRONG",
    "LPUSH k v",
    "SUNION k string",
    "SUNIONSTORE x k string",
    "SUNIONSTORE k many",
    "SMOVE set k a",
    "SMOVE k string a",
    "ZUNION 2 k string",
    "ZUNIONSTORE k 1 many",
    "ZADD k nan a",
    "ZINCRBY k nan a",
    "HINCRBY k f 1.5",
    "INCRBYFLOAT k nan",
    "INCR k",
    "SORT k BY none LIMIT a b",
    "SORT many ALPHA STORE k",
    "COPY large k REPLACE",
    "COPY k string REPLACE",
    "BITOP NOT k large",
    "BITOP AND x k list",
    "SETRANGE k 536870912 x",
    "SETRANGE k 536870000 x",
    "SETBIT k 4294967295 1",
    "BITFIELD k SET u8 4000000000 1",
    "OBJECT ENCODING k",
    "EXPIRE k 9223372036854775807",
    "SET k v EX 0",
    "GETEX k EX 0",
    "SWAPDB 0 99",
    "MOVE k 99",
    "SCAN wrong",
    "DEL k"
  };

  @Tag("simulations")
  @TestFactory
  Stream<DynamicTest> theNextCommandAnswersAsItDoesOutside() {
    return Arrays.stream(EMPTIED)
        .map(emptied ->
            dynamicTest(String.join(", ", emptied), () -> check(emptied[0], emptied[1])));
  }

  private static void check(String made, String taken) {
    try (NodeFixture node = new NodeFixture(AllCommands.declared())) {
      NodeClient client = node.connect();
      fill(client);
      node.memoryRoom(LARGE_BYTES / 10);
      for (String second : SECOND) {
        prepare(node, client, made);
        String outside = ask(client, taken) + ask(client, second) + ask(client, "EXISTS k x");
        prepare(node, client, made);
        ask(client, "MULTI");
        ask(client, taken);
        ask(client, second);
        ask(client, "EXISTS k x");
        if (outside.contains("-OOM")) {
          assertThat(ask(client, "EXEC")).as(second).startsWith("-EXECABORT").contains("OOM");
          String left = keys(client);
          prepare(node, client, made);
          assertThat(left).as(second).isEqualTo(keys(client));
        } else {
          assertThat(ask(client, "EXEC")).as(second).isEqualTo("*3\r\n" + outside);
        }
      }
    }
  }

  private static String keys(NodeClient client) {
    return ask(client, "TYPE k")
        + ask(client, "EXISTS x moved")
        + ask(client, "LLEN list")
        + ask(client, "SCARD set");
  }

  /// More than there is room for.
  private static void fill(NodeClient client) {
    ask(client, "SETRANGE large " + LARGE_BYTES + " x");
    String[] many = new String[10_000];
    Arrays.setAll(many, i -> i == 0 ? "SADD" : i == 1 ? "many" : "member:" + i);
    client.ask(many);
  }

  private static void prepare(NodeFixture node, NodeClient client, String made) {
    ask(client, "DEL k x moved list set");
    ask(client, "SET string v");
    ask(client, "RPUSH list a");
    ask(client, "SADD set a");
    ask(client, made);
    node.pass(2);
  }

  private static String ask(NodeClient client, String request) {
    return client.ask(request.split(" "));
  }
}
