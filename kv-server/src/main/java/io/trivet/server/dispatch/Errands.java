package io.trivet.server.dispatch;

import io.trivet.server.command.ErrandHandler.Errand;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.txn.KeyspaceTxn;
import java.util.IdentityHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Clients of one event loop whose command is on an [Errand]. When that has run, the client gives
/// its request again: so the last step passes all checks that the first one did.
///
/// Each errand has a thread, for it may wait as long as its client says. Bounded by their number
/// and by the heap that they hold; at the bound one is refused.
///
/// Threads: the event loop's.
final class Errands {
  private static final int MOST_ERRANDS = 64;
  private static final int SHARES = 1024;
  private static final long SHARE_BYTES = Runtime.getRuntime().maxMemory() / 4 / SHARES;

  /// Of the whole process, as the heap is.
  private static final Semaphore ROOM = new Semaphore(SHARES);

  /// The errand of one client. Its shares are its thread's to give back, once it has one.
  private static final class Trip {
    private final Errand errand;
    private final int shares;
    private @Nullable Thread thread;
    private boolean isBack;

    Trip(Errand errand) {
      this.errand = errand;
      this.shares = Math.clamp(errand.heapBytes() / SHARE_BYTES, SHARES / MOST_ERRANDS, SHARES);
    }
  }

  private final Shared shared;
  private final IdentityHashMap<Client, Trip> trips = new IdentityHashMap<>();

  Errands(Shared shared) {
    this.shared = shared;
  }

  /// Has an errand run when all is committed that it may have read; then the client is resumed.
  ///
  /// @throws CommandError if too much is under way
  void start(Client client, Errand errand) {
    Trip trip = new Trip(errand);
    if (!ROOM.tryAcquire(trip.shares)) {
      throw new CommandError(ErrorText.TOO_MANY_ERRANDS);
    }
    trips.put(client, trip);
    long sequence = Math.max(shared.endOfLog(), KeyspaceTxn.INITIAL_STATE);
    client.session().outbox().whenCommitted(sequence, () -> leave(client, trip));
  }

  private void leave(Client client, Trip trip) {
    if (trips.get(client) != trip) {
      return; // the client is gone
    }
    trip.thread =
        shared
            .workers()
            .startApart(
                "errand",
                () -> {
                  trip.errand.run();
                  ROOM.release(trip.shares);
                  client.onLoop(() -> comeBack(client, trip));
                });
  }

  private void comeBack(Client client, Trip trip) {
    if (trips.get(client) == trip) {
      trip.isBack = true;
      client.resume();
    }
  }

  /// Whether the client's errand has yet to come back.
  boolean isAway(Client client) {
    Trip trip = trips.isEmpty() ? null : trips.get(client);
    return trip != null && !trip.isBack;
  }

  /// The errand of the request that the client gives again; null if it gives it for the first time.
  @Nullable Errand of(Client client) {
    Trip trip = trips.get(client);
    return trip == null ? null : trip.errand;
  }

  /// The client's request has been answered, or the client is gone.
  void end(Client client) {
    Trip trip = trips.isEmpty() ? null : trips.remove(client);
    if (trip == null) {
      return;
    }
    if (trip.thread == null) {
      ROOM.release(trip.shares);
    } else {
      trip.thread.interrupt();
    }
  }
}
