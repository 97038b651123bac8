package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.receipt.ConnectionReceipts;
import io.trivet.server.receipt.Outcome;
import io.trivet.server.receipt.PrimaryReceipts;
import io.trivet.server.receipt.ReceiptLog;
import io.trivet.server.receipt.ReceiptStore;
import io.trivet.server.receipt.SessionReceipts;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A forwarded write that waits counts as not applied, although other writes pass it (ADR 0101).
final class WaitingReceiptsTest {
  private static final long POSITION = 1;

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();
  private final NodeClient other = node.connect();
  private final LongSupplier endOfLog = node.access().saves()::appendedSequence;
  private final ReceiptLog log = new ReceiptLog(1, endOfLog);
  private final ReceiptLog.Reader feed = log.newReader();
  private final List<ReceiptLog.Batch> batches = new ArrayList<>();
  private final ConnectionReceipts connection =
      new PrimaryReceipts(log, new ReceiptStore(), 0).open();

  @BeforeEach
  void forward() {
    client.session().outbox().recordReceipts(new SessionReceipts(connection, () -> POSITION, 4));
  }

  @AfterEach
  void close() {
    node.close();
  }

  /// FLUSHDB meets the reservation on a worker.
  @ParameterizedTest
  @ValueSource(strings = {"LPUSH k job", "FLUSHDB"})
  void aWriteWaitsForAReservation(String request) {
    Reservation reservation = reserve("k");
    client.send(request.split(" "));
    other.ask("RPUSH", "source", "job");
    assertThat(outcome()).isEqualTo(Outcome.NOT_APPLIED);

    reservation.release();
    node.settle();
    assertThat(outcome()).isEqualTo(new Outcome.Replied(Bytes.utf8(client.take())));
  }

  @Test
  void aBlockedCallWaitsBetweenTwoAttempts() {
    client.send("BLMOVE", "source", "k", "LEFT", "LEFT", "0");
    Reservation reservation = reserve("k");
    other.ask("RPUSH", "source", "job");
    other.ask("INCR", "passes");
    assertThat(outcome()).isEqualTo(Outcome.NOT_APPLIED);

    reservation.release();
    node.settle();
    assertThat(outcome()).isEqualTo(new Outcome.Replied(Bytes.utf8("$3\r\njob\r\n")));
  }

  private Reservation reserve(String key) {
    Claims claims = Claims.of(new DatabaseKey(0, Bytes.utf8(key)), LockMode.SHARED);
    return Objects.requireNonNull(node.reservations().tryReserve(claims));
  }

  /// What a standby would say if it were promoted now, with all frames.
  private Outcome outcome() {
    batches.add(feed.next());
    ReceiptStore store = new ReceiptStore();
    batches.forEach(store::add);
    store.seal(endOfLog.getAsLong());
    return new PrimaryReceipts(log, store, 0).outcomes(connection.id(), 0).of(POSITION);
  }
}
