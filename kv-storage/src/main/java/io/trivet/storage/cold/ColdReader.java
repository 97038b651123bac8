package io.trivet.storage.cold;

import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdKeys;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.Residence;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.Bytes;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Brings cold keys into memory, on threads of its own so that nobody else waits for the disk.
///
/// Threads: any. The queue has a bound, at which [#load] refuses.
public final class ColdReader implements ColdKeys, AutoCloseable {

  /// No guess is read when a request has taken so long.
  static final long GUESSING_NS = 300_000;

  /// Guesses that come to more could push each other out of memory before they are used.
  private static final int GUESSED_BYTES = 256 << 10;

  private final Keyspace keyspace;
  private final StoredEntries entries;
  private final StoredEntries intoFreeRoom;
  private final CheckpointStore store;
  private final Clock clock;
  private final int maxQueuedKeys;
  private final LongConsumer durations;
  private final Queue<Request> queue = new ArrayDeque<>();
  private final List<Thread> workers = new ArrayList<>();
  private final LongAdder loadedKeys = new LongAdder();
  private int queuedKeys;
  private boolean isClosed;

  /// Hears that a request is done. Threads: one of the reader's; must not block.
  @FunctionalInterface
  public interface Completion {
    /// The request is done.
    ///
    /// @param failure null if memory now knows the keys; else nothing is known about them
    void done(@Nullable StoreException failure);
  }

  private record Request(List<ColdKey> keys, long queuedNs, Completion completion) {}

  public ColdReader(Keyspace keyspace, CheckpointStore store, Clock clock, int maxQueuedKeys) {
    this(keyspace, store, ReadRoom.UNBOUNDED, clock, maxQueuedKeys, durationNs -> {});
  }

  /// @param room for what is read
  /// @param durations hears how long each request took, on the threads that read
  public ColdReader(
      Keyspace keyspace,
      CheckpointStore store,
      ReadRoom room,
      Clock clock,
      int maxQueuedKeys,
      LongConsumer durations) {
    this.keyspace = keyspace;
    this.durations = durations;
    this.entries = new StoredEntries(store, new Residence(keyspace), room);
    this.intoFreeRoom =
        new StoredEntries(store, new Residence(keyspace), new PrefetchRoom(keyspace));
    this.store = store;
    this.clock = clock;
    this.maxQueuedKeys = maxQueuedKeys;
  }

  /// Starts the reading threads.
  public void start(int threads, ThreadFactory factory) {
    for (int i = 0; i < threads; i++) {
      Thread worker = factory.newThread(this::work);
      worker.setName("cold-read-" + i);
      workers.add(worker);
      worker.start();
    }
  }

  /// Loads keys in the background; `completion` is called when memory knows all of them. A key may
  /// miss again at once if it was evicted meanwhile: the caller just asks anew.
  ///
  /// @return false, without a completion to come, if too much is waiting: try again when a load is
  ///   done
  public boolean load(List<ColdKey> keys, Completion completion) {
    synchronized (queue) {
      if (!isClosed) {
        if (queuedKeys > 0 && queuedKeys + keys.size() > maxQueuedKeys) {
          return false;
        }
        queuedKeys += keys.size();
        queue.add(new Request(List.copyOf(keys), clock.monotonicNs(), completion));
        queue.notify();
        return true;
      }
    }
    completion.done(new StoreException("storage is closing", null));
    return true;
  }

  /// Loads keys on the caller's thread, which is never an event loop. Guesses come last.
  public void loadNow(List<ColdKey> keys) throws StoreException {
    long beganNs = clock.monotonicNs();
    int needed = keys.size();
    while (needed > 0 && keys.get(needed - 1).isGuess()) {
      needed--;
    }
    entries.load(keys.subList(0, needed), clock.wallMs());
    loadedKeys.add(needed);
    loadGuesses(keys.subList(needed, keys.size()), beganNs);
  }

  /// Loads a key on this thread if memory has room for it as it is; returns whether it had.
  public boolean loadIfRoom(ColdKey key) throws StoreException {
    return loadIfRoom(key, intoFreeRoom);
  }

  private boolean loadIfRoom(ColdKey key, StoredEntries source) throws StoreException {
    try {
      source.load(List.of(key), clock.wallMs());
    } catch (StoreException e) {
      if (e.getCause() instanceof MemoryFullException) {
        return false;
      }
      throw e;
    }
    loadedKeys.increment();
    return true;
  }

  /// With a room of its own: another reader may have its turn there, and wait for this slot.
  @Override
  public boolean loadHeld(ColdKey key) {
    long overdraftBytes = key.blocks().isEmpty() ? 0 : PrefetchRoom.PAGE_OVERDRAFT_BYTES;
    try {
      return loadIfRoom(
          key,
          new StoredEntries(
              store, new Residence(keyspace), new PrefetchRoom(keyspace, overdraftBytes)));
    } catch (StoreException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// {@inheritDoc}
  ///
  /// @throws UncheckedIOException with a [StoreException] if the store cannot be read
  @Override
  public void visit(int space, int slot, long fromOrder, long toOrder, Visitor visitor) {
    byte[] from = StoreKey.entriesFrom(space, slot, fromOrder);
    byte[] to = StoreKey.entriesFrom(space, slot, toOrder);
    try (StoreCursor cursor = store.cursor(from, to)) {
      while (cursor.next()) {
        byte[] row = cursor.key();
        EntryRow entry = EntryRow.read(cursor.valueStart(EntryRow.START_BYTES));
        if (row.length < StoreKey.ENTRY_KEY_AT || entry == null) {
          throw new CorruptStoreException(
              store.describe(),
              "space %d, slot %d: an invalid entry row".formatted(space, slot),
              null);
        }
        byte[] key = Arrays.copyOfRange(row, StoreKey.ENTRY_KEY_AT, row.length);
        long order = StoreKey.readOrder(row);
        if (!visitor.key(order, Bytes.of(key), entry.kind(), entry.expiresAtMs())) {
          return;
        }
      }
    } catch (StoreException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Keys that were looked for in the store.
  public long loadedKeys() {
    return loadedKeys.sum();
  }

  /// Ends the threads after what they are at; requests that still wait fail.
  @Override
  public void close() {
    List<Request> left;
    synchronized (queue) {
      isClosed = true;
      left = List.copyOf(queue);
      queue.clear();
      queuedKeys = 0;
      queue.notifyAll();
    }
    left.forEach(
        request -> request.completion.done(new StoreException("storage is closing", null)));
    for (Thread worker : workers) {
      join(worker);
    }
  }

  private void work() {
    try {
      for (Request next = take(); next != null; next = take()) {
        StoreException failure = load(next.keys);
        durations.accept(clock.monotonicNs() - next.queuedNs);
        next.completion.done(failure);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits for a request; null at the end.
  private @Nullable Request take() throws InterruptedException {
    synchronized (queue) {
      while (queue.isEmpty() && !isClosed) {
        queue.wait();
      }
      Request next = queue.poll();
      queuedKeys -= next == null ? 0 : next.keys.size();
      return next;
    }
  }

  private @Nullable StoreException load(List<ColdKey> keys) {
    try {
      loadNow(keys);
      return null;
    } catch (StoreException e) {
      return e;
    }
  }

  /// Guesses spare the way to this reader and back, which counts only where a read takes no longer.
  /// So they end soon on a slow disk, and keep those who wait behind them for a moment at most.
  private void loadGuesses(List<ColdKey> guesses, long beganNs) {
    long bytes = 0;
    for (ColdKey guess : guesses) {
      if (bytes >= GUESSED_BYTES || clock.monotonicNs() - beganNs >= GUESSING_NS) {
        return;
      }
      loadedKeys.increment();
      try {
        bytes += entries.loadEntry(guess, clock.wallMs());
      } catch (StoreException _) {
        return; // who needs the key has it read again, and hears why that fails
      }
    }
  }

  private static void join(Thread worker) {
    try {
      worker.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
