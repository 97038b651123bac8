package io.trivet.server.execute;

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
  void aConsumerLearnsThatItsStreamHasExpired() {
    ask("XGROUP CREATE s g $ MKSTREAM");
    NodeClient consumer = waiting("XREADGROUP GROUP g a BLOCK 0 STREAMS s >");
    ask("PEXPIRE s 100");
    ask("PEXPIRE s 300");
    node.pass(200);
    assertThat(consumer.take()).isEmpty();
    node.pass(100);
    assertThat(consumer.take()).startsWith("-NOGROUP");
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

  @Test
  void aReaderOfTheLastEntryGetsOnlyTheLast() {
    NodeClient reader = waiting("XREAD BLOCK 0 STREAMS s +");
    List.of("MULTI", "XADD s 1 f v", "XADD s 2 f v", "EXEC").forEach(this::ask);
    assertThat(reader.take()).contains("2-0").doesNotContain("1-0");
  }

  @Test
  void aClaimWaitsUntilAnEntryIsIdleEnough() {
    ask("XGROUP CREATE s g $ MKSTREAM");
    ask("XADD s 1 f v");
    ask("XREADGROUP GROUP g a STREAMS s >");
    NodeClient first = waiting("XREADGROUP GROUP g b BLOCK 0 CLAIM 100 STREAMS s >");
    NodeClient second = waiting("XREADGROUP GROUP g c BLOCK 500 CLAIM 150 STREAMS s >");
    node.pass(99);
    assertThat(first.take()).isEmpty();
    node.pass(1);
    assertThat(first.take()).contains("1-0").endsWith(":100\r\n:1\r\n");
    node.pass(149);
    assertThat(second.take()).as("the claim has reset the idle time").isEmpty();
    node.pass(1);
    assertThat(second.take()).contains("1-0").endsWith(":150\r\n:2\r\n");
  }

  @Test
  void aClaimNoticesWhatBecomesPendingOrIsReleasedDuringItsWait() {
    ask("XGROUP CREATE s g $ MKSTREAM");
    NodeClient taker = waiting("XREADGROUP GROUP g a BLOCK 0 STREAMS s >");
    NodeClient claimer = waiting("XREADGROUP GROUP g b BLOCK 0 CLAIM 1000 STREAMS s >");
    ask("XADD s 1 f v");
    assertThat(taker.take()).contains("1-0");
    ask("XCLAIM s g a 0 1 IDLE 900");
    node.pass(100);
    assertThat(claimer.take()).contains("1-0");

    claimer = waiting("XREADGROUP GROUP g b BLOCK 0 CLAIM 1000 STREAMS s >");
    ask("XNACK s g FAIL IDS 1 1");
    assertThat(claimer.take()).contains("1-0");
  }

  @Test
  void aClaimKeepsItsDeadlineWhenTheEntryIsAcknowledged() {
    ask("XGROUP CREATE s g $ MKSTREAM");
    ask("XADD s 1 f v");
    ask("XREADGROUP GROUP g a STREAMS s >");
    NodeClient claimer = waiting("XREADGROUP GROUP g b BLOCK 300 CLAIM 100 STREAMS s >");
    ask("XACK s g 1");
    node.pass(299);
    assertThat(claimer.take()).isEmpty();
    node.pass(1);
    assertThat(claimer.take()).isEqualTo("*-1\r\n");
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
