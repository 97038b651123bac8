package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An event loop makes lists of elements in one block: no reply shows those of another.
final class ReplyBlockTest {
  private static final String LIST = "*2\r\n$1\r\na\r\n$1\r\nb\r\n";
  private static final String HASH = "*2\r\n$1\r\nf\r\n$1\r\nv\r\n";

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();

  @BeforeEach
  void fill() {
    client.ask("RPUSH", "list", "a", "b");
    client.ask("HSET", "hash", "f", "v");
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void repliesInARowAreEachTheirOwn() {
    client.send("LRANGE", "list", "0", "-1");
    client.send("HGETALL", "hash");
    assertThat(client.take()).isEqualTo(LIST + HASH);
  }

  @Test
  void soAreThoseThatATransactionKeeps() {
    client.ask("MULTI");
    client.ask("LRANGE", "list", "0", "-1");
    client.ask("EVAL", "return redis.call('HGETALL', KEYS[1])", "1", "hash");
    client.ask("HGETALL", "hash");
    assertThat(client.ask("EXEC")).isEqualTo("*3\r\n" + LIST + HASH + HASH);

    client.ask("MULTI");
    client.ask("LRANGE", "list", "0", "-1");
    client.ask("HGETALL", "hash");
    assertThat(client.ask("EXEC")).isEqualTo("*2\r\n" + LIST + HASH);
  }
}
