package io.trivet.server.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.storage.value.Bytes;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Messages and what must be committed before anybody sees them (I21).
final class PublishingTest {
  private static final String MESSAGE = "*3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$2\r\nhi\r\n";

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient publisher = node.connect();
  private final NodeClient subscriber = node.connect();

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aMessageWaitsForWhatItsPublisherWroteBefore() {
    subscriber.ask("SUBSCRIBE", "c");
    node.holdLog();
    publisher.send("SET", "k", "v");
    publisher.send("PUBLISH", "c", "hi");
    assertThat(subscriber.take()).isEmpty();
    node.releaseLog();
    assertThat(subscriber.take()).isEqualTo(MESSAGE);
    assertThat(publisher.take()).isEqualTo("+OK\r\n:1\r\n");
  }

  @Test
  void aMessageFromExecWaitsForAllOfIt() {
    subscriber.ask("SUBSCRIBE", "c");
    publisher.ask("MULTI");
    publisher.ask("PUBLISH", "c", "hi");
    publisher.ask("SET", "k", "v");
    node.holdLog();
    publisher.send("EXEC");
    assertThat(subscriber.take()).isEmpty();
    node.releaseLog();
    assertThat(subscriber.take()).isEqualTo(MESSAGE);
  }

  @Test
  void messagesOfOnePublisherKeepTheirOrder() {
    subscriber.ask("SUBSCRIBE", "c");
    StringBuilder expected = new StringBuilder();
    for (int i = 10; i < 60; i++) {
      publisher.send("PUBLISH", "c", Integer.toString(i));
      expected.append(MESSAGE.replace("hi", Integer.toString(i)));
    }
    assertThat(subscriber.take()).isEqualTo(expected.toString());
  }

  /// The clients of the node may take 64 MiB.
  @Test
  void aMessageIsNotCopiedForMoreSubscribersThanThereIsMemoryFor() {
    List<NodeClient> all = Stream.generate(node::connect).limit(100).toList();
    for (NodeClient each : all) {
      each.ask("SUBSCRIBE", "c");
      each.stopReading();
    }
    publisher.ask("PUBLISH", "c", "x".repeat(1 << 20));
    assertThat(all.stream().mapToLong(NodeClient::unsentBytes).sum()).isLessThan(82L << 20);
  }

  @Test
  void aMessageIsNotCopiedForEachMatchingPattern() {
    subscribeToMatchingPatterns(100);
    Bytes payload = Bytes.of(new byte[1 << 20]);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    Publication publication = node.access().channels().publish(Bytes.utf8("c"), payload);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(10L << 20);
    assertThat(publication.count()).isEqualTo(100);
    assertThat(publication.heapBytes()).isBetween(1L << 20, 3L << 20);
  }

  @Test
  void aTransactionWhoseMessagesOutgrowTheHeapIsRolledBack() {
    subscribeToMatchingPatterns(100);
    node.memoryRoomOnDemand(200_000, _ -> {});
    node.memoryRoom(200_000);
    publisher.ask("MULTI");
    publisher.ask("SET", "k", "v");
    IntStream.range(0, 50).forEach(_ -> publisher.ask("PUBLISH", "c", "hi"));
    assertThat(publisher.ask("EXEC")).startsWith("-EXECABORT").contains("OOM");
    assertThat(publisher.ask("EXISTS", "k")).isEqualTo(":0\r\n");
    assertThat(subscriber.take()).isEmpty();
  }

  @Test
  void aScriptWhoseMessagesOutgrowTheHeapIsRolledBack() {
    subscribeToMatchingPatterns(100);
    node.memoryRoomOnDemand(200_000, _ -> {});
    node.memoryRoom(200_000);
    String script = "for i = 1, ARGV[1] do redis.pcall('publish', 'c', 'hi') end return 1";
    assertThat(publisher.ask("EVAL", script, "0", "50")).startsWith("-OOM");
    assertThat(subscriber.take()).isEmpty();
    assertThat(publisher.ask("EVAL", script, "0", "5")).isEqualTo(":1\r\n");
    assertThat(subscriber.take().lines().filter("hi"::equals)).hasSize(500);
  }

  private void subscribeToMatchingPatterns(int count) {
    IntStream.range(0, count).forEach(i -> subscriber.ask("PSUBSCRIBE", "[c" + i + "]"));
  }

  @Test
  void nothingComesAfterTheSubscriptionHasEnded() {
    subscriber.ask("SUBSCRIBE", "c");
    subscriber.ask("UNSUBSCRIBE", "c");
    assertThat(publisher.ask("PUBLISH", "c", "hi")).isEqualTo(":0\r\n");
    assertThat(subscriber.take()).isEmpty();
  }

  @Test
  void aChannelThatNobodyListensToIsForgotten() {
    Channels channels = node.access().channels();
    subscriber.ask("SUBSCRIBE", "c");
    subscriber.ask("PSUBSCRIBE", "p*");
    subscriber.ask("SSUBSCRIBE", "s");
    for (ChannelKind kind : ChannelKind.values()) {
      assertThat(channels.count(kind)).isEqualTo(1);
    }
    subscriber.disconnect();
    for (ChannelKind kind : ChannelKind.values()) {
      assertThat(channels.count(kind)).isZero();
      assertThat(channels.names(kind)).isEmpty();
    }
  }
}
