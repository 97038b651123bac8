package io.trivet.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.storage.time.SettableClock;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ClientMemoryTest {
  private final ClientMemory memory = new ClientMemory(1_000_000);

  @Test
  void theClientThatTakesMostIsClosedWhicheverMemberServesIt() throws Exception {
    try (NodeFixture first = member();
        NodeFixture second = member()) {
      NodeClient larger = leavesUnread(first, 700_000);
      assertThat(larger.isClosed()).isFalse();

      NodeClient smaller = leavesUnread(second, 500_000);
      first.pass(1);

      assertThat(larger.isClosed()).isTrue();
      assertThat(smaller.isClosed()).isFalse();
    }
  }

  @Test
  void whatAnIdleClientHasReadCountsNoMore() throws Exception {
    try (NodeFixture node = member()) {
      NodeClient idle = leavesUnread(node, 700_000);
      idle.drain();
      node.sweep();

      NodeClient next = leavesUnread(node, 800_000);

      assertThat(idle.isClosed()).isFalse();
      assertThat(next.isClosed()).isFalse();
    }
  }

  @Test
  void manyClientsCountThoughEachTakesLittle() throws Exception {
    try (NodeFixture node = member()) {
      List<NodeClient> all = Stream.generate(() -> leavesUnread(node, 20_000)).limit(70).toList();

      assertThat(all).filteredOn(each -> !each.isClosed()).hasSizeBetween(45, 60);
    }
  }

  @Test
  void aSubscriberStaysWhileAFarLargerClientIsBeingClosed() throws Exception {
    try (NodeFixture busy = member();
        NodeFixture node = member()) {
      NodeClient subscriber = node.connect();
      subscriber.ask("SUBSCRIBE", "c");
      NodeClient larger = leavesUnread(busy, 900_000);
      leavesUnread(node, 600_000);

      node.connect().ask("PUBLISH", "c", "x".repeat(70_000));
      busy.pass(1);

      assertThat(larger.isClosed()).isTrue();
      assertThat(subscriber.take()).endsWith("x\r\n");
    }
  }

  private NodeFixture member() {
    return new NodeFixture(AllCommands.declared(), null, new SettableClock(), memory);
  }

  private static NodeClient leavesUnread(NodeFixture member, int bytes) {
    NodeClient client = member.connect();
    client.stopReading();
    client.send("ECHO", "x".repeat(bytes));
    return client;
  }
}
