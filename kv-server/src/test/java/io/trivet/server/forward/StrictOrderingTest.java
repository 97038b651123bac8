package io.trivet.server.forward;

import static io.trivet.server.forward.LiveMembers.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import io.trivet.server.view.PauseControl;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// `forward-ordering strict` on node 1, which is primary of shard 1 only.
@Timeout(30)
final class StrictOrderingTest {
  private LiveMembers members;
  private RedisTalk producer;
  private RedisTalk worker;

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    members.raisePeerVersion();
    List<RedisTalk> clients = members.talkTogether(2);
    producer = clients.get(0);
    worker = clients.get(1);
    order("strict");
  }

  @AfterEach
  void close() throws IOException {
    producer.close();
    worker.close();
    members.close();
  }

  @Test
  void nothingOvertakesAWriteThatWaitsInAnotherShard() throws IOException {
    List<String> pipelines =
        List.of(
            "SET LOCAL 1",
            "SET REMOTE 1",
            "MSET LOCAL 1 REMOTE 1",
            "MULTI; SET LOCAL 1; EXEC",
            "MULTI; SET REMOTE 1; EXEC",
            "EVAL \"return redis.call('set', KEYS[1], 1)\" 1 REMOTE");
    for (String pipeline : pipelines) {
      order("shard");
      assertThat(keysWrittenAheadOfAPausedWrite(pipeline)).as(pipeline).isNotEqualTo("0");
      order("strict");
      assertThat(keysWrittenAheadOfAPausedWrite(pipeline)).as(pipeline).isEqualTo("0");
    }
  }

  /// The worker shares the producer's connections, so it reads after whatever that has sent.
  private String keysWrittenAheadOfAPausedWrite(String pipeline) throws IOException {
    String local = members.key(1, 1);
    String remote = members.key(3, 1);
    String[] lines = pipeline.replace("LOCAL", local).replace("REMOTE", remote).split("; ", -1);
    sendAfterPausedWrite(String.join("\r\n", lines));
    String early = worker.ask("EXISTS", local, remote);

    pauses().unpause();
    for (int i = 0; i <= lines.length; i++) {
      assertThat(producer.next()).containsAnyOf("OK", "QUEUED");
    }
    assertThat(worker.ask("DEL", local, remote)).isNotEqualTo("0");
    return early;
  }

  @Test
  void readSeesWhatWasWrittenWhileAnEarlierCommandWaited() throws IOException {
    sendAfterPausedWrite("GET " + members.key(3, 1));
    worker.ask("SET", members.key(3, 1), "later");

    pauses().unpause();

    assertThat(List.of(producer.next(), producer.next())).containsExactly("OK", "later");
  }

  @Test
  void subscriptionWaitsButACommandAboutTheConnectionDoesNot() throws IOException {
    sendAfterPausedWrite("CLIENT SETNAME early\r\nSUBSCRIBE news");

    assertThat(worker.ask("CLIENT", "LIST")).containsPattern("name=early .* sub=0 ");

    pauses().unpause();
    assertThat(List.of(producer.next(), producer.next(), producer.next()))
        .containsExactly("OK", "OK", "[subscribe, news, 1]");
  }

  /// This primary answers only when it has all of them.
  @Test
  void requestsForOneShardLeaveTogether() throws IOException {
    String key = members.key(2, 1);
    members.replaceOnce(2, 2, ":1\r\n:2\r\n", "DECR");

    assertThat(producer.askAll(List.of("INCR " + key, "PING", "DECR " + key)))
        .containsExactly("1", "PONG", "2");
  }

  @Test
  void forwardedRequestDoesNotWaitForALocalCommit() throws IOException {
    members.member(1, 1).node().mayAnswer(false);
    send("SET " + members.key(1, 1) + " 1\r\nSET " + members.key(2, 1) + " 1");
    while (worker.ask("EXISTS", members.key(2, 1)).equals("0")) {
      assertThat(Thread.interrupted()).as("timed out").isFalse();
    }

    members.member(1, 1).node().mayAnswer(true);
    assertThat(List.of(producer.next(), producer.next())).containsOnly("OK");
  }

  private void order(String value) {
    assertThat(members.port().node().connect().ask("CONFIG", "SET", "forward-ordering", value))
        .isEqualTo("+OK\r\n");
  }

  private PauseControl pauses() {
    return members.member(2, 2).node().access().pauses();
  }

  private void sendAfterPausedWrite(String lines) throws IOException {
    pauses().pause(PauseControl.Scope.WRITE, 600_000);
    send("SET " + members.key(2, 1) + " data\r\n" + lines);
    await(() -> members.waitingFor(2) == 1);
  }

  private void send(String lines) throws IOException {
    producer.send((lines + "\r\n").getBytes(StandardCharsets.US_ASCII));
  }
}
