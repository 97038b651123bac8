package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.session.Entrance;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Who hears the keyspace events of a shard, and when.
@Timeout(60)
final class ClusterEventsTest {
  private static final String CHANNEL = "__keyevent@0__:set";

  private LiveMembers members;
  private NodeFixture primary;
  private NodeClient writer;

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    primary = members.member(1, 1).node();
    writer = primary.connect();
    writer.ask("CONFIG", "SET", "notify-keyspace-events", "E$");
  }

  @AfterEach
  void close() {
    members.close();
  }

  @Test
  void bothPortsOfTheNodeHearAnEventWhenItIsCommitted() {
    NodeClient onShardPort = listener(primary, Entrance.MEMBER);
    NodeClient onOwnPort = listener(primary, Entrance.NODE);
    primary.holdLog();
    writer.send("SET", members.key(1, 1), "v");
    assertThat(onShardPort.take() + onOwnPort.take()).isEmpty();
    primary.releaseLog();
    assertThat(onShardPort.take()).containsOnlyOnce(members.key(1, 1));
    assertThat(onOwnPort.take()).containsOnlyOnce(members.key(1, 1));
  }

  @Test
  void onAnotherNodeOnlyItsOwnPortHearsIt() {
    NodeFixture other = members.member(2, 1).node();
    NodeClient onShardPort = listener(other, Entrance.MEMBER);
    NodeClient onOwnPort = listener(other, Entrance.NODE);
    writer.ask("SET", members.key(1, 1), "v");
    writer.ask("SET", members.key(1, 2), "v");
    StringBuilder heard = new StringBuilder();
    while (heard.indexOf(members.key(1, 2)) < 0 && !Thread.currentThread().isInterrupted()) {
      heard.append(onOwnPort.take());
    }
    assertThat(heard).containsOnlyOnce(members.key(1, 1));
    assertThat(onShardPort.take()).isEmpty();
  }

  @Test
  void whatATenureHasNotCommittedIsNeverHeard() {
    NodeClient onOwnPort = listener(primary, Entrance.NODE);
    primary.holdLog();
    writer.send("SET", members.key(1, 1), "v");
    primary.endTenure();
    primary.releaseLog();
    assertThat(onOwnPort.take()).isEmpty();
  }

  @Test
  void onlyNodesPassEventsOn() {
    assertThat(writer.ask("PUBSUB", "EVENT", CHANNEL, "k")).startsWith("-ERR this command is only");
  }

  private static NodeClient listener(NodeFixture node, Entrance entrance) {
    NodeClient client = node.connect(entrance);
    client.ask("SUBSCRIBE", CHANNEL);
    return client;
  }
}
