package io.trivet.server.receipt;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Receipts on their way from a primary's sessions to a standby's verdict (ADR 0101).
final class ReceiptsTest {
  private static final int SEEDS = 2_000;

  private final ReceiptLog log = new ReceiptLog(3, () -> 10);
  private final ReceiptLog.Reader feed = log.newReader();
  private final ReceiptStore store = new ReceiptStore();
  private final ConnectionReceipts connection = log.open();

  /// The primary fails at a random step, and the standby has a random part of the last frames.
  @Test
  void noOutcomeContradictsTheFramesThatTheStandbyHas() {
    int[] counts = new int[3];
    for (int seed = 0; seed < SEEDS; seed++) {
      SimPrimary primary = new SimPrimary(new Random(seed));
      long end = primary.runUntilFailure();
      for (SimRequest request : primary.requests) {
        boolean isApplied = request.frame > 0 && request.frame <= end;
        switch (primary.store.outcomes(request.connection.id(), 0).of(request.position)) {
          case Outcome.Replied(Bytes reply) -> {
            assertThat(isApplied).as("seed %d: applied", seed).isTrue();
            assertThat(reply).isEqualTo(Bytes.utf8(":" + request.frame + "\r\n"));
            counts[0]++;
          }
          case Outcome.NotApplied _ -> {
            assertThat(isApplied).as("seed %d: applied", seed).isFalse();
            counts[1]++;
          }
          case Outcome.Unknown _, Outcome.Checksum _ -> counts[2]++;
        }
      }
    }
    assertThat(IntStream.of(counts)).as("of each outcome").allMatch(count -> count > SEEDS);
  }

  @ParameterizedTest
  @CsvSource({
    "-WRONGTYPE no, 10, Replied",
    "-WRONGTYPE no, 11, Unknown", // an error may wait for more than its own frame
    "-CLUSTERDOWN no, 0, NotApplied",
    ":1, 11, NotApplied"
  })
  void errorsHaveTheirOwnRules(String reply, long sequence, String outcome) {
    replicate();
    execute(1, sequence, reply);
    replicate();
    store.seal(10);

    assertThat(outcome(1).getClass().getSimpleName()).isEqualTo(outcome);
  }

  @Test
  void oldReceiptsAreDroppedButAWaitingRequestIsNot() {
    ConnectionReceipts blocked = log.open();
    blocked.suspend(7);
    for (int position = 1; position <= 3_000; position++) {
      replicate();
      execute(position, 1, "+" + "x".repeat(1_000));
    }
    replicate();
    store.seal(1);

    assertThat(outcomesThrough(3_000)).doesNotContain(Outcome.NOT_APPLIED);
    assertThat(outcome(1)).isEqualTo(Outcome.UNKNOWN);
    assertThat(outcome(2_000)).isInstanceOf(Outcome.Replied.class);
    assertThat(outcome(3_001)).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(store.outcomes(blocked.id(), 0).of(7)).isEqualTo(Outcome.NOT_APPLIED);
  }

  @Test
  void thePrimaryReportsAConnectionOnlyWhenItsSessionsHaveEnded() {
    EmbeddedChannel socket = new EmbeddedChannel();
    connection.attach(socket);
    SessionReceipts session = new SessionReceipts(connection, () -> 1, 4);
    session.begin();
    Receipt pop = session.current(2);
    pop.suspend();
    connection.suspend(2);
    var _ = connection.begin(3);

    CompletableFuture<Outcomes> fenced = log.fence(connection.id(), 0).toCompletableFuture();
    assertThat(socket.isOpen()).isFalse();
    pop.resume();
    pop.complete(Reply.integer(7), 11);
    session.end();

    assertThat(fenced).isDone();
    assertThat(LongStream.rangeClosed(1, 4).mapToObj(fenced.join()::of))
        .containsExactly(
            new Outcome.Replied(Bytes.utf8(":7\r\n")),
            Outcome.NOT_APPLIED,
            Outcome.UNKNOWN,
            Outcome.NOT_APPLIED);
  }

  @Test
  void otherConnectionsDoNotDisplaceAPoppedElementAtThePrimary() {
    ConnectionReceipts blocked = log.open();
    blocked.attach(new EmbeddedChannel());
    SessionReceipts session = new SessionReceipts(blocked, () -> 1, 4);
    session.begin();
    session.current(2).complete(Reply.integer(7), 11);
    session.end();
    for (int position = 1; position <= 3_000; position++) {
      execute(position, 1, "+" + "x".repeat(1_000));
    }

    assertThat(log.fence(blocked.id(), 0).thenApply(outcomes -> outcomes.of(1)))
        .isCompletedWithValue(new Outcome.Replied(Bytes.utf8(":7\r\n")));
  }

  @Test
  void theOldestClosedConnectionIsForgotten() {
    connection.attach(new EmbeddedChannel());
    for (int closed = 0;
        closed < ReceiptLog.MAX_DISCONNECTED_BYTES / ReceiptLog.CONNECTION_BYTES;
        closed++) {
      assertThat(log.fence(connection.id(), 0)).isCompleted();
      EmbeddedChannel socket = new EmbeddedChannel();
      log.open().attach(socket);
      var _ = socket.close();
    }

    assertThat(log.fence(connection.id(), 0)).isNull();
  }

  /// Few reads per batch fill the standby's store, and many the primary's backlog.
  @ParameterizedTest
  @CsvSource({"100, 100, false", "100, 20000, false", "1000, 30, false", "1000, 30, true"})
  void readsDisplaceNoWrite(int replyBytes, int readsPerBatch, boolean mayWrite) {
    AtomicLong position = new AtomicLong(1);
    SessionReceipts session = new SessionReceipts(connection, position::get, 4);
    ByteBuf reply = Unpooled.copiedBuffer("+" + "x".repeat(replyBytes) + "\r\n", US_ASCII);
    replicate();
    execute(1, 10, ":1");
    for (int i = 1; i <= 3_000_000 / replyBytes; i++) {
      position.incrementAndGet();
      if (mayWrite) {
        session.begin();
      } else {
        session.beginRead();
      }
      session.replied(reply, 0, 10);
      if (i % readsPerBatch == 1) {
        replicate();
      }
    }
    replicate();
    store.seal(10);

    assertThat(outcome(1)).isEqualTo(new Outcome.Replied(Bytes.utf8(":1\r\n")));
    assertThat(outcome(3)).as("an old read").isEqualTo(Outcome.NOT_APPLIED);
    assertThat(outcome(position.get())).as("the newest").isInstanceOf(Outcome.Replied.class);
  }

  /// Requests queue behind a waiting one of their client, while those of other clients run.
  @Test
  void aRequestThatOthersHavePassedHasNotStarted() {
    replicate();
    var _ = connection.begin(1);
    execute(3, 11, ":1");
    replicate();
    store.seal(11);

    assertThat(outcome(1)).as("still running").isEqualTo(Outcome.UNKNOWN);
    assertThat(outcome(2)).isEqualTo(Outcome.NOT_APPLIED);
  }

  /// The standby must not go on believing that the first request waits.
  @Test
  void aStandbyThatFallsBehindStartsOver() {
    replicate();
    connection.suspend(1);
    replicate();
    for (int position = 1; position <= 2_000; position++) {
      execute(position, 1, "+" + "x".repeat(1_000));
    }
    replicate();
    store.seal(1);

    assertThat(outcomesThrough(2_000)).doesNotContain(Outcome.NOT_APPLIED);
    assertThat(outcome(1)).isEqualTo(Outcome.UNKNOWN);
    assertThat(outcome(2_000)).isInstanceOf(Outcome.Replied.class);
    assertThat(outcome(2_001)).isEqualTo(Outcome.NOT_APPLIED);
  }

  /// A request may start while a reader starts over. A header that named it, without the receipts
  /// before it, would hide the request that it has displaced.
  @Test
  void aHeaderIsNotRepeatedAheadOfItsReceipts() {
    ByteBuf repeated = Unpooled.buffer();
    var _ = connection.begin(1);
    replicate();
    connection.repeatHeader(repeated);
    var _ = connection.begin(2);
    connection.repeatHeader(repeated);

    assertThat(repeated.readableBytes()).isEqualTo(ConnectionReceipts.HEADER_BYTES);
  }

  /// The WAL ends at 10 when the request starts.
  @ParameterizedTest
  @CsvSource({"10, 1, Replied", "10, 200, NotApplied", "11, 200, Replied", "0, 200, Replied"})
  void aLongReplyIsKeptOnlyIfTheRequestMayHaveWritten(long sequence, int bytes, String outcome) {
    SessionReceipts session = new SessionReceipts(connection, () -> 1, 3);
    session.begin();
    session.replied(Unpooled.copiedBuffer("+" + "x".repeat(bytes) + "\r\n", US_ASCII), 0, sequence);
    replicate();
    store.seal(11);

    assertThat(outcome(1).getClass().getSimpleName()).isEqualTo(outcome);
  }

  @Test
  void theLimitOfADeferredReplyIsItsEncodedSize() {
    SessionReceipts session = new SessionReceipts(connection, () -> 1, 3);
    session.begin();
    session.current(2).complete(Reply.array(Collections.nCopies(3_000, Reply.OK)), 11);
    replicate();
    store.seal(11);

    assertThat(outcome(1)).isInstanceOf(Outcome.Replied.class);
  }

  @Test
  void onlyTheFirstPromotionAfterAPrimaryCounts() {
    replicate();
    execute(1, 20, ":1");
    replicate();
    assertThat(outcome(2)).as("not promoted").isEqualTo(Outcome.UNKNOWN);

    store.seal(10);
    store.seal(30);
    assertThat(outcome(1)).isEqualTo(Outcome.NOT_APPLIED);

    store.clear();
    store.seal(30);
    assertThat(outcome(2)).as("has followed another").isEqualTo(Outcome.UNKNOWN);
  }

  private void execute(long position, long sequence, String reply) {
    var _ = connection.begin(position);
    connection.complete(position, sequence, Unpooled.copiedBuffer(reply + "\r\n", US_ASCII), 0);
  }

  private void replicate() {
    store.add(feed.next());
  }

  private Outcome outcome(long position) {
    return store.outcomes(connection.id(), 0).of(position);
  }

  private List<Outcome> outcomesThrough(long position) {
    Outcomes all = store.outcomes(connection.id(), 0);
    return LongStream.rangeClosed(1, position).mapToObj(all::of).toList();
  }

  /// A request that may wait, and whose reply is the sequence of its frame.
  private static final class SimRequest {
    enum State {
      SENT,
      RUNNING,
      WAITING,
      APPENDED,
      ANSWERED
    }

    final ConnectionReceipts connection;
    final long position;
    final SessionReceipts session;
    State state = State.SENT;
    long frame;

    SimRequest(ConnectionReceipts connection, long position) {
      this.connection = connection;
      this.position = position;
      this.session = new SessionReceipts(connection, () -> position, 3);
    }
  }

  /// Interleaves the steps of requests with those of a feed, as several threads would.
  private static final class SimPrimary {
    final List<SimRequest> requests = new ArrayList<>();
    final ReceiptStore store = new ReceiptStore();
    private final Random random;
    private final ReceiptLog log = new ReceiptLog(3, this::appended);
    private final List<ConnectionReceipts> connections = List.of(log.open(), log.open());
    private ReceiptLog.Reader feed = log.newReader();
    private long appended;
    private long read;
    private long sent;
    private long received;

    SimPrimary(Random random) {
      this.random = random;
    }

    private long appended() {
      return appended;
    }

    /// Returns the end of the standby's WAL.
    long runUntilFailure() {
      for (int steps = random.nextInt(300); steps > 0; steps--) {
        int dice = random.nextInt(200);
        if (dice < 20 || requests.isEmpty()) {
          requests.add(new SimRequest(connections.get(dice % 2), requests.size() + 1));
        } else if (dice < 160) {
          advance(requests.get(Math.max(0, requests.size() - 1 - random.nextInt(4))));
        } else if (dice < 198) {
          replicate(dice % 3);
        } else if (dice == 198) {
          reconnect();
        } else {
          connections.getLast().close();
        }
      }
      store.seal(received);
      return received;
    }

    private void advance(SimRequest request) {
      Receipt receipt = request.session.current(2);
      request.state =
          switch (request.state) {
            case SENT -> {
              request.session.begin();
              yield SimRequest.State.RUNNING;
            }
            case RUNNING -> run(request, receipt);
            case WAITING -> {
              if (random.nextBoolean()) {
                receipt.resume();
              } else {
                request.session.begin();
              }
              yield SimRequest.State.RUNNING;
            }
            case APPENDED, ANSWERED -> {
              receipt.complete(Reply.integer(request.frame), request.frame);
              yield SimRequest.State.ANSWERED;
            }
          };
    }

    private SimRequest.State run(SimRequest request, Receipt receipt) {
      if (random.nextInt(3) == 0) {
        receipt.suspend();
        return SimRequest.State.WAITING;
      }
      request.frame = ++appended;
      return SimRequest.State.APPENDED;
    }

    private void replicate(int step) {
      if (step == 0) {
        read = appended;
      } else if (step == 1) {
        ReceiptLog.Batch batch = feed.next();
        if (batch != null) {
          store.add(batch);
        }
        sent = read;
      } else {
        received = random.nextLong(received, sent + 1);
      }
    }

    private void reconnect() {
      feed.close();
      feed = log.newReader();
      store.clear();
      sent = received;
    }
  }
}
