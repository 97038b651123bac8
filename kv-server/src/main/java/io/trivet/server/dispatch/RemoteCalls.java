package io.trivet.server.dispatch;

import io.trivet.server.command.RemoteCallHandler.RemoteCall;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.txn.KeyspaceTxn;
import java.util.IdentityHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Clients of one event loop whose command waits for a [RemoteCall]. When that has run, the client
/// gives its request again: so the last step passes all checks that the first one did.
///
/// Each remote call has a thread, for it may wait as long as its client says. Bounded by their
/// number and by the heap that they hold; at the bound one is refused.
///
/// Threads: the event loop's.
final class RemoteCalls {
  private static final int MOST_CALLS = 64;
  private static final int SHARES = 1024;
  private static final long SHARE_BYTES = Runtime.getRuntime().maxMemory() / 4 / SHARES;

  /// Of the whole process, as the heap is.
  private static final Semaphore ROOM = new Semaphore(SHARES);

  /// The remote call of one client. Its shares are its thread's to give back, once it has one.
  private static final class Pending {
    private final RemoteCall remoteCall;
    private final int shares;
    private @Nullable Thread thread;
    private boolean isDone;

    Pending(RemoteCall remoteCall) {
      this.remoteCall = remoteCall;
      this.shares = Math.clamp(remoteCall.heapBytes() / SHARE_BYTES, SHARES / MOST_CALLS, SHARES);
    }
  }

  private final ExecutionServices services;
  private final IdentityHashMap<Client, Pending> calls = new IdentityHashMap<>();

  RemoteCalls(ExecutionServices services) {
    this.services = services;
  }

  /// Has a remote call run when all is committed that it may have read; then the client is resumed.
  ///
  /// @throws CommandError if too much is under way
  void start(Client client, RemoteCall remoteCall) {
    Pending pending = new Pending(remoteCall);
    if (!ROOM.tryAcquire(pending.shares)) {
      throw new CommandError(ErrorText.TOO_MANY_ERRANDS);
    }
    calls.put(client, pending);
    long sequence = Math.max(services.endOfLog(), KeyspaceTxn.INITIAL_STATE);
    client.session().outbox().whenCommitted(sequence, () -> launch(client, pending));
  }

  private void launch(Client client, Pending pending) {
    if (calls.get(client) != pending) {
      return; // the client is gone
    }
    pending.thread =
        services
            .workers()
            .startApart(
                "remote-call",
                () -> {
                  pending.remoteCall.run();
                  ROOM.release(pending.shares);
                  client.onLoop(() -> completed(client, pending));
                });
  }

  private void completed(Client client, Pending pending) {
    if (calls.get(client) == pending) {
      pending.isDone = true;
      client.resume();
    }
  }

  /// Whether the client's remote call has yet to come back.
  boolean isRunning(Client client) {
    Pending pending = calls.isEmpty() ? null : calls.get(client);
    return pending != null && !pending.isDone;
  }

  /// The remote call of the request that the client gives again; null if it gives it for the first
  /// time.
  @Nullable RemoteCall of(Client client) {
    Pending pending = calls.get(client);
    return pending == null ? null : pending.remoteCall;
  }

  /// The client's request has been answered, or the client is gone.
  void end(Client client) {
    Pending pending = calls.isEmpty() ? null : calls.remove(client);
    if (pending == null) {
      return;
    }
    if (pending.thread == null) {
      ROOM.release(pending.shares);
    } else {
      pending.thread.interrupt();
    }
  }
}
