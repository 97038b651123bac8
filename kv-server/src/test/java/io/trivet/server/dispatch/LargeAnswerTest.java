package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Short requests for more than the memory of the process: they are refused, and it goes on.
@Tag("small-machines")
final class LargeAnswerTest {
  private static final String VALUE = "v".repeat(1 << 16);
  private static final int TIMES = 20_000;

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aLargeElementIsNotChosenOverAndOver() {
    client.ask("HSET", "hash", "field", VALUE);
    client.ask("SADD", "set", VALUE);
    client.ask("ZADD", "zset", "1", VALUE);
    refuses("HRANDFIELD", "hash", "-" + TIMES, "WITHVALUES");
    refuses("SRANDMEMBER", "set", "-" + TIMES);
    refuses("ZRANDMEMBER", "zset", "-" + TIMES);
    assertThat(client.ask("HRANDFIELD", "hash", "-2"))
        .isEqualTo("*2\r\n$5\r\nfield\r\n$5\r\nfield\r\n");
  }

  @Test
  void aLargeValueIsNotNamedOverAndOver() {
    client.ask("SET", "string", VALUE);
    client.ask("HSET", "hash", "field", VALUE);
    client.ask("RPUSH", "list", "string");
    refuses(repeated("string", "MGET"));
    refuses(repeated("field", "HMGET", "hash"));
    refuses(repeated("GET", "SORT", "list", "BY", "nosort"));
  }

  @Test
  void theKeyNamesOfASortAreBoundedOnlyIfItKeepsThem() {
    client.ask("RPUSH", "list", VALUE);
    String[] sort = repeated("GET", "SORT_RO", "list", "BY", "nosort");
    assertThat(client.ask(sort)).startsWith("*" + TIMES);

    client.ask("HELLO", "3");
    client.ask("CLIENT", "TRACKING", "ON");
    refuses(sort);
  }

  private void refuses(String... request) {
    assertThat(client.ask(request)).startsWith("-ERR the answer would take more memory");
  }

  /// A request that ends with a word many times; GET is followed by a star each time.
  private static String[] repeated(String word, String... start) {
    String[] request = Arrays.copyOf(start, start.length + 2 * TIMES);
    for (int i = start.length; i < request.length; i++) {
      boolean isPattern = word.equals("GET") && (i - start.length) % 2 == 1;
      request[i] = isPattern ? "*" : word;
    }
    return request;
  }
}
