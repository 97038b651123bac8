package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.SlotRange;
import io.trivet.server.crossshard.host.IdleShards;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A transaction whose cold reads may be what leaves no room for its write. One that starts with
/// KEYS runs on a worker.
final class DraftRestartTest {
  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();

  @BeforeEach
  void allowDrafts() {
    node.allowFormat4();
    IdleShards.add(
        node.access().runningShards(), client.session().member().shard(), new SlotRange(0, 16383));
    node.disk().put(0, "a", "1");
    node.disk().put(0, "b", "2");
  }

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET", "KEYS"})
  void isRefusedIfNoRoomComesWithoutItsReads(String first) {
    assertThat(exec(first, () -> {})).startsWith("-EXECABORT").contains("OOM");
    assertThat(isDraft()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET", "KEYS"})
  void restartsIfRoomComesWithoutItsReads(String first) {
    assertThat(exec(first, () -> node.memoryRoom(Long.MAX_VALUE))).isEmpty();
    assertThat(isDraft()).isTrue();
  }

  @Test
  void restartsAlsoAfterAnotherWait() {
    NodeClient operator = node.connect();
    exec(
        "GET",
        () -> {
          node.memoryRoom(Long.MAX_VALUE);
          operator.send("CLIENT", "PAUSE", "60000", "WRITE");
        });
    assertThat(isDraft()).isFalse();

    operator.ask("CLIENT", "UNPAUSE");
    node.settle();
    assertThat(isDraft()).isTrue();
  }

  /// @param atSecondWait runs when the transaction waits for memory without its reads
  private String exec(String first, Runnable atSecondWait) {
    client.ask("MULTI");
    client.ask(first, "none");
    client.ask("GET", "a");
    client.ask("GET", "b");
    client.ask("SETRANGE", "new", "199999", "x");
    AtomicInteger waits = new AtomicInteger();
    node.memoryRoomOnDemand(
        0,
        _ -> {
          if (waits.incrementAndGet() == 2) {
            atSecondWait.run();
          }
        });
    node.memoryRoom(10_000);
    String reply = client.ask("EXEC");
    assertThat(waits).hasValue(2);
    return reply;
  }

  /// The coordinator runs nothing, so a draft stays pending.
  private boolean isDraft() {
    return node.dispatcher().crossShard().withdraw(client);
  }
}
