package io.trivet.server.dispatch;

import io.trivet.server.execute.Client;
import io.trivet.server.thread.RootTask;
import io.trivet.storage.memory.RequestBudget;
import java.util.IdentityHashMap;
import java.util.concurrent.TimeUnit;

/// Clients of one event loop whose request was rolled back because others hold the [RequestBudget]
/// (ADR 0124). They wait without a lock, a worker or an admission, so no holder waits for them.
///
/// Threads: the event loop's. Bounded by the clients.
final class BudgetWaits {
  private static final long POLL_MS = 20;

  /// An attempt learns its need only as far as it gets, so it waits for this many times as much.
  private static final int GROWTH = 2;

  /// The request of one client.
  private static final class Wait {
    private long waitedMs;
    private boolean isQueued = true;
  }

  private final RequestBudget budget;
  private final IdentityHashMap<Client, Wait> waits = new IdentityHashMap<>();

  BudgetWaits(RequestBudget budget) {
    this.budget = budget;
  }

  /// Whether a request that has waited so long may wait again.
  static boolean mayWait(long waitedMs) {
    return waitedMs < RequestBudget.MAX_WAIT_MS;
  }

  /// Whether the client's request must not run yet.
  boolean isQueued(Client client) {
    Wait wait = waits.isEmpty() ? null : waits.get(client);
    return wait != null && wait.isQueued;
  }

  /// How long the client's request has waited in all.
  long waitedMs(Client client) {
    Wait wait = waits.isEmpty() ? null : waits.get(client);
    return wait == null ? 0 : wait.waitedMs;
  }

  /// Resumes the client when the budget has room, or for a last attempt when its time is over.
  void park(Client client, long neededBytes, long waitedMs) {
    if (client.session().isGone()) {
      return; // it left while a worker had its request, so nothing would end this wait
    }
    Wait wait = new Wait();
    wait.waitedMs = waitedMs;
    waits.put(client, wait);
    pollLater(client, wait, Math.max(0, budget.limitBytes() - GROWTH * neededBytes));
  }

  private void pollLater(Client client, Wait wait, long maxUsedBytes) {
    Runnable poll = RootTask.of(() -> poll(client, wait, maxUsedBytes));
    var _ = client.loop().schedule(poll, POLL_MS, TimeUnit.MILLISECONDS);
  }

  private void poll(Client client, Wait wait, long maxUsedBytes) {
    if (waits.get(client) != wait) {
      return; // the client is gone
    }
    wait.waitedMs += POLL_MS;
    if (budget.usedBytes() > maxUsedBytes && mayWait(wait.waitedMs)) {
      pollLater(client, wait, maxUsedBytes);
    } else {
      wait.isQueued = false;
      client.retry();
    }
  }

  /// The client's request has been answered or accepted, or the client is gone.
  void end(Client client) {
    if (!waits.isEmpty()) {
      waits.remove(client);
    }
  }
}
