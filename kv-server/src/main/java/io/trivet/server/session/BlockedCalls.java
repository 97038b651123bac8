package io.trivet.server.session;

import io.trivet.server.thread.RootTask;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// Who waits for which key, in the order of arrival.
///
/// A call is registered under the slot locks under which its attempt found nothing, so no change of
/// the key goes unseen. Bounded by the number of connections: each waits for one call.
///
/// Threads: any.
public final class BlockedCalls {

  private record Key(int database, Bytes key) {}

  /// Has at most one task queued, however often its key changes.
  private static final class Listener {
    private final AtomicBoolean isQueued = new AtomicBoolean();
    private final Executor executor;
    private final Runnable changed;

    Listener(Executor executor, Runnable changed) {
      this.executor = executor;
      this.changed = changed;
    }

    void signal() {
      if (isQueued.compareAndSet(false, true)) {
        executor.execute(
            RootTask.of(() -> {
              isQueued.set(false);
              changed.run();
            }));
      }
    }
  }

  private final ConcurrentHashMap<Key, List<BlockedCall>> byKey = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Key, Listener> listeners = new ConcurrentHashMap<>();

  /// Of calls and listeners.
  private final AtomicInteger count = new AtomicInteger();

  /// True if nobody waits for anything: the hot path looks no further.
  public boolean isEmpty() {
    return count.get() == 0;
  }

  public void add(BlockedCall call) {
    count.incrementAndGet();
    for (Bytes key : call.keys()) {
      byKey.compute(
          new Key(call.databaseIndex(), key),
          (_, calls) -> {
            List<BlockedCall> all = calls == null ? new ArrayList<>(1) : calls;
            if (!all.contains(call)) {
              all.add(call);
            }
            return all;
          });
    }
  }

  public void remove(BlockedCall call) {
    count.decrementAndGet();
    for (Bytes key : call.keys()) {
      byKey.computeIfPresent(
          new Key(call.databaseIndex(), key),
          (_, calls) -> {
            calls.remove(call);
            return calls.isEmpty() ? null : calls;
          });
    }
  }

  /// Those who wait for a key, first come first.
  public List<BlockedCall> waitingFor(int database, Bytes key) {
    List<BlockedCall> found = new ArrayList<>();
    byKey.computeIfPresent(
        new Key(database, key),
        (_, calls) -> {
          found.addAll(calls);
          return calls;
        });
    return found;
  }

  /// All who wait; those who wait for one and the same key in their order.
  public Set<BlockedCall> all() {
    Set<BlockedCall> found = new LinkedHashSet<>();
    byKey.keySet().forEach(key -> found.addAll(waitingFor(key.database(), key.key())));
    return found;
  }

  /// Reports the changes of a key on behalf of clients that wait on other shards (ADR 0095). A key
  /// has one listener; a new epoch's replaces that of the old one.
  ///
  /// @return ends the reports; to be run once
  public Runnable listen(int database, Bytes key, Executor executor, Runnable changed) {
    Key name = new Key(database, key);
    Listener listener = new Listener(executor, changed);
    count.incrementAndGet();
    listeners.put(name, listener);
    return () -> {
      count.decrementAndGet();
      listeners.remove(name, listener);
    };
  }

  /// Tells the listener of a key that a transaction is changing it.
  public void signal(int database, Bytes key) {
    Listener listener = listeners.isEmpty() ? null : listeners.get(new Key(database, key));
    if (listener != null) {
      listener.signal();
    }
  }

  /// The same for all keys.
  public void signalAll() {
    listeners.values().forEach(Listener::signal);
  }
}
