package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ServerAccess;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The world goes on while a command runs.
@Timeout(60)
final class SlowCommandTest {
  private Runnable meanwhile = () -> {};
  private final NodeFixture node = new NodeFixture(commands());
  private final NodeClient client = node.connect();
  private final NodeClient other = node.connect();

  private List<CommandSpec> commands() {
    List<CommandSpec> all = new ArrayList<>(AllCommands.declared());
    all.add(
        CommandSpec.named("SLOW")
            .since("1.0.0")
            .group(CommandGroup.SERVER)
            .summary("Takes its time.")
            .complexity("O(1)")
            .handler((Call _, ServerAccess _) -> {
              meanwhile.run();
              return Reply.OK;
            }));
    return all;
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aTransactionOnAWorkerOutlivesItsClient() {
    meanwhile = client::abort;
    client.send("MULTI");
    client.send("FLUSHDB");
    client.send("SET", "a", "1");
    client.send("SLOW");
    client.send("SET", "b", "2");
    client.send("SUBSCRIBE", "news");
    client.send("EXEC");
    assertThat(other.ask("EXISTS", "a", "b")).isEqualTo(":2\r\n");
    assertThat(other.ask("PUBSUB", "CHANNELS")).isEqualTo("*0\r\n");
  }

  @Test
  void requestsOfTheSameBatchGoByTheTimeAfterIt() {
    meanwhile = () -> node.clock().advanceMs(500);
    client.ask("SET", "old", "v", "PX", "300");
    client.send("BLPOP", "start", "0"); // what follows is one batch
    client.send("SLOW");
    client.send("SET", "lock", "me", "PX", "300");
    client.send("EXISTS", "old");
    other.ask("RPUSH", "start", "now");
    assertThat(other.ask("PTTL", "lock")).isEqualTo(":300\r\n");
    assertThat(client.take()).endsWith("+OK\r\n:0\r\n");
  }
}
