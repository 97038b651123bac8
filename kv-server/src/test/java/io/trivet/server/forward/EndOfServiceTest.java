package io.trivet.server.forward;

import static io.trivet.server.forward.LiveMembers.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.NodeFixture;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What becomes of a pipeline to several shards when the member that its client is connected to
/// serves its own one no more: an answer of it stands behind that of another shard.
@Timeout(60)
final class EndOfServiceTest {
  private LiveMembers members;
  private RedisTalk client;
  private String here;
  private String list;
  private String there;

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    members.raisePeerVersion();
    client = members.talk();
    here = members.key(1, 1);
    list = members.key(1, 2);
    there = members.key(2, 1);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    members.close();
  }

  @Test
  void whatWasCommittedIsAnswered() throws IOException {
    members.silence(2, 2);
    send(
        "GET " + there,
        "INCR " + here,
        "MULTI",
        "INCR " + here,
        "EXEC",
        "GET " + here,
        "INCR " + here);
    awaitValue("3");
    members.move(1, 2);
    members.move(2, 3);
    for (String answer : List.of("(nil)", "1", "OK", "QUEUED", "[2]", "2", "3")) {
      assertThat(client.next()).isEqualTo(answer);
    }
    assertThat(client.ask("GET", here))
        .as("of the member that has no data in this test")
        .isEqualTo("(nil)");
  }

  @Test
  void whatWasNotIsAnsweredInDoubt() throws IOException {
    members.silence(2, 2);
    send("GET " + there, "INCR " + here);
    awaitValue("1");
    NodeFixture node = members.member(1, 1).node();
    node.holdLog();
    long before = node.access().saves().appendedSequence();
    send("INCR " + here, "GET " + there, "PING");
    await(() -> node.access().saves().appendedSequence() > before);
    members.move(1, 2);
    node.releaseLog();
    members.move(2, 3);
    assertThat(List.of(client.next(), client.next())).containsExactly("(nil)", "1");
    assertThat(client.next()).contains("INDOUBT");
    assertThat(List.of(client.next(), client.next())).containsExactly("(nil)", "PONG");
  }

  @Test
  void aWaitHereGoesOnWhereTheShardIsServedNext() throws IOException {
    members.silence(2, 2);
    send("GET " + there, "INCR " + here, "BLPOP " + list + " 0", "PING");
    await(() -> members.waitingFor(1) == 1);
    members.move(1, 2);
    members.move(2, 3);
    assertThat(client.next()).isEqualTo("(nil)");
    assertThat(client.next()).isEqualTo("1");
    try (RedisTalk other = members.talk()) {
      assertThat(other.ask("RPUSH", list, "a")).isEqualTo("1");
    }
    assertThat(client.next()).isEqualTo("[" + list + ", a]");
    assertThat(client.next()).isEqualTo("PONG");
  }

  @Test
  void theEndOfAStreamStaysWhatItWasWhenTheWaitBegan() throws IOException {
    for (int shard = 1; shard <= 2; shard++) {
      String key = shard == 1 ? here : there;
      int first = shard;
      assertThat(client.ask("XADD", key, "1", "f", "v")).isEqualTo("1-0");
      send("XREAD BLOCK 0 STREAMS " + key + " $");
      await(() -> members.waitingFor(first) == 1);
      members.member(shard + 1, shard).node().connect().ask("XADD", key, "2", "f", "w");
      members.move(shard, shard + 1);
      assertThat(client.next()).isEqualTo("[[" + key + ", [[2-0, [f, w]]]]]");
    }
  }

  @Test
  void aWaitForCopiesGoesOnWhereTheShardIsServedNext() throws IOException {
    assertThat(client.ask("INCR", here)).isEqualTo("1");
    send("WAIT 1 0", "PING");
    await(() -> members.member(1, 1).node().access().clients().blockedCount() == 1);
    members.move(1, 2);
    members.member(2, 1).node().group().acknowledge("n3", Long.MAX_VALUE, true);
    assertThat(client.next()).isEqualTo("1");
    assertThat(client.next()).isEqualTo("PONG");
  }

  @Test
  void aStopLetsAnswersLeaveFirst() throws Exception {
    members.silence(2, 2);
    LiveMembers.Member member = members.member(1, 1);
    send("GET " + there, "INCR " + here);
    awaitValue("1");
    member.node().holdLog();
    long before = member.node().access().saves().appendedSequence();
    send("INCR " + here);
    await(() -> member.node().access().saves().appendedSequence() > before);
    Thread stop = Thread.ofPlatform().start(members.port().listener()::close);
    await(() ->
        members.port().node().access().clients().all().stream()
            .allMatch(each -> each.flags().contains("c")));
    member.node().releaseLog();
    members.move(2, 3);
    assertThat(client.rest(5_000)).isEqualTo("$-1\r\n:1\r\n:2\r\n<closed>");
    stop.join();
  }

  @Test
  void aStopEndsAWaitHere() throws Exception {
    send("INCR " + here, "BLPOP list{" + here + "} 0");
    await(() -> members.waitingFor(1) == 1);
    members.port().listener().close();
    assertThat(client.rest(5_000)).isEqualTo(":1\r\n<closed>");
  }

  @Test
  void aStopLetsAnElementArriveThatWasTakenElsewhere() throws Exception {
    LiveMembers.Member member = members.port();
    NodeFixture other = members.member(2, 2).node();
    assertThat(client.ask("RPUSH", there, "a")).isEqualTo("1");
    other.holdLog();
    long before = other.access().saves().appendedSequence();
    send("BLPOP " + there + " 0");
    await(() -> other.access().saves().appendedSequence() > before);
    CompletableFuture<?> stop = member.listener().drain();
    member.listener().passLoops().join();
    other.releaseLog();
    assertThat(client.rest(5_000)).endsWith("\r\na\r\n<closed>");
    stop.join();
  }

  @Test
  void aClientThatSendsNoMoreGetsWhatIsThereAndWaitsForNothing() throws IOException {
    String pop = "BLPOP " + there + " 0";
    send("RPUSH " + there + " a b", pop, pop, pop, "PING");
    client.endOutput();
    assertThat(client.rest(4_000)).contains("\r\na\r\n").endsWith("\r\nb\r\n<closed>");
    assertThat(members.member(2, 2).node().access().clients().blockedCount()).isZero();
  }

  @Test
  void theWaitOfAClientThatHasLeftGoesToNoNextPrimary() throws IOException {
    members.member(3, 2).node().connect().ask("RPUSH", there, "a");
    members.silence(2, 2);
    send("BLPOP " + there + " 0");
    client.endOutput();
    assertThat(client.rest(4_000)).isEqualTo("<closed>");
    members.move(2, 3);
    try (RedisTalk other = members.talk()) {
      assertThat(other.ask("LLEN", there)).isEqualTo("1");
    }
  }

  private void send(String... lines) throws IOException {
    client.send((String.join("\r\n", lines) + "\r\n").getBytes(StandardCharsets.US_ASCII));
  }

  private void awaitValue(String value) throws IOException {
    try (RedisTalk other = members.talk()) {
      while (!other.ask("GET", here).equals(value)) {
        assertThat(Thread.interrupted()).as("too late").isFalse();
      }
    }
  }
}
