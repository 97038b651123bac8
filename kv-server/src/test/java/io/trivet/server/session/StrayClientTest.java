package io.trivet.server.session;

import static io.trivet.server.node.GroupMembers.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.node.ShardPort;
import io.trivet.server.view.GroupFacts.PrimaryChange;
import io.trivet.server.view.ServingState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Clients that were sent to the former primary do not stay there.
final class StrayClientTest {
  private final NodeFixture node = member("n1");
  private final NodeClient client = node.connect();

  @BeforeEach
  void handOver() {
    handOver(node);
  }

  private static void handOver(NodeFixture node) {
    node.group().becomeStandby("n2");
    long nowMs = node.clock().wallMs();
    node.group()
        .lastChange(new PrimaryChange(2, new NodeId("n1"), new NodeId("n2"), nowMs, true, false));
  }

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @CsvSource({"INCR,-READONLY", "GET,-MOVED"})
  void clientThatIsRefusedAgainAfterASecondIsClosed(String command, String refusal) {
    client.ask(command, "foo");
    node.pass(999);
    client.ask(command, "foo");
    node.pass(1);
    client.ask("PING");
    assertThat(client.session().closesAfterReply()).isFalse();
    assertThat(client.ask(command, "foo")).startsWith(refusal);
    assertThat(client.session().closesAfterReply()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void primaryWithoutALeaseClosesSuchAClientOnlyIfItIsCutOff(boolean isCutOff) {
    node.group().serving(new ServingState.Unsettled(isCutOff));
    client.ask("GET", "foo");
    node.pass(1_000);
    assertThat(client.ask("GET", "foo")).startsWith("-CLUSTERDOWN");
    assertThat(client.session().closesAfterReply()).isEqualTo(isCutOff);
  }

  @ParameterizedTest
  @CsvSource({"INCR", "GET"})
  void clientThatCameWhenAllKnewOfTheChangeStays(String command) {
    node.pass(3_000);
    NodeClient later = node.connect();
    later.ask(command, "foo");
    node.pass(1_000);
    later.ask(command, "foo");
    assertThat(later.session().closesAfterReply()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"1,true", "3,false"})
  void inAClusterOnlyThePortOfAnOnlyShardClosesIt(int shards, boolean closes) {
    try (ShardPort port = new ShardPort(1, shards)) {
      handOver(port.node());
      port.hear("n2", 2, 1);
      NodeClient stray = port.node().connect();
      stray.ask("INCR", "bar");
      port.node().pass(1_000);
      assertThat(stray.ask("INCR", "bar")).startsWith("-MOVED");
      assertThat(stray.session().closesAfterReply()).isEqualTo(closes);
    }
  }

  @Test
  void transactionIsAnsweredToItsEnd() {
    client.ask("MULTI");
    client.ask("INCR", "foo");
    node.pass(1_000);
    client.ask("INCR", "foo");
    assertThat(client.session().closesAfterReply()).isFalse();
    assertThat(client.ask("EXEC")).startsWith("-EXECABORT");
    assertThat(client.session().closesAfterReply()).isTrue();
  }

  @Test
  void clientThatAskedForAStandbyStays() {
    client.ask("READONLY");
    client.ask("INCR", "foo");
    node.pass(1_000);
    client.ask("INCR", "foo");
    assertThat(client.session().closesAfterReply()).isFalse();
  }

  @Test
  void subscriberThatCameWithTheChangeIsClosedWhenAllKnowOfIt() {
    NodeClient ofSentinel = node.connect();
    ofSentinel.ask("SUBSCRIBE", "+switch-master");
    client.ask("SUBSCRIBE", "news");
    node.sweep();
    assertThat(client.isClosed()).isFalse();
    node.pass(3_000);
    NodeClient later = node.connect();
    later.ask("SUBSCRIBE", "news");
    node.sweep();
    assertThat(client.isClosed()).isTrue();
    assertThat(ofSentinel.isClosed()).isFalse();
    assertThat(later.isClosed()).isFalse();
  }
}
