package io.trivet.storage.cold;

import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdKeys;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.PendingTransfers.Name;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.RemoteReads;
import io.trivet.storage.store.RemoteRowException;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.store.TierException;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.Bytes;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Brings cold keys into memory, on threads of its own so that nobody else waits for the disk.
///
/// Threads: any. The queue has a bound, at which [#load] refuses.
public final class ColdReader implements ColdKeys, AutoCloseable {

  private static final int REMOTE_THREADS = 64;

  private final Keyspace keyspace;
  private final StoredEntries entries;
  private final StoredEntries intoFreeRoom;
  private final CheckpointStore store;
  private final Clock clock;
  private final int maxQueuedKeys;
  private final LongConsumer durations;
  private final ReadPool pool;
  private final ColdLoad.Source source;

  /// Takes over the requests that meet a remote value, so that local reads never queue behind them.
  private final ColdLoad.@Nullable Source remote;

  private final LongAdder loadedKeys = new LongAdder();
  private final AtomicInteger queuedKeys = new AtomicInteger();
  private final Semaphore backgroundLoads = new Semaphore(REMOTE_THREADS / 4);
  private @Nullable ColdReader background;

  /// Hears that a request is done. Threads: one of the reader's; must not block.
  @FunctionalInterface
  public interface Completion {
    /// The request is done.
    ///
    /// @param failure null if memory now knows the keys; else nothing is known about them
    void done(@Nullable StoreException failure);
  }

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
    this.pool = new ReadPool("cold-read", clock);
    this.source = source(pool, store.with(RemoteReads.REFUSE), room);
    this.remote = store.isTiered() ? source(new ReadPool("remote-read", clock), store, room) : null;
  }

  private ColdLoad.Source source(ReadPool threads, CheckpointStore view, ReadRoom room) {
    Residence residence = new Residence(keyspace);
    return new ColdLoad.Source(
        threads,
        new RunningReads(),
        new PartialLoads(),
        view,
        new StoredEntries(view, residence, room),
        residence,
        room,
        clock,
        loadedKeys);
  }

  /// Starts the first reading thread; more follow when reads need them.
  public void start(ReaderThreads threads, ThreadFactory factory) {
    pool.start(threads, factory);
    if (remote != null) {
      remote.pool().start(ReaderThreads.fixed(REMOTE_THREADS), factory);
    }
  }

  /// Loads keys in the background; `completion` is called when memory knows all of them. A key may
  /// miss again at once if it was evicted meanwhile: the caller just asks anew.
  ///
  /// @param keys guesses come last. While the disk is slow they are read side by side
  /// @return false, without a completion to come, if too much is waiting: try again when a load is
  ///   done
  public boolean load(List<ColdKey> keys, Completion completion) {
    return load(keys, Long.MAX_VALUE, completion);
  }

  /// The same for a request that can also use its keys a few at a time.
  ///
  /// @param maxBytes once the values other than the largest exceed this, the rest is not read, and
  ///   the load fails with a [MemoryFullException] as its cause
  public boolean load(List<ColdKey> keys, long maxBytes, Completion completion) {
    int count = keys.size();
    if (count == 0) {
      completion.done(null);
      return true;
    }
    int queued = queuedKeys.getAndUpdate(now -> mayQueue(now, count) ? now + count : now);
    if (!mayQueue(queued, count)) {
      return false;
    }
    long queuedNs = clock.monotonicNs();
    Runnable dequeue = () -> queuedKeys.addAndGet(-count);
    Completion measured =
        failure -> {
          durations.accept(clock.monotonicNs() - queuedNs);
          completion.done(failure);
        };
    Completion local =
        failure -> {
          if (remote != null && failure instanceof RemoteRowException) {
            offer(remote, keys, maxBytes, () -> {}, measured);
          } else {
            measured.done(failure == null && hasDeferred(keys) ? deferredFailure(keys) : failure);
          }
        };
    offer(source, keys, maxBytes, dequeue, local);
    return true;
  }

  private static void offer(
      ColdLoad.Source from,
      List<ColdKey> keys,
      long maxBytes,
      Runnable onBegin,
      Completion completion) {
    if (!from.pool().offer(new ColdLoad(from, keys, maxBytes, onBegin, completion))) {
      onBegin.run();
      completion.done(ColdLoad.closing());
    }
  }

  private boolean hasDeferred(List<ColdKey> keys) {
    return !keyspace.deferred().isEmpty()
        && keys.stream().anyMatch(key -> !key.isGuess() && keyspace.deferred().contains(key));
  }

  private TierException deferredFailure(List<ColdKey> keys) {
    return keys.stream()
            .anyMatch(key ->
                !key.isGuess()
                    && keyspace.deferred().isLost(new Name(key.space(), key.slot(), key.key())))
        ? TierException.lostKey()
        : TierException.unavailable("the key has changes that wait for its remote value");
  }

  private boolean mayQueue(int queued, int count) {
    return queued == 0 || queued + count <= maxQueuedKeys;
  }

  /// A preloader on this reader's threads.
  public KeyPreloader preloader(BooleanSupplier hasSpareMemory) {
    StoredEntries withValues =
        new StoredEntries(store, store, new Residence(keyspace), new PrefetchRoom(keyspace));
    return new KeyPreloader(
        keyspace,
        withValues,
        remote == null ? pool : remote.pool(),
        clock,
        loadedKeys,
        hasSpareMemory);
  }

  /// Loads keys one after another on the caller's thread, which is never an event loop.
  public void loadNow(List<ColdKey> keys) throws StoreException {
    if (hasDeferred(keys)) {
      throw deferredFailure(keys);
    }
    entries.load(keys, clock.wallMs());
    loadedKeys.add(keys.size());
  }

  /// Lets [#loadIfRoom] pass a remote key to another reader and return false, instead of failing
  /// (O7).
  public void fetchInBackground(ColdReader reader) {
    background = reader;
  }

  /// Loads a key on this thread if memory has room for it as it is; returns whether it had.
  public boolean loadIfRoom(ColdKey key) throws StoreException {
    try {
      return loadIfRoom(key, intoFreeRoom);
    } catch (RemoteRowException e) {
      if (background == null) {
        throw e;
      }
      if (backgroundLoads.tryAcquire()
          && !background.load(List.of(key), _ -> backgroundLoads.release())) {
        backgroundLoads.release();
      }
      return false;
    }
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
    return loadHeld(key, store, ownRoom(key));
  }

  @Override
  public boolean loadHeldLocally(ColdKey key) {
    return loadHeld(key, source.store(), ownRoom(key));
  }

  private ReadRoom ownRoom(ColdKey key) {
    return new PrefetchRoom(
        keyspace, key.blocks().isEmpty() ? 0 : PrefetchRoom.PAGE_OVERDRAFT_BYTES);
  }

  private boolean loadHeld(ColdKey key, CheckpointStore view, ReadRoom room) {
    try {
      return loadIfRoom(key, new StoredEntries(view, new Residence(keyspace), room));
    } catch (TierException | RemoteRowException _) {
      return false; // the miss rolls the transaction back, and its load reports the error
    } catch (StoreException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public boolean loadFewHeld(ColdKey pages) {
    return loadHeld(pages, store, ReadRoom.UNBOUNDED);
  }

  /// {@inheritDoc}
  ///
  /// @throws UncheckedIOException with a [StoreException] if the store cannot be read
  @Override
  public void visit(int space, int slot, long fromOrder, long toOrder, Visitor visitor) {
    visitRows(
        space,
        slot,
        fromOrder,
        toOrder,
        (order, key, entry, _) -> visitor.key(order, key, entry.kind(), entry.expiresAtMs()));
  }

  @Override
  public void visitSizes(
      int space, int slot, long fromOrder, long toOrder, Predicate<ColdKeys.SizedKey> visitor) {
    StoredSizes sizes = new StoredSizes(store, space, slot);
    visitRows(
        space,
        slot,
        fromOrder,
        toOrder,
        (order, key, entry, cursor) -> {
          long bytes = sizes.of(key, entry, cursor);
          return visitor.test(
              new ColdKeys.SizedKey(order, key, entry.kind(), entry.expiresAtMs(), bytes));
        });
  }

  /// Takes the start of each entry row, with the cursor at that row; returns false to stop.
  @FunctionalInterface
  private interface RowVisitor {
    boolean row(long order, Bytes key, EntryRow start, StoreCursor cursor) throws StoreException;
  }

  private void visitRows(int space, int slot, long fromOrder, long toOrder, RowVisitor visitor) {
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
        if (!visitor.row(order, Bytes.of(key), entry, cursor)) {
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
    source.partial().close();
    pool.close();
    if (remote != null) {
      remote.partial().close();
      remote.pool().close();
    }
  }
}
