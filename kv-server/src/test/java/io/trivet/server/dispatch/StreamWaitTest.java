package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Who waits for entries of a stream, and what ends the wait.
final class StreamWaitTest {
  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient other = node.connect();

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void allReadersGetAnEntryAndOneConsumerOfAGroup() {
    ask("XGROUP CREATE s g $ MKSTREAM");
    NodeClient first = waiting("XREADGROUP GROUP g a BLOCK 0 STREAMS s >");
    NodeClient second = waiting("XREADGROUP GROUP g b BLOCK 0 STREAMS s >");
    List<NodeClient> readers =
        List.of(waiting("XREAD BLOCK 0 STREAMS s $"), waiting("XREAD BLOCK 0 STREAMS t s 0 0"));
    ask("XADD s 1 f v");
    assertThat(readers).allSatisfy(reader -> assertThat(reader.take()).contains("1-0"));
    assertThat(first.take()).contains("1-0");
    assertThat(second.take()).isEmpty();
    ask("XADD s 2 f v");
    assertThat(second.take()).contains("2-0").doesNotContain("1-0");
  }

  @Test
  void aReaderOutlastsItsKeyAndKeepsItsId() {
    ask("XADD s 5 f v");
    NodeClient reader = waiting("XREAD BLOCK 0 STREAMS s $");
    for (String change : List.of("SET s v", "FLUSHALL", "XADD s 5 f v")) {
      ask(change);
      assertThat(reader.take()).as(change).isEmpty();
    }
    ask("XADD s 6 f v");
    assertThat(reader.take()).contains("6-0").doesNotContain("5-0");
  }

  @Test
  void aConsumerLearnsThatItsGroupIsGone() {
    Map.of(
            "XGROUP DESTROY s g",
            "-NOGROUP",
            "DEL s",
            "-NOGROUP",
            "FLUSHALL",
            "-NOGROUP",
            "SET s v",
            "-WRONGTYPE")
        .forEach((change, error) -> {
          ask("DEL s");
          ask("XGROUP CREATE s g $ MKSTREAM");
          NodeClient consumer = waiting("XREADGROUP GROUP g a BLOCK 0 STREAMS s >");
          ask(change);
          assertThat(consumer.take()).as(change).startsWith(error);
        });
  }

  @Test
  void aReaderOfAStandbyLooksAgainByItself() {
    node.mayWrite(false);
    NodeClient reader = waiting("XREAD BLOCK 100 STREAMS s $");
    Object first = reader.session().blockedCall();
    node.pass(30);
    assertThat(reader.session().blockedCall()).isNotNull().isNotSameAs(first);
    assertThat(reader.take()).isEmpty();
    node.pass(100);
    node.pass(100);
    assertThat(reader.take()).isEqualTo("*-1\r\n");
  }

  private NodeClient waiting(String request) {
    NodeClient client = node.connect();
    client.send(request.split(" ", -1));
    assertThat(client.take()).isEmpty();
    return client;
  }

  private void ask(String request) {
    assertThat(other.ask(request.split(" ", -1))).doesNotStartWith("-");
    node.settle();
  }
}
