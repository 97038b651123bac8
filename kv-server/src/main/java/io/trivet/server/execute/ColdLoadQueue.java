package io.trivet.server.execute;

import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.memory.RequestBudget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Loads that a reader with a bound refused: they are tried again whenever one of its loads is
/// done.
///
/// Bounded by the number of connections and workers, each of which waits for one load (I36).
///
/// Threads: any. Invariants: while loads wait here the reader is at something, whose end is heard
/// after the refusal: so none is forgotten.
public final class ColdLoadQueue implements ColdLoader {

  /// A reader that may have too much to do.
  @FunctionalInterface
  public interface Reader {
    /// Begins a load, whose completion may come on any thread, also before this returns.
    ///
    /// @return false, without a completion to come, while it has other loads and takes no more
    boolean load(List<ColdKey> keys, long maxBytes, Completion completion);
  }

  private record Waiting(List<ColdKey> keys, long maxBytes, Completion completion) {}

  /// A key's objects in the miss, the load and [ColdReads].
  private static final int KEY_BYTES = 200;

  private final Reader reader;
  private final RequestBudget budget;
  private final Deque<Waiting> waiting = new ArrayDeque<>(); // Threads: under its own lock
  private boolean isOffering; // Threads: likewise
  private volatile int waitingLoads;

  /// @param budget is charged for the keys of a load, whose request has no transaction meanwhile
  public ColdLoadQueue(Reader reader, RequestBudget budget) {
    this.reader = reader;
    this.budget = budget;
  }

  /// What a request holds while it waits for these keys, about.
  static long heapBytes(List<ColdKey> keys) {
    long bytes = 0;
    for (ColdKey key : keys) {
      bytes += KEY_BYTES + key.key().length();
    }
    return bytes;
  }

  @Override
  public void load(List<ColdKey> keys, long maxBytes, Completion completion) {
    RequestBudget.Account account = budget.newAccount();
    account.hold(heapBytes(keys));
    Waiting load =
        new Waiting(
            keys,
            maxBytes,
            failure -> {
              account.hold(0);
              completion.done(failure);
            });
    if (waitingLoads == 0 && offer(load)) {
      return;
    }
    synchronized (waiting) {
      waiting.addLast(load);
      waitingLoads = waiting.size();
    }
    offerWaiting(); // what was done before it could be seen here is told to nobody
  }

  private void offerWaiting() {
    if (waitingLoads == 0) {
      return;
    }
    synchronized (waiting) {
      if (isOffering) {
        return; // a load was done within its offer: the loop below goes on, at the same depth
      }
      isOffering = true;
      for (Waiting next = waiting.pollFirst(); next != null; next = waiting.pollFirst()) {
        if (!offer(next)) {
          waiting.addFirst(next);
          break;
        }
      }
      isOffering = false;
      waitingLoads = waiting.size();
    }
  }

  private boolean offer(Waiting load) {
    return reader.load(
        load.keys,
        load.maxBytes,
        failure -> {
          load.completion.done(failure);
          offerWaiting();
        });
  }
}
