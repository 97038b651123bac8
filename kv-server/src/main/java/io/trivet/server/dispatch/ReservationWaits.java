package io.trivet.server.dispatch;

import io.trivet.server.execute.Client;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.thread.RootTask;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.reservation.Reservations;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.TransactionRecords;
import java.util.IdentityHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Clients of one event loop whose request has met a reservation (ADR 0088).
///
/// The client queues for an admission to all that its request has been kept from so far, and gives
/// the request again when that is granted. The admission ends with this attempt, so that a client
/// which then waits for anything else keeps no reservation out.
///
/// A standby has no reservations. Its clients poll for the last batch of a partly applied draft
/// (T14).
///
/// Threads: the event loop's.
final class ReservationWaits {
  private static final long DRAFT_POLL_MS = 5;

  /// After this time, a standby's client is better served by the primary.
  private static final long DRAFT_WAIT_NS = TimeUnit.SECONDS.toNanos(1);

  /// The request of one client.
  private static final class Wait {
    private final Claims claims = new Claims();
    private @Nullable Reservation admission;
    private boolean isQueued;
    private boolean hasTimedOut;
  }

  private final Keyspace keyspace;
  private final Clock clock;
  private final Reservations reservations;
  private final IdentityHashMap<Client, Wait> waits = new IdentityHashMap<>();

  ReservationWaits(Keyspace keyspace, Clock clock) {
    this.keyspace = keyspace;
    this.clock = clock;
    this.reservations = keyspace.reservations();
  }

  /// Whether the client's admission is yet to be granted.
  boolean isQueued(Client client) {
    Wait wait = waits.isEmpty() ? null : waits.get(client);
    return wait != null && wait.isQueued;
  }

  /// Why the request that the client gives now must not wait any longer, or null.
  @Nullable CommandError failure(Client client) {
    Wait wait = waits.isEmpty() ? null : waits.get(client);
    if (wait != null && wait.hasTimedOut) {
      return new CommandError(ErrorText.LOADING);
    }
    Reservation admission = wait == null ? null : wait.admission;
    int shard = admission == null ? Reservation.NO_SHARD : admission.unavailableShard();
    return shard == Reservation.NO_SHARD ? null : new CommandError(ErrorText.SHARD_DOWN, shard);
  }

  /// Resumes the client when no reservation is in the way of these claims, or of its earlier ones.
  void park(Client client, Claims claims) {
    Wait wait = waits.computeIfAbsent(client, _ -> new Wait());
    release(wait);
    wait.isQueued = true;
    if (TransactionRecords.hasUnreservedProgress(keyspace)) {
      pollLater(client, wait, clock.monotonicNs() + DRAFT_WAIT_NS);
      return;
    }
    wait.admission =
        reservations.admit(
            wait.claims.addAll(claims), granted -> client.onLoop(() -> resume(client, wait)));
  }

  private void pollLater(Client client, Wait wait, long deadlineNs) {
    Runnable poll = RootTask.of(() -> poll(client, wait, deadlineNs));
    var _ = client.loop().schedule(poll, DRAFT_POLL_MS, TimeUnit.MILLISECONDS);
  }

  private void poll(Client client, Wait wait, long deadlineNs) {
    boolean isPartial = TransactionRecords.hasUnreservedProgress(keyspace);
    if (isPartial && clock.monotonicNs() - deadlineNs < 0) {
      pollLater(client, wait, deadlineNs);
    } else {
      wait.hasTimedOut = isPartial;
      resume(client, wait);
    }
  }

  private void resume(Client client, Wait wait) {
    if (waits.get(client) != wait) {
      return; // the client is gone
    }
    wait.isQueued = false;
    client.retry();
    if (waits.get(client) == wait && !wait.isQueued) {
      end(client); // it waits for something else now
    }
  }

  /// Takes the client's admission over, for a worker that runs its request and then releases it.
  ///
  /// @param isRepeatable whether the request can be rolled back unnoticed. If not, it must meet no
  ///   reservation half-way, and gets an admission to the whole shard
  /// @throws ReservedException if it has to wait for that
  @Nullable Reservation takeAdmission(Client client, boolean isRepeatable) {
    Wait wait = waits.isEmpty() ? null : waits.get(client);
    Reservation admission = wait == null ? null : wait.admission;
    Claims shard = Claims.ofShard(LockMode.EXCLUSIVE);
    if (isRepeatable || (admission != null && admission.holds(shard))) {
      if (wait != null) {
        wait.admission = null;
      }
      return admission;
    }
    Reservation whole = reservations.tryAdmit(shard);
    if (whole == null) {
      throw new ReservedException(shard);
    }
    return whole;
  }

  /// The client's request has been answered or accepted, or the client is gone.
  void end(Client client) {
    Wait wait = waits.isEmpty() ? null : waits.remove(client);
    if (wait != null) {
      release(wait);
    }
  }

  private static void release(Wait wait) {
    Reservation admission = wait.admission;
    wait.admission = null;
    if (admission != null) {
      admission.release();
    }
  }
}
