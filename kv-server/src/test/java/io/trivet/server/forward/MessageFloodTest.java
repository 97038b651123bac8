package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.pubsub.ChannelKind;
import io.trivet.server.pubsub.Message;
import io.trivet.server.pubsub.Subscriber;
import io.trivet.server.redis.RedisTalk;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Messages that are published faster than they are delivered do not pile up (I36).
@Timeout(60)
final class MessageFloodTest {
  private static final String LARGE = "x".repeat(5 << 20);

  private final BusyLoop subscriber = new BusyLoop();
  private LiveMembers members;
  private NodeFixture node;

  /// A subscriber whose loop runs a task when the test does.
  private static final class BusyLoop implements Subscriber {
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    @Override
    public Executor loop() {
      return tasks::add;
    }

    @Override
    public void receive(Message message, long sequence) {}

    @Override
    public void post(Message message, long sequence) {}

    @Override
    public int heardShard() {
      return ALL_SHARDS;
    }

    @Override
    public void lose() {}
  }

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    node = members.member(2, 1).node();
    node.access().channels().add(ChannelKind.CHANNEL, Bytes.utf8("news"), subscriber);
  }

  @AfterEach
  void close() {
    members.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUBLISH news a", "MULTI,PUBLISH news a,EXEC"})
  void aPublisherWaitsForTheLoopOfASubscriber(String requests) {
    NodeClient publisher = node.connect();
    publisher.ask("PUBLISH", "news", LARGE);
    for (String request : requests.split(",", -1)) {
      publisher.send(request.split(" ", -1));
    }
    assertThat(publisher.take()).doesNotContain(":1");
    subscriber.tasks.remove().run();
    node.pass(1);
    assertThat(publisher.take()).endsWith(":1\r\n");
  }

  /// The transaction's key is on another node, which therefore never sees the message.
  @Test
  void aTransactionWaitsBeforeItIsForwarded() throws IOException {
    members.allowCrossShard();
    CompletableFuture<Boolean> forwarded = new CompletableFuture<>();
    NodeFixture port = members.port().node();
    port.access().channels().add(ChannelKind.CHANNEL, Bytes.utf8("local"), subscriber);
    try (RedisTalk publisher = members.talk()) {
      publisher.ask("PUBLISH", "local", LARGE);
      members.replace(2, 2, (_, _) -> forwarded.complete(true));
      publisher.sendLines("MULTI", "INCR " + members.key(2, 1), "PUBLISH local a", "EXEC");
      assertThat(publisher.next(3)).containsExactly("OK", "QUEUED", "QUEUED");
      assertThat(forwarded).failsWithin(200, TimeUnit.MILLISECONDS);

      subscriber.tasks.remove().run();
      assertThat(forwarded).succeedsWithin(30, TimeUnit.SECONDS);
    }
  }

  @Test
  void aPublisherWaitsForTheCommitOfItsMessages() {
    NodeClient publisher = node.connect();
    node.holdLog();
    publisher.send("SET", members.key(1, 1), "1");
    publisher.send("PUBLISH", "news", LARGE.substring(0, 1 << 20));
    publisher.send("PUBLISH", "news", "a");
    assertThat(publisher.isParked()).isTrue();
    node.releaseLog();
    node.pass(1);
    assertThat(publisher.take()).isEqualTo("+OK\r\n:1\r\n:1\r\n");
  }

  @Test
  void aPublisherWaitsASecondForANodeThatTakesNothing() throws IOException {
    node.connect().ask("CLIENT", "PAUSE", "60000");
    try (RedisTalk publisher = members.talk()) {
      long beganNs = System.nanoTime();
      for (int i = 0; i < 3; i++) {
        assertThat(publisher.ask("PUBLISH", "news", LARGE)).isEqualTo("0");
      }
      assertThat(System.nanoTime() - beganNs).isGreaterThan(TimeUnit.SECONDS.toNanos(1));
    }
  }

  @Test
  void aMonitorIsClosedWhoseLoopIsFarBehind() throws IOException {
    NodeClient monitor = members.member(1, 1).node().connect();
    monitor.ask("MONITOR");
    try (RedisTalk client = members.talk()) {
      for (int i = 0; i < 45; i++) {
        client.ask("PUBSUB", "NUMSUB", "x".repeat(1_000_000));
      }
    }
    assertThat(monitor.session().server().traffic().evictedClients()).isEqualTo(1);
  }
}
