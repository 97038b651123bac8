package io.trivet.server.forward;

import static io.trivet.server.forward.LiveMembers.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.trivet.raft.PeerVersions;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.receipt.PrimaryReceipts;
import io.trivet.server.receipt.ReceiptLog;
import io.trivet.server.receipt.ReceiptStore;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.view.PauseControl;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The next primary answers a failed primary's writes from their receipts, or executes them (ADR
/// 0101). It starts without data here, so its keys show which requests were sent again.
@Timeout(30)
final class LostWriteTest {
  private static final int EPOCH = 5;

  private final ReceiptStore store = new ReceiptStore();
  private LiveMembers members;
  private NodeFixture failing;
  private ReceiptLog.Reader feed;
  private List<RedisTalk> clients;
  private RedisTalk client;
  private String key;
  private String otherKey;

  /// The primary executes requests, but no reply that depends on data leaves it.
  @BeforeEach
  void open() throws IOException {
    open(PeerVersions.KNOWN.newest());
  }

  private void open(int peerVersion) throws IOException {
    members = new LiveMembers();
    members.raisePeerVersion(peerVersion);
    failing = members.member(2, 2).node();
    ReceiptLog log = new ReceiptLog(EPOCH, this::endOfLog);
    feed = log.newReader();
    failing.group().receipts(new PrimaryReceipts(log, new ReceiptStore(), 0));
    succeed(0);
    clients = members.talkTogether(2);
    client = clients.getFirst();
    key = members.key(2, 1);
    otherKey = members.key(2, 2);
    assertThat(client.ask("SET", key, "10")).isEqualTo("OK");
    replicate();
    failing.mayAnswer(false);
  }

  @AfterEach
  void close() throws IOException {
    for (RedisTalk each : clients) {
      each.close();
    }
    members.close();
  }

  @ParameterizedTest
  @CsvSource({
    "true,  true,  11, (nil)",
    "true,  false, 1,  1", // the receipts travel ahead of the frames
    "false, false, 1,  1"
  })
  void aWriteIsSentAgainOnlyIfItsFrameIsLost(
      boolean hasReceipt, boolean hasFrame, String reply, String atSuccessor) throws IOException {
    long before = endOfLog();
    execute(client, "INCR " + key);
    if (hasReceipt) {
      replicate();
    }
    failOver(hasFrame ? endOfLog() : before);

    assertThat(client.next()).isEqualTo(reply);
    assertThat(client.ask("GET", key)).isEqualTo(atSuccessor);
  }

  @Test
  void aPipelineContinuesAfterItsLastFrame() throws IOException {
    pipelineAWriteBehindARead("x");
    execute(client, "SETNX " + key + " 0", "MULTI", "INCR " + key, "INCR " + key, "EXEC");
    long kept = replicate();
    execute(client, "GET " + key, "INCR " + key);
    failOver(kept);

    assertThat(client.next(7))
        .containsExactly("0", "OK", "QUEUED", "QUEUED", "[11, 12]", "(nil)", "1");
  }

  /// The successor has no data, so a second try of a read would have another reply.
  @Test
  void readsBeforeAnAppliedWriteGetTheirRecordedReplies() throws IOException {
    pipelineAWriteBehindARead("x".repeat(1_000));
    execute(client, "GET " + key, "GET " + otherKey, "LLEN " + key, "INCR " + key);
    failOver(replicate());

    assertThat(client.next(2)).containsExactly("10", "x".repeat(1_000));
    assertThat(client.next()).startsWith("WRONGTYPE");
    assertThat(client.next()).isEqualTo("11");
  }

  @Test
  void readsGetReceiptsOnAConnectionFromBeforeTheUpgrade() throws IOException {
    close();
    open(PeerVersions.WITH_ROSTER);
    members.raisePeerVersion();
    pipelineAWriteBehindARead("x");
    execute(client, "GET " + key, "INCR " + key);
    failOver(replicate());

    assertThat(client.next(2)).containsExactly("10", "11");
  }

  /// The other client's write shows that the primary has taken all that was sent before it.
  @Test
  void aWriteWaitsForAReadWithoutAReceipt() throws IOException {
    client.sendLines("GET " + key, "INCR " + key);
    execute(clients.getLast(), "INCR " + otherKey);
    failOver(replicate());

    assertThat(client.next(2)).containsExactly("(nil)", "1");
  }

  @Test
  void readsGetNoReceiptsOnceTheirClientHasStoppedWriting() throws IOException {
    pipelineAWriteBehindARead("x");
    failing.mayAnswer(true);
    String[] reads =
        Collections.nCopies(ReadsInFlight.RECORDED_READS, "GET " + key).toArray(String[]::new);
    for (boolean isRecorded : List.of(true, false)) {
      client.sendLines(reads);
      assertThat(client.next(reads.length)).containsOnly("10");
      assertThat(feed.next() != null).isEqualTo(isRecorded);
    }
  }

  @ParameterizedTest
  @CsvSource({"x, xxx", "y, INDOUBT"})
  void aLargeReadIsRepeatedAndCountsOnlyIfItIsUnchanged(String atSuccessor, String reply)
      throws IOException {
    pipelineAWriteBehindARead("x".repeat(100_000));
    members.member(3, 2).node().connect().ask("SET", otherKey, "x".repeat(99_999) + atSuccessor);
    String read = "GET " + otherKey;
    execute(
        client,
        "GET " + key,
        read,
        "INCR " + key,
        read,
        "MULTI",
        read,
        "EXEC",
        read,
        "INCR " + key,
        "GET " + key);
    await(() ->
        String.join(" ", failing.contents()).replace(key, "").replace(otherKey, "").contains("12"));
    members.member(2, 2).listener().passLoops().join();
    failOver(replicate());

    assertThat(client.next(10))
        .map(each -> each.replace("[", "").startsWith(reply) ? "read" : each)
        .containsExactly("10", "read", "11", "read", "OK", "QUEUED", "read", "read", "12", "(nil)");
  }

  @Test
  void aWriteThatHasFailedIsSentAgainWithALostWriteBeforeIt() throws IOException {
    long before = endOfLog();
    execute(client, "INCR " + otherKey, "LPUSH " + key + " wrong-type", "INCRBY " + key + " x");
    replicate();
    failOver(before);

    assertThat(client.next(2)).containsExactly("1", "1");
    assertThat(client.next()).startsWith("ERR value is not an integer");
  }

  @Test
  void aRefusedWriteBeforeAnAppliedOneGetsItsError() throws IOException {
    failing.memoryFull(true);
    execute(client, "GETEX " + key, "SET " + otherKey + " v", "DEL " + key);
    failOver(replicate());

    assertThat(client.next()).isEqualTo("10");
    assertThat(client.next()).startsWith("OOM");
    assertThat(client.next()).isEqualTo("1");
  }

  @Test
  void aScriptThatFailsAfterAWriteIsNotSentAgain() throws IOException {
    execute(client, "EVAL \"redis.call('incr', KEYS[1]) return {err='LATE no'}\" 1 " + key);
    failOver(replicate());

    assertThat(client.next()).startsWith("LATE");
    assertThat(client.ask("GET", key)).isEqualTo("(nil)");
  }

  @ParameterizedTest
  @CsvSource({"true, 11", "false, 1"})
  void aClientThatTracksKeysLearnsTheOutcomeAndTracksAgain(boolean hasFrame, String reply)
      throws IOException {
    failing.mayAnswer(true);
    client.next(2 * Integer.parseInt(client.ask("HELLO", "3")));
    client.ask("CLIENT", "TRACKING", "ON");
    client.ask("GET", otherKey);
    failing.mayAnswer(false);
    long before = replicate();
    execute(client, "INCR " + key, "GET " + otherKey);
    long after = replicate();
    failOver(hasFrame ? after : before);

    assertThat(client.next(2)).containsExactly(reply, "");
    assertThat(client.next(3)).containsExactly("2", "invalidate", "");
    clients.getLast().ask("SET", otherKey, "new");
    assertThat(client.next(3)).containsExactly("2", "invalidate", "[" + otherKey + "]");
  }

  /// Stores a value at the other key. The client's next reads get receipts.
  private void pipelineAWriteBehindARead(String value) throws IOException {
    failing.mayAnswer(true);
    client.ask("SET", otherKey, value);
    client.sendLines("GET " + key, "SET " + key + " 10");
    assertThat(client.next(2)).containsExactly("10", "OK");
    replicate();
    failing.mayAnswer(false);
  }

  @Test
  void aWriteWithALargeReplyIsInDoubtOnlyIfItsFrameIsKept() throws IOException {
    String script = "EVAL \"redis.call('incr', KEYS[1]) return string.rep('x', 20000)\" 1 ";
    execute(client, script + key);
    long kept = endOfLog();
    execute(client, script + key);
    replicate();
    failOver(kept);

    assertThat(client.next()).startsWith("INDOUBT");
    assertThat(client.next()).hasSize(20_000);
    assertThat(client.ask("GET", key)).isEqualTo("1");
  }

  /// The paused client keeps the first session, so the two sessions get alternate parcels.
  @Test
  void eachSessionOfAConnectionHasItsOwnReceipts() throws IOException {
    RedisTalk other = clients.getLast();
    failing.access().pauses().pause(PauseControl.Scope.WRITE, 600_000);
    client.sendLines("INCR " + key);
    await(() -> members.waitingFor(2) == 1);
    other.sendLines("INCRBY " + otherKey + " 100");
    await(() -> members.waitingFor(2) == 2);
    client.sendLines("APPEND " + key + " 5");
    failing.access().pauses().unpause();
    await(() -> String.join(" ", failing.contents()).matches("(?s)(?=.*115).*100.*"));
    execute(other, "DECR " + otherKey);
    failOver(replicate());

    assertThat(client.next(2)).containsExactly("11", "3");
    assertThat(other.next(2)).containsExactly("100", "99");
  }

  /// The same holds for a key that is reserved, as the queues of a blocked worker often are.
  @Test
  void aWriteThatWaitsForItsKeyIsSentAgainWithThoseBehindIt() throws IOException {
    failing.disk().put(0, otherKey, "7");
    failing.disk().hold();
    try {
      client.sendLines("INCR " + otherKey, "INCRBY " + otherKey + " 10");
      await(failing.disk()::isAwaited);
      execute(clients.getLast(), "INCR " + key);
      failOver(replicate());

      assertThat(client.next(2)).containsExactly("1", "11");
    } finally {
      failing.disk().release();
    }
  }

  /// The recorded reply of SETNX would leave the INCR in doubt, which must not follow it.
  @Test
  void aWriteWithoutEffectIsSentAgainWithALostWriteBeforeIt() throws IOException {
    long before = endOfLog();
    execute(client, "INCR " + otherKey, "SETNX " + key + " 0");
    replicate();
    failOver(before);

    assertThat(client.next(2)).containsExactly("1", "1");
  }

  @Test
  void aBlockedClientWaitsOnAtTheNextPrimary() throws IOException {
    client.sendLines("BLPOP " + otherKey + " 0");
    await(() -> members.waitingFor(2) == 1);
    execute(clients.getLast(), "INCR " + key);
    failOver(replicate());

    assertThat(clients.getLast().next()).isEqualTo("11");
    assertThat(clients.getLast().ask("RPUSH", otherKey, "job")).isEqualTo("1");
    assertThat(client.next()).isEqualTo("[" + otherKey + ", job]");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aServedClientGetsItsElementOnce(boolean hasFrame) throws IOException {
    client.sendLines("BLPOP " + otherKey + " 0");
    await(() -> members.waitingFor(2) == 1);
    long before = replicate();
    execute(clients.getLast(), "RPUSH " + otherKey + " job");
    long after = replicate();
    failOver(hasFrame ? after : before);

    assertThat(client.next()).isEqualTo("[" + otherKey + ", job]");
    assertThat(clients.getLast().next()).isEqualTo("1");
    assertThat(client.ask("LLEN", otherKey)).isEqualTo("0");
  }

  /// Messages leave after the commit, but without a write there is no frame to look for.
  @ParameterizedTest
  @CsvSource({"INCR, [1", "GET, INDOUBT"})
  void aTransactionThatPublishesIsSentAgainOnlyIfItWrites(String command, String reply)
      throws IOException {
    long before = endOfLog();
    client.sendLines("MULTI", command + " " + key, "PUBLISH news a", "EXEC");
    execute(clients.getLast(), "INCR " + otherKey);
    failOver(before);

    assertThat(client.next(4).getLast()).startsWith(reply);
  }

  @Test
  void aMemberThatHasSteppedDownIsNotAsked() throws Exception {
    execute(client, "INCR " + key);
    store.seal(replicate());
    failing.group().receipts(null);
    CompletableFuture<Channel> asked = new CompletableFuture<>();
    members.replace(
        2,
        2,
        (channel, protocol) -> {
          members.member(2, 2).listener().take(channel, protocol);
          asked.complete(channel);
        });
    members.breakConnections(2);
    asked.get().closeFuture().sync();
    members.move(2, 3);

    assertThat(client.next()).isEqualTo("11");
  }

  /// The client leaves while its node waits for the successor's answer to the handshake.
  @Test
  void aWaitIsNotSentAgainForAClientThatHasLeft() throws Exception {
    LiveMembers.Member successor = members.member(3, 2);
    successor.node().disk().put(0, otherKey, "would make BLPOP fail");
    CompletableFuture<Runnable> handshake = new CompletableFuture<>();
    members.replace(
        3,
        2,
        (channel, protocol) ->
            handshake.complete(() ->
                channel.eventLoop().execute(() -> successor.listener().take(channel, protocol))));
    client.sendLines("BLPOP " + otherKey + " 0");
    await(() -> members.waitingFor(2) == 1);
    failOver(replicate());
    Runnable answer = handshake.get();
    client.endOutput();
    assertThat(clients.get(1).ask("PING")).isEqualTo("PONG"); // tasks alone need not poll sockets
    for (int turn = 0; turn < 3; turn++) { // read the end, recall the wait, bind the connection
      successor.listener().passLoops().join();
    }
    answer.run();

    assertThat(client.rest(5_000)).isEqualTo("<closed>");
  }

  @Test
  void aSuccessorThatMayLackAcknowledgedWritesKnowsNothing() throws IOException {
    succeed(EPOCH + 1);
    long before = endOfLog();
    execute(client, "INCR " + key);
    failOver(before);

    assertThat(client.next()).startsWith("INDOUBT");
  }

  @Test
  void theSamePrimaryHasTheRepliesIfOnlyTheConnectionBroke() throws IOException {
    execute(client, "INCR " + key, "INCR " + key);
    members.breakConnections(2);
    failing.mayAnswer(true);

    assertThat(client.next(2)).containsExactly("11", "12");
    assertThat(client.ask("GET", key)).isEqualTo("12");
  }

  @Test
  void theSamePrimaryDoesNotAnswerAWriteThatItCannotCommit() throws IOException {
    long before = endOfLog();
    execute(client, "INCR " + key);
    AtomicBoolean isAsked = new AtomicBoolean();
    members.replace(
        2,
        2,
        (channel, protocol) -> {
          members.member(2, 2).listener().take(channel, protocol);
          isAsked.set(true);
        });
    members.breakConnections(2);
    await(isAsked::get);
    for (int turn = 0; turn < 10; turn++) {
      members.member(2, 2).listener().passLoops().join();
    }
    replicate();
    failOver(before);

    assertThat(client.next()).isEqualTo("1");
  }

  @Test
  void aWriteThatBreaksEveryConnectionIsNotResentForEver() throws IOException {
    failing.mayAnswer(true);
    AtomicInteger attempts = new AtomicInteger();
    members.replace(
        2,
        2,
        (channel, protocol) -> {
          channel
              .pipeline()
              .addLast(
                  new SimpleChannelInboundHandler<ByteBuf>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf request) {
                      attempts.incrementAndGet();
                      var _ = ctx.close();
                    }
                  });
          members.member(2, 2).listener().take(channel, protocol);
        });
    members.breakConnections(2);

    assertThat(client.ask("INCR", key)).startsWith("INDOUBT");
    assertThat(attempts).hasValueBetween(Parcel.MAX_SENDS - 1, Parcel.MAX_SENDS);
  }

  @Test
  void belowPeerVersion4AWriteIsInDoubtIfOnlyTheConnectionBroke() throws IOException {
    close();
    open(PeerVersions.WITH_ROSTER);
    execute(client, "INCR " + key);
    replicate();
    members.breakConnections(2);
    failing.mayAnswer(true);

    assertThat(client.next()).startsWith("INDOUBT");
    assertThat(client.ask("GET", key)).isEqualTo("11");
  }

  @Test
  void withoutANextPrimaryTheWriteIsInDoubtAtTheTimeout() throws IOException {
    execute(client, "INCR " + key);
    members.replace(
        2,
        2,
        (channel, _) -> {
          members.skipMs(LiveMembers.PATIENCE_MS);
          var _ = channel.close();
        });
    members.breakConnections(2);

    assertThat(client.next()).startsWith("INDOUBT");
  }

  private void succeed(int firstEpoch) {
    ReceiptLog own = new ReceiptLog(EPOCH + 1, () -> 0);
    members.member(3, 2).node().group().receipts(new PrimaryReceipts(own, store, firstEpoch));
  }

  /// Returns when the failing primary has executed the requests, of which the last writes.
  private void execute(RedisTalk talk, String... requests) throws IOException {
    long before = endOfLog();
    talk.sendLines(requests);
    await(() -> endOfLog() > before);
    members.member(2, 2).listener().passLoops().join();
  }

  /// Gives the standby the receipts so far, and returns the end of their frames.
  private long replicate() {
    long end = endOfLog();
    ReceiptLog.Batch batch = feed.next();
    if (batch != null) {
      store.add(batch);
    }
    return end;
  }

  /// The primary dies, and the standby takes over with the frames up to `sequence`.
  private void failOver(long sequence) {
    store.seal(sequence);
    members.silence(2, 2);
    members.breakConnections(2);
    members.move(2, 3);
  }

  private long endOfLog() {
    return failing.access().saves().appendedSequence();
  }
}
