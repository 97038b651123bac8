package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.trivet.server.net.ListenAddress;
import io.trivet.server.net.Listener;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.view.ClientDirectory;
import io.trivet.server.view.PauseControl;
import io.trivet.server.view.ServingState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A client of the node's own port is told of every change of what it has cached, or to empty its
/// cache.
///
/// That nothing was pushed shows in what comes next from the same shard: a reply, or a later push.
@Timeout(60)
final class TrackedLanesTest {
  private static final int PATIENCE_MS = 20_000;
  private static final String EMPTIED_AND_CLOSED = ">2\r\n$10\r\ninvalidate\r\n_\r\n<closed>";

  private LiveMembers members;
  private RedisTalk client;
  private RedisTalk writer;
  private String here;
  private String there;
  private String beside;
  private String far;

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    client = members.talk();
    writer = members.talk();
    here = members.key(1, 1);
    there = members.key(2, 1);
    beside = members.key(2, 2);
    far = members.key(3, 1);
    writer.ask("MSET", here, "1", there, "2", beside, "3", far, "4");
    speakResp3(client);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    writer.close();
    members.close();
  }

  @Test
  void whatWasReadOnAnyShardIsInvalidatedOnceUntilTrackingIsOff() throws IOException {
    assertThat(all("CLIENT TRACKING ON", "GET " + here, "GET " + there, "GET " + far))
        .containsExactly("OK", "1", "2", "4");
    for (String key : List.of(far, here, there)) {
      writer.askAll(List.of("INCR " + beside, "INCR " + key, "INCR " + key));
      assertInvalidated(key);
    }
    assertThat(all("GET " + there, "CLIENT TRACKING OFF", "GET " + far))
        .containsExactly("4", "OK", "6");
    writer.ask("INCR", there);
    assertThat(all("GET " + there, "CLIENT TRACKING ON", "GET " + far, "MULTI", "RESET"))
        .containsExactly("5", "OK", "6", "OK", "RESET");
  }

  @Test
  void aKeyOfAnyBytesComesThroughInPieces() throws IOException {
    String key = "*\r\n$1\r\n\u00ff".repeat(8_000);
    client.ask("CLIENT", "TRACKING", "ON");
    client.ask("EXISTS", key);
    writer.ask("SET", key, "1");
    assertInvalidated(key);
    writer.ask("FLUSHALL");
    assertThat(push()).isEmpty(); // the null of RESP3
  }

  @Test
  void cachingGoesWithTheNextCommandHoweverThatIsSent() throws IOException {
    String yes = "CLIENT CACHING YES";
    all("CLIENT TRACKING ON OPTIN", yes, "MGET " + here + " " + there, "GET " + beside);
    all(yes, "MULTI", "PING", "GET " + far, "EXEC");
    for (String key : List.of(there, here, far)) {
      writer.askAll(List.of("INCR " + beside, "INCR " + key));
      assertInvalidated(key);
    }
    all("GET " + beside, yes, "GET " + there, "GET " + beside);
    writer.ask("MSET", beside, "0", there, "0");
    assertInvalidated(there);
    assertThat(client.ask("GET", there)).isEqualTo("0");
  }

  @Test
  void optingOutLeavesOneCommandUntracked() throws IOException {
    all("CLIENT TRACKING ON OPTOUT", "CLIENT CACHING NO", "GET " + beside, "GET " + there);
    writer.askAll(List.of("INCR " + beside, "INCR " + there));
    assertInvalidated(there);
  }

  @Test
  void aBroadcastCoversAllShardsFromItsReplyOnButForOwnWrites() throws IOException {
    client.ask("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "key1", "NOLOOP");
    for (int shard = 1; shard <= 3; shard++) {
      assertThat(clients(shard).tracking().prefixCount()).isEqualTo(1);
    }
    assertThat(all("MSET " + here + " 0 " + far + " 0", "INCR " + here, "BLPOP none 0.001"))
        .startsWith("OK", "1");
    for (String key : List.of(there, here, far)) {
      writer.askAll(List.of("INCR " + beside, "INCR " + key));
      assertInvalidated(key);
    }
    client.ask("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "key2");
    assertThat(client.ask("INCR", beside)).isEqualTo("7");
    assertInvalidated(beside);
  }

  @Test
  void watchesAndWaitsAreTrackedToo() throws IOException {
    String read = "GET " + beside;
    assertThat(all("WATCH " + there, "CLIENT TRACKING ON", "MULTI", read, "EXEC").getLast())
        .isEmpty();
    assertThat(all("WATCH " + there, "MULTI", read, "EXEC").getLast()).isEqualTo("[3]");
    String list = members.key(2, 3);
    send("BLPOP " + list + " 0");
    writer.ask("INCR", beside);
    assertInvalidated(beside);
    writer.ask("RPUSH", list, "a");
    assertThat(client.next()).isEqualTo("[" + list + ", a]");
    all("WATCH " + there, "UNWATCH", read);
    writer.ask("INCR", beside);
    assertInvalidated(beside);
    assertThat(all("MULTI", "CLIENT TRACKING OFF", "EXEC").getLast()).contains("not allowed");
  }

  @Test
  void noInvalidationPassesTheReplyOfASplitCommand() throws IOException {
    all("CLIENT TRACKING ON", "GET " + far, "EXISTS " + beside);
    PauseControl pauses = members.member(3, 3).node().access().pauses();
    pauses.pause(PauseControl.Scope.ALL, PATIENCE_MS);
    send("MGET " + there + " " + far);
    while (clients(2).tracking().keyCount() < 2) {
      Thread.onSpinWait();
    }
    writer.ask("INCR", there);
    writer.ask("GET", there);
    pauses.unpause();

    assertThat(client.next()).isEqualTo("[2, 4]");
    assertInvalidated(there);
  }

  /// A library answers from its cache as soon as it has the reply, unless more has arrived by then.
  @ParameterizedTest
  @ValueSource(strings = {"DEL %s %s", "MSET %s 0 %s 0", "FLUSHDB", "FLUSHALL"})
  void theInvalidationOfAnOwnWriteArrivesWithItsReply(String write) throws IOException {
    try (Socket socket = members.socket();
        RedisTalk cache = new RedisTalk(socket)) {
      speakResp3(cache);
      cache.ask("CLIENT", "TRACKING", "ON");
      byte[] received = new byte[1024];
      for (int round = 0; round < 20; round++) {
        cache.askAll(List.of("SET " + there + " 1", "GET " + there));
        cache.send((write.formatted(there, far) + "\r\n").getBytes(StandardCharsets.US_ASCII));
        int length = socket.getInputStream().read(received);
        assertThat(new String(received, 0, length, StandardCharsets.US_ASCII))
            .matches("(?s)[+:].*invalidate.*");
      }
    }
  }

  @Test
  void theProtocolMayChangeWhileKeysAreTracked() throws IOException {
    String none = members.key(2, 3);
    all("CLIENT TRACKING ON", "GET " + there, "HELLO 2");
    assertThat(client.ask("GET", none)).isEqualTo("(nil)");
    speakResp3(client);
    assertThat(client.ask("GET", none)).isEmpty();
    writer.ask("INCR", there);
    assertInvalidated(there);
  }

  @Test
  void aFailoverEmptiesTheCacheAndTrackingGoesOn() throws IOException {
    try (RedisTalk reader = members.talk();
        RedisTalk told = members.talk()) {
      String id = told.ask("CLIENT", "ID");
      told.ask("SUBSCRIBE", "__redis__:invalidate");
      reader.askAll(List.of("CLIENT TRACKING ON REDIRECT " + id, "GET " + there));
      all("CLIENT TRACKING ON", "GET " + here);
      writer.ask("INCR", there);
      assertThat(told.next()).isEqualTo("[message, __redis__:invalidate, [" + there + "]]");

      members.move(2, 3);
      assertThat(told.next()).isEqualTo("[message, __redis__:invalidate, (nil)]");
      assertThat(reader.ask("GET", there)).as("of a member without data").isEqualTo("(nil)");
      writer.ask("INCR", there);
      assertThat(told.next()).isEqualTo("[message, __redis__:invalidate, [" + there + "]]");
      assertThat(client.ask("PING")).isEqualTo("PONG");
      members.move(1, 2);
      assertThat(push()).isEmpty();
      client.ask("GET", here);
      writer.ask("INCR", here);
      assertInvalidated(here);
    }
  }

  @Test
  void aWatchEndsWithItsConnectionThoughTrackingGoesOn() throws IOException {
    all("CLIENT TRACKING ON", "WATCH " + there);
    members.move(2, 3);
    assertThat(push()).isEmpty();

    assertThat(all("MULTI", "INCR " + there, "EXEC")).containsExactly("OK", "QUEUED", "");
    assertThat(client.ask("INCR", there)).isEqualTo("1");
  }

  @Test
  void aClientIsClosedIfNoPrimaryTracksAgain() throws IOException {
    all("CLIENT TRACKING ON", "GET " + there);
    members.hear(2, 2);
    assertThat(push()).isEmpty();

    members.skipMs(LiveMembers.PATIENCE_MS + 1);
    members.hear(3, 2, 3); // any news makes the lane look at the time
    assertThat(client.rest(PATIENCE_MS)).isEqualTo(EMPTIED_AND_CLOSED);
  }

  @Test
  void aKilledClientIsToldToEmptyItsCache() throws IOException {
    writer.ask("CLIENT", "KILL", "ID", all("CLIENT TRACKING ON", "CLIENT ID").getLast());
    assertThat(client.rest(PATIENCE_MS)).isEqualTo(EMPTIED_AND_CLOSED);
  }

  @Test
  void aStoppingNodeTellsTheClientToEmptyItsCache() throws IOException {
    all("CLIENT TRACKING ON", "GET " + there);
    members.port().listener().close();
    assertThat(client.rest(PATIENCE_MS)).isEqualTo(EMPTIED_AND_CLOSED);
  }

  @Test
  void aStoppingNodeTellsASlowReaderOnlyOnce() throws IOException, InterruptedException {
    writer.ask("SETRANGE", there, Integer.toString(8 << 20), "x");
    try (Socket socket = members.socket();
        RedisTalk slow = new RedisTalk(socket)) {
      speakResp3(slow);
      slow.ask("CLIENT", "TRACKING", "ON");
      slow.send(("GET " + there + "\r\n").getBytes(StandardCharsets.US_ASCII));
      assertThat(socket.getInputStream().read()).isEqualTo('$');
      Listener listener = members.port().listener();
      Thread stop = Thread.ofPlatform().start(listener::close);
      while (stop.isAlive() && stop.getState() != Thread.State.TIMED_WAITING) {
        Thread.yield(); // until it waits for the last replies
      }
      listener.passLoops().thenCompose(_ -> listener.passLoops()).join();
      String rest = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      stop.join();
      assertThat(rest.split("invalidate", -1).length - 1).isLessThanOrEqualTo(1);
    }
  }

  @Test
  void trackingThatWasEnabledBeforeAPromotionWorksAfterIt() throws IOException {
    members.member(3, 2).node().group().serving(new ServingState.Unsettled());
    try (RedisTalk direct = shardPort(3, 2)) {
      speakResp3(direct);
      assertThat(direct.ask("CLIENT", "TRACKING", "ON")).isEqualTo("OK");
      members.move(2, 3);
      direct.ask("GET", there);
      writer.ask("SET", there, "new");
      assertThat(List.of(direct.next(), direct.next(), direct.next()))
          .containsExactly("2", "invalidate", "[" + there + "]");
    }
  }

  @Test
  void aDemotedPrimaryTellsAClientOfItsShardPortToEmptyItsCache() throws IOException {
    try (RedisTalk direct = shardPort(2, 2)) {
      speakResp3(direct);
      assertThat(direct.askAll(List.of("CLIENT TRACKING ON", "GET " + there)))
          .containsExactly("OK", "2");
      members.move(2, 3);
      assertThat(direct.rest(PATIENCE_MS)).isEqualTo(EMPTIED_AND_CLOSED);
    }
  }

  @Test
  void thePortsOwnMemberNeedNotServe() throws IOException {
    members.move(1, 2);
    all("CLIENT TRACKING ON BCAST", "PING");
    writer.ask("INCR", here);
    assertInvalidated(here);
  }

  @Test
  void aPrimaryThatIsReplacedWithoutAWordEmptiesTheCache() throws IOException {
    all("CLIENT TRACKING ON", "GET " + there);
    members.hear(3, 2, 2, 3);
    assertThat(push()).isEmpty();
    client.ask("GET", there);
    writer.ask("INCR", there);
    assertInvalidated(there);
  }

  @Test
  void aShardThatDoesNotTrackIsNotRead() throws IOException {
    client.ask("CLIENT", "TRACKING", "ON");
    byte[] answers = ":1\r\n-ERR unknown subcommand\r\n+2\r\n".getBytes(StandardCharsets.US_ASCII);
    members.replace(
        2,
        2,
        (channel, _) -> {
          var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(answers));
        });
    send("GET " + there);
    assertThat(client.rest(PATIENCE_MS)).isEqualTo(EMPTIED_AND_CLOSED);
  }

  /// The end of the first reply waits for the second, which never comes.
  @Test
  void theLastInvalidationDoesNotLandInsideAReply() throws IOException {
    String answers = ":1\r\n+OK\r\n$140000\r\n" + "v".repeat(140_000) + "\r\n";
    members.replace(
        2,
        2,
        (channel, _) -> {
          var _ = channel.writeAndFlush(Unpooled.copiedBuffer(answers, StandardCharsets.US_ASCII));
        });
    try (Socket socket = members.socket();
        RedisTalk cache = new RedisTalk(socket)) {
      speakResp3(cache);
      String id = cache.ask("CLIENT", "ID");
      cache.ask("CLIENT", "TRACKING", "ON");
      cache.send(("GET " + there + "\r\n").repeat(2).getBytes(StandardCharsets.US_ASCII));
      assertThat(socket.getInputStream().read()).isEqualTo('$');
      writer.ask("CLIENT", "KILL", "ID", id);
      String rest = cache.rest(PATIENCE_MS).replaceAll("v{2,}", "VALUE");
      assertThat(rest).endsWith("<closed>").doesNotContain("VALUE>");
    }
  }

  private RedisTalk shardPort(int node, int shard) throws IOException {
    Listener listener = members.member(node, shard).listener();
    InetAddress loopback = InetAddress.getLoopbackAddress();
    listener.bind(new ListenAddress(new InetSocketAddress(loopback, 0), false), 10);
    return new RedisTalk(new Socket(loopback, listener.addresses().getLast().getPort()));
  }

  private ClientDirectory clients(int shard) {
    return members.member(shard, shard).node().access().clients();
  }

  private List<String> all(String... lines) throws IOException {
    return client.askAll(List.of(lines));
  }

  private void send(String line) throws IOException {
    client.send((line + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
  }

  /// Of a map or a push the talk reads only the first line.
  private static void speakResp3(RedisTalk talk) throws IOException {
    for (int left = 2 * Integer.parseInt(talk.ask("HELLO", "3")); left > 0; left--) {
      talk.next();
    }
  }

  private String push() throws IOException {
    assertThat(client.next()).isEqualTo("2");
    assertThat(client.next()).isEqualTo("invalidate");
    return client.next();
  }

  private void assertInvalidated(String key) throws IOException {
    assertThat(push()).isEqualTo("[" + key + "]");
  }
}
