package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ServingState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/// A client that knows nothing of the cluster, on the port of one of its nodes.
@Timeout(60)
final class ForwardingTest {
  private static final String IN_DOUBT =
      "INDOUBT The connection to the primary of this shard broke: the command may have been"
          + " executed, or not";

  private LiveMembers members;
  private RedisTalk client;

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    members.raisePeerVersion();
    client = members.talk();
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    members.close();
  }

  @Test
  void keysOfAllShardsAreServedWhereTheyAre() throws IOException {
    for (int shard = 1; shard <= 3; shard++) {
      String key = members.key(shard, 1);
      assertThat(client.ask("SET", key, "value" + shard)).isEqualTo("OK");
      assertThat(client.ask("GET", key)).isEqualTo("value" + shard);
      assertThat(members.member(shard, shard).node().connect().ask("GET", key))
          .isEqualTo("$6\r\nvalue" + shard + "\r\n");
    }
  }

  /// Against a map: all commands on a key take effect in their order, and so are the replies.
  @Test
  void pipelinesAreAnsweredAsByOneServer() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      keys.add(members.key(1 + i % 3, i));
    }
    Map<String, Integer> model = new HashMap<>();
    for (int round = 0; round < 40; round++) {
      List<String> requests = new ArrayList<>();
      List<String> expected = new ArrayList<>();
      for (int i = random.nextInt(1, 200); i > 0; i--) {
        String key = keys.get(random.nextInt(keys.size()));
        if (random.nextBoolean()) {
          requests.add("INCR " + key);
          expected.add(model.merge(key, 1, Integer::sum).toString());
        } else {
          requests.add("GET " + key);
          expected.add(model.containsKey(key) ? model.get(key).toString() : "(nil)");
        }
      }
      assertThat(client.askAll(requests)).isEqualTo(expected);
    }
  }

  @Test
  void largeValuesAndManyBytesUnderWayComeThrough() throws IOException {
    String key = members.key(2, 1);
    String value = "0123456789".repeat(30_000);
    assertThat(client.ask("SET", key, value)).isEqualTo("OK");
    assertThat(client.askAll(List.of("GET " + key, "STRLEN " + key, "GET " + key)))
        .containsExactly(value, "300000", value);
    String field = " " + "x".repeat(30_000);
    List<String> requests = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      requests.add("HGET " + members.key(2, 2 + i) + field);
    }
    requests.set(200, "GET " + key);
    List<String> replies = client.askAll(requests);
    assertThat(replies.remove(200)).isEqualTo(value);
    assertThat(replies).containsOnly("(nil)");
  }

  /// Else all their replies would come at once, however slowly the client reads.
  @Test
  void onlySoManyCommandsAreUnderWay() throws IOException {
    members.silence(2, 2);
    String gets = ("GET " + members.key(2, 1) + "\r\n").repeat(3_000);
    String id = client.ask("CLIENT", "ID");
    client.send(gets.getBytes(StandardCharsets.US_ASCII));
    try (RedisTalk other = members.talk()) {
      long held = 0;
      while (held < gets.length() / 2) {
        assertThat(Thread.interrupted()).as("all went away").isFalse();
        String facts = other.ask("CLIENT", "LIST", "ID", id);
        held = Long.parseLong(facts.replaceAll("(?s).*qbuf=(\\d+).*", "$1"));
      }
    }
  }

  @Test
  void nodesMayTalkInSecret() throws IOException {
    try (LiveMembers secured = new LiveMembers(new OwnTls());
        RedisTalk talk = secured.talk()) {
      secured.raisePeerVersion();
      String key = secured.key(2, 1);
      String value = "0123456789".repeat(30_000);
      assertThat(talk.ask("SET", key, value)).isEqualTo("OK");
      assertThat(talk.askAll(List.of("GET " + key, "INCR " + key)))
          .containsExactly(value, "ERR value is not an integer or out of range");
    }
  }

  @Test
  void clientsOfAMemberDoNotShutOutThoseOfOtherNodes() throws IOException {
    members.member(2, 2).node().mostClients(0);
    assertThat(client.ask("SET", members.key(2, 1), "value")).isEqualTo("OK");
  }

  @Test
  void aMemberThatServesNoMoreHasExecutedNothing() throws IOException {
    String key = members.key(2, 1);
    assertThat(client.ask("INCR", key)).isEqualTo("1");
    members.member(2, 2).node().group().serving(new ServingState.Unsettled());
    members.hear(3, 2, 2, 3);
    assertThat(client.askAll(List.of("INCR " + key, "INCR " + key, "GET " + key)))
        .as("the other member has no data in this test")
        .containsExactly("1", "2", "2");
    assertThat(members.member(2, 2).node().connect().ask("GET", key)).startsWith("-MOVED");
  }

  /// The reads behind the last write are tried again; what stands before it might see it too early.
  @Test
  void whatMayHaveBeenExecutedIsNeverExecutedAgain() throws IOException {
    String key = members.key(2, 1);
    // After this, the client's writes no longer wait for its reads.
    client.askAll(List.of("GET " + members.key(3, 1), "DEL " + members.key(3, 1)));
    members.replaceOnce(2, 2, "+first\r\n+second\r\n+thi", "-99");
    List<String> requests =
        List.of("GET", "INCR", "GET", "INCR", "GET").stream()
            .map(name -> name + " " + key)
            .collect(Collectors.toList());
    requests.add("GETRANGE " + key + " 0 -99");
    assertThat(client.askAll(requests))
        .containsExactly("first", "second", IN_DOUBT, IN_DOUBT, "(nil)", "");
  }

  @Test
  void aWriteThatIsLeftInDoubtIsLogged() throws IOException {
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger(Lane.class);
    log.start();
    logger.addAppender(log);
    try {
      members.replaceOnce(2, 2, "", "INCR");
      assertThat(client.ask("INCR", members.key(2, 1))).isEqualTo(IN_DOUBT);
      assertThat(client.ask("PING")).isEqualTo("PONG"); // the event loop has come round
    } finally {
      logger.detachAppender(log);
    }
    assertThat(log.list)
        .singleElement()
        .extracting(ILoggingEvent::getFormattedMessage)
        .asString()
        .contains("INDOUBT target=shard-2 clients=1");
  }

  @Test
  void aTransactionThatMayHavePublishedIsNeverExecutedAgain() throws IOException {
    members.replaceOnce(2, 2, "", "EXEC");
    List<String> requests = List.of("MULTI", "SPUBLISH " + members.key(2, 1) + " news", "EXEC");
    assertThat(client.askAll(requests).getLast()).isEqualTo(IN_DOUBT);
  }

  @Test
  void whatWasNotAnsweredWhenAReaderLosesItsServerIsReadAgain() throws IOException {
    String key = members.key(2, 1);
    assertThat(client.ask("SET", key, "value")).isEqualTo("OK");
    members.replaceOnce(2, 2, "$5\r\nva", "GET");
    try (RedisTalk other = members.talk()) {
      assertThat(other.ask("GET", key)).isEqualTo("value");
    }
  }

  /// As a process that is paused, or a machine that is cut off.
  @Test
  void aSilentMemberIsLeftWhenItHasASuccessor() throws Exception {
    String key = members.key(2, 1);
    DyingHost silent = members.replaceOnce(2, 2, "", "never said");
    client.send(("INCR " + key + "\r\nGET " + key + "\r\n").getBytes(StandardCharsets.US_ASCII));
    silent.awaitRequests();
    members.hear(3, 2, 2, 3);
    assertThat(client.next()).isEqualTo(IN_DOUBT);
    assertThat(client.next()).isEqualTo("(nil)");
  }

  /// As `client-query-buffer-limit` may allow. Its commands share their bytes here.
  @Test
  void aTransactionThatNoBufferHoldsIsRefused() throws Exception {
    String key = members.key(2, 1);
    assertThat(client.ask("MULTI")).isEqualTo("OK");
    assertThat(client.ask("SET", key, "v".repeat(1 << 20))).isEqualTo("QUEUED");
    Session session = members.port().node().lastAccepted();
    Transaction transaction = session.transaction();
    Runnable more =
        () ->
            Collections.nCopies(2_048, transaction.queued().getFirst()).forEach(transaction::queue);
    CompletableFuture.runAsync(more, session.loop()).join();
    assertThat(client.ask("EXEC")).startsWith("EXECABORT").contains("nothing was changed");
    assertThat(client.ask("EXISTS", key)).isEqualTo("0");
  }

  /// In a planned failover it may hear of its successor later than others do.
  @Test
  void aMemberThatHasGivenItsShardUpIsHeardOutThoughThatTookLong() throws Exception {
    String key = members.key(2, 1);
    DyingHost former = members.replaceOnce(2, 2, "-CLUSTERDOWN The cluster is down\r\n", "STRLEN");
    client.send(("INCR " + key + "\r\n").getBytes(StandardCharsets.US_ASCII));
    former.awaitRequests();
    members.hear(2, 2);
    members.member(1, 1).listener().passLoops().toCompletableFuture().join();
    members.skipMs(2_100);
    members.hear(3, 2, 2, 3);
    members.member(1, 1).listener().passLoops().toCompletableFuture().join();
    client.send(("STRLEN " + key + "\r\n").getBytes(StandardCharsets.US_ASCII));
    assertThat(client.next()).isEqualTo("1");
    assertThat(client.next()).isEqualTo("1");
  }

  /// What is no affair of any shard's is none of its primary either.
  @Test
  void nodeServesItsClientsWithoutBeingPrimaryOfAnything() throws IOException {
    List<String> requests =
        List.of(
            "SPUBLISH a 1",
            "SPUBLISH b 1",
            "SPUBLISH c 1",
            "PUBLISH a 1",
            "SCAN 0",
            "DBSIZE",
            "GET",
            "SELECT 1",
            "SSUBSCRIBE a",
            "SSUBSCRIBE b",
            "SSUBSCRIBE c");
    List<String> expected = answers(requests);
    members.move(1, 2);
    assertThat(answers(requests)).isEqualTo(expected);
  }

  private List<String> answers(List<String> requests) throws IOException {
    try (RedisTalk talk = members.talk()) {
      return talk.askAll(requests);
    }
  }

  /// Celery's worker, for one, ends at an error and goes on after a broken connection.
  @Test
  void aClientWhoseWaitIsInDoubtIsClosed() throws Exception {
    DyingHost silent = members.replaceOnce(2, 2, "", "never said");
    client.send(("BRPOP " + members.key(2, 1) + " 0\r\n").getBytes(StandardCharsets.US_ASCII));
    silent.awaitRequests();
    members.hear(3, 2, 2, 3);
    assertThat(client.rest(30_000)).isEqualTo("<closed>");
  }

  /// As a machine that loses its power, with nobody to take its place.
  @Tag("servers")
  @Test
  void nobodyWaitsForeverForAMemberThatIsGone() throws Exception {
    String key = members.key(2, 1);
    DyingHost silent = members.replaceOnce(2, 2, "", "never said");
    client.send(("INCR " + key + "\r\nGET " + key + "\r\n").getBytes(StandardCharsets.US_ASCII));
    silent.awaitRequests();
    members.hear(2, 2);
    assertThat(client.next()).isEqualTo(IN_DOUBT);
    assertThat(client.next()).isEqualTo(ShardDownTest.DOWN);
  }

  @Test
  void aMemberThatDoesNotGreetHasExecutedNothing() throws IOException {
    String key = members.key(2, 1);
    members.silence(2, 2);
    client.send(("INCR " + key + "\r\n").getBytes(StandardCharsets.US_ASCII));
    members.hear(3, 2, 2, 3);
    assertThat(client.next()).isEqualTo("1");
  }

  @Test
  void clientsStayWhenTheirNodeLosesItsShard() throws IOException {
    String key = members.key(1, 1);
    assertThat(client.ask("SET", key, "1")).isEqualTo("OK");
    assertThat(client.ask("WATCH", key)).isEqualTo("OK");
    members.move(1, 2);
    assertThat(client.ask("GET", key))
        .as("the other member has no data in this test")
        .isEqualTo("(nil)");
    assertThat(client.askAll(List.of("MULTI", "INCR " + key, "EXEC")).getLast()).isEqualTo("(nil)");
    assertThat(client.ask("INCR", key)).isEqualTo("1");
  }

  /// Replies of either protocol come over connections of their own.
  @Test
  void commandsKeepTheirOrderWhenTheProtocolChanges() throws IOException {
    String key = members.key(2, 1);
    List<String> sent = new ArrayList<>();
    StringBuilder requests = new StringBuilder();
    for (int i = 0; i < 200; i++) {
      sent.add(Integer.toString(i));
      requests.append("RPUSH %s %d\r\nHELLO %d\r\n".formatted(key, i, 2 + i % 2));
    }
    client.send(requests.toString().getBytes(StandardCharsets.US_ASCII));
    try (RedisTalk other = members.talk()) {
      while (!other.ask("LLEN", key).equals("200")) {}
      assertThat(other.ask("LRANGE", key, "0", "-1")).isEqualTo(sent.toString());
    }
  }

  /// Each command is executed once, by the one member or the other.
  @ParameterizedTest
  @CsvSource({"2,2,3", "1,1,2"})
  void nothingFailsWhenAShardMovesInGoodOrder(int shard, int first, int second) throws IOException {
    String key = members.key(shard, 1);
    int asked = 0;
    for (int i = 0; i < 20; i++) {
      int count = 1 + 50 * i;
      client.send(("INCR " + key + "\r\n").repeat(count).getBytes(StandardCharsets.US_ASCII));
      members.move(shard, i % 2 == 0 ? second : first);
      for (int j = 0; j < count; j++) {
        assertThat(client.next()).matches("[0-9]+");
      }
      asked += count;
    }
    int executed = 0;
    for (int node = first; node <= second; node++) {
      members.member(node, shard).node().group().serving(ServingState.SERVING);
      String reply = members.member(node, shard).node().connect().ask("GET", key);
      executed += Integer.parseInt(reply.split("\r\n")[1]);
    }
    assertThat(executed).isEqualTo(asked);
  }
}
