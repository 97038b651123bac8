package io.trivet.server.forward;

import static io.trivet.server.forward.Conditions.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.lua.Interpreter;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.session.ClientRegistry;
import io.trivet.server.view.PauseControl;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Connections of the node port outlive the node's members, and use every local primary directly.
@Timeout(20)
final class NodePortTest {
  private static final String SCRIPT = "return redis.call('incr', KEYS[1])";

  private LiveMembers members;
  private RedisTalk client;
  private String here;
  private String beside;

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    members.raisePeerVersion();
    client = members.talk();
    here = members.key(1, 1);
    beside = members.key(3, 1);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    members.close();
  }

  @Test
  void sessionKeepsItsStateWhileItsMemberRestarts() throws IOException {
    client.ask("ACL", "SETUSER", "app", "on", "nopass", "+@all", "~*", "&*");
    client.askAll(List.of("AUTH app x", "SELECT 2", "CLIENT SETNAME worker"));
    String id = client.ask("CLIENT", "ID");
    client.ask("EVAL", SCRIPT, "1", here);
    String call = "EVALSHA " + Interpreter.sha1Hex(Bytes.utf8(SCRIPT)) + " 1 " + here;
    client.askAll(List.of("MULTI", call));
    try (RedisTalk subscriber = members.talk();
        RedisTalk other = members.talk()) {
      subscriber.ask("SUBSCRIBE", "news");

      members.move(1, 2);
      members.stop(1, 1);
      assertThat(other.askAll(List.of("INCR " + here, "PUBLISH news away"))).containsOnly("1");
      members.start(1, 1);
      members.move(1, 1);

      assertThat(client.askAll(List.of("INCR " + here, "EXEC")))
          .containsExactly("QUEUED", "[1, 2]");
      assertThat(client.ask("CLIENT", "INFO"))
          .contains("id=" + id + " ", "name=worker", "db=2", "user=app");
      assertThat(subscriber.next()).isEqualTo("[message, news, away]");
      assertThat(members.member(1, 1).node().access().clients().nodeCount()).isZero();
    }
  }

  /// A primary reports an import by the name of its connections, which holds up splits.
  @Test
  void everyMemberKnowsTheNamesOfTheNodePortsClients() throws IOException {
    ClientRegistry third = (ClientRegistry) serveShard3Here().access().clients();
    assertThat(third.hasNamed(Bytes.utf8("kv-import"))).isFalse();
    client.ask("CLIENT", "SETNAME", "kv-import");
    assertThat(third.hasNamed(Bytes.utf8("kv-import"))).isTrue();
  }

  @Test
  void everyLocalPrimaryExecutesWithoutForwarding() throws IOException {
    serveShard3Here();
    List<String> requests = new ArrayList<>();
    List<String> expected = new ArrayList<>();
    for (int i = 1; i <= 400; i++) {
      for (String key : List.of(here, beside, members.key(2, 1))) {
        requests.addAll(List.of("INCR " + key, "GET " + key));
        expected.addAll(List.of("" + i, "" + i));
      }
    }

    assertThat(client.askAll(requests)).isEqualTo(expected);
    assertThat(client.askAll(List.of("WATCH " + beside, "MULTI", "INCR " + beside, "EXEC")))
        .endsWith("[401]");
    for (int shard : List.of(1, 3)) {
      assertThat(members.member(1, shard).node().access().clients().nodeCount()).isZero();
    }
  }

  @Test
  void messageAndLaterRepliesWaitForTheCommitOfAnotherLocalMember() throws IOException {
    NodeFixture third = serveShard3Here();
    try (RedisTalk subscriber = members.talk()) {
      subscriber.ask("SUBSCRIBE", "news");
      sendUncommitted(third, "INCR " + beside, "INCR " + here, "PUBLISH news written");

      assertThat(subscriber.rest(50) + client.rest(1)).isEmpty();
      third.releaseLog();
      assertThat(client.rest(100)).isEqualTo(":1\r\n:1\r\n:1\r\n");
      assertThat(subscriber.rest(50)).endsWith("written\r\n");
    }
  }

  /// The reply of shard 1 is committed, though it cannot leave before that of shard 3.
  @Test
  void failoverOfOneMemberClosesNobodyWhoWaitsForAnother() throws IOException {
    NodeFixture third = serveShard3Here();
    sendUncommitted(third, "INCR " + beside, "INCR " + here);

    members.move(1, 2);
    third.releaseLog();

    assertThat(List.of(client.next(), client.next())).containsOnly("1");
    assertThat(client.ask("PING")).isEqualTo("PONG");
  }

  @Test
  void stoppingMemberFirstAnswersWhatItCanCommit() throws Exception {
    NodeFixture first = members.member(1, 1).node();
    sendUncommitted(first, "INCR " + here);

    Thread stop = Thread.ofPlatform().start(() -> members.stop(1, 1));
    await(() -> stop.getState() == Thread.State.WAITING);
    first.releaseLog();
    stop.join();

    assertThat(client.next()).isEqualTo("1");
    assertThat(client.ask("PING")).isEqualTo("PONG");
  }

  /// As a standby, the member would see other frames committed under the same sequences.
  @Test
  void memberThatStepsDownWhileItStopsAnswersInDoubt() throws Exception {
    NodeFixture first = members.member(1, 1).node();
    sendUncommitted(first, "INCR " + here);
    Thread stop = Thread.ofPlatform().start(() -> members.stop(1, 1));
    await(() -> stop.getState() == Thread.State.WAITING);

    members.member(1, 1).listener().closeClients().toCompletableFuture().join();
    first.releaseLog();
    stop.join();

    assertThat(client.next()).contains("INDOUBT");
  }

  @Test
  void replyThatAStoppedMemberHasNotCommittedNeverLeaves() throws Exception {
    NodeFixture first = members.member(1, 1).node();
    sendUncommitted(first, "INCR " + here);

    Thread stop = Thread.ofPlatform().start(() -> members.stop(1, 1));
    while (stop.isAlive()) {
      members.port().node().clock().advanceMs(100);
      Thread.yield();
    }
    first.releaseLog();
    assertThat(client.next()).contains("INDOUBT");
    assertThat(client.ask("PING")).isEqualTo("PONG");
  }

  @Test
  void unplannedFailoverAnswersInDoubtForDataAndKeepsAllOtherReplies() throws IOException {
    NodeFixture third = serveShard3Here();
    String incr = "INCR " + beside;
    NodeFixture first = members.member(1, 1).node();
    long before = first.access().saves().appendedSequence();
    sendUncommitted(third, incr, incr, "ECHO between", "MULTI", incr, "EXEC", "INCR " + here);
    await(() -> first.access().saves().appendedSequence() > before);

    members.move(3, 3);

    List<String> replies = new ArrayList<>();
    while (replies.size() < 7) {
      replies.add(client.next().replaceAll(".*INDOUBT.*", "?"));
    }
    assertThat(replies).containsExactly("?", "?", "between", "OK", "QUEUED", "?", "1");
    assertThat(client.ask("INCR", beside)).as("at the next primary").isEqualTo("1");
    third.releaseLog();
  }

  @ParameterizedTest
  @ValueSource(strings = {"CLIENT REPLY SKIP,INCR %s", "MULTI,SELECT 0,INCR %s,EXEC"})
  void unplannedFailoverClosesAClientThatAnErrorWouldMislead(String lines) throws IOException {
    NodeFixture first = members.member(1, 1).node();
    sendUncommitted(first, lines.formatted(here).split(",", -1));

    members.move(1, 2);

    assertThat(client.rest(5_000)).endsWith("<closed>").doesNotContain("INDOUBT", "*");
    first.releaseLog();
  }

  /// The end of the pause comes when the client waits for something else, and must not resume it.
  @Test
  void requestThatWaitsAtAStoppingMemberGoesToTheNextPrimary() throws IOException {
    PauseControl pauses = members.member(1, 1).node().access().pauses();
    pauses.pause(PauseControl.Scope.WRITE, 60_000);
    send("BLPOP " + here + " 0", "PING");
    await(() -> members.waitingFor(1) == 1);

    members.stop(1, 1);
    members.move(1, 2);
    await(() -> members.member(2, 1).node().access().clients().blockedCount() == 1);
    pauses.unpause();

    try (RedisTalk other = members.talk()) {
      assertThat(other.ask("RPUSH", here, "a")).isEqualTo("1");
    }
    assertThat(List.of(client.next(), client.next())).containsExactly("[" + here + ", a]", "PONG");
  }

  @Test
  void monitorSeesAllLocalMembers() throws IOException {
    try (RedisTalk monitor = members.talk()) {
      monitor.ask("MONITOR");
      serveShard3Here();

      client.askAll(List.of("GET " + beside, "GET " + here));

      assertThat(List.of(monitor.next(), monitor.next()))
          .satisfiesExactly(
              line -> assertThat(line).contains(beside), line -> assertThat(line).contains(here));
    }
  }

  private NodeFixture serveShard3Here() {
    members.start(1, 3);
    members.move(3, 1);
    return members.member(1, 3).node();
  }

  /// Returns when the first request has been executed on that member.
  private void sendUncommitted(NodeFixture member, String... lines) throws IOException {
    member.holdLog();
    long before = member.access().saves().appendedSequence();
    send(lines);
    await(() -> member.access().saves().appendedSequence() > before);
  }

  private void send(String... lines) throws IOException {
    client.send((String.join("\r\n", lines) + "\r\n").getBytes(StandardCharsets.US_ASCII));
  }
}
