package io.trivet.storage.cold;

import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.DeferredKeys;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.PendingTransfers.Name;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.TierException;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads many cold keys at a time, side by side.
///
/// Threads: one asks, the executor's load.
public final class BulkLoad {
  private static final Logger LOG = LoggerFactory.getLogger(BulkLoad.class);
  private static final long TIER_RETRY_NS = 200_000_000;

  /// Keys are spread over so many pieces before a piece gets a second one: on a slow disk each
  /// piece can have a thread.
  private static final int LEAST_PIECES = 64;

  private static final int MOST_PIECE_KEYS = 8;

  /// Of both trees of a collection. Pages may be evicted as fast as they are read.
  private static final int MOST_LEVELS = 10;

  private final Residence residence;
  private final ReadRoom room;
  private final StoredEntries entries;
  private final StoredEntries prefetched;
  private final DeferredKeys deferred;
  private final Executor executor;
  private final Clock clock;

  /// Notes a key whose remote value cannot be read; returns false if the load has to fail.
  private BiPredicate<ColdKey, TierException> skip;

  private Predicate<ColdKey> isSkipped;
  private long loadedKeys;
  private volatile boolean waitsForTier = true;

  /// The threads that load, for an owner who ends them.
  @FunctionalInterface
  public interface Loaders extends Executor, AutoCloseable {
    /// Waits until they have ended.
    @Override
    default void close() {}
  }

  /// Loads whatever room it needs.
  public BulkLoad(Keyspace keyspace, CheckpointStore store, Executor executor, Clock clock) {
    this(keyspace, store, ReadRoom.UNBOUNDED, executor, clock);
  }

  /// @param room may have a load wait, and refuses none
  public BulkLoad(
      Keyspace keyspace, CheckpointStore store, ReadRoom room, Executor executor, Clock clock) {
    this.residence = new Residence(keyspace);
    this.room = room;
    this.deferred = keyspace.deferred();
    this.skip = (key, _) -> deferred.add(key);
    this.isSkipped = deferred::contains;
    this.entries = new StoredEntries(store, residence, room);
    this.prefetched = new StoredEntries(store, residence, new PrefetchRoom(keyspace));
    this.executor = executor;
    this.clock = clock;
  }

  /// Lets [#whileCold] fail on a remote value that it cannot read, instead of deferring its key.
  ///
  /// @param unreadable gets those keys, on any thread
  /// @param lost gets those of them with a missing or corrupt pack
  public BulkLoad withoutDeferral(Set<Name> unreadable, Set<Name> lost) {
    skip =
        (key, failure) -> {
          Name name = new Name(key.space(), key.slot(), key.key());
          unreadable.add(name);
          if (failure.isCorrupt()) {
            lost.add(name);
          }
          return true;
        };
    isSkipped = key -> unreadable.contains(new Name(key.space(), key.slot(), key.key()));
    return this;
  }

  /// Keys that were looked for.
  public long loadedKeys() {
    return loadedKeys;
  }

  /// Brings as many pages into memory as it has room for, level by level.
  ///
  /// @param nextLevel names the pages to read next
  public void prefetchPages(Supplier<Set<ColdKey>> nextLevel) throws IOException {
    Set<ColdKey> before = Set.of();
    for (int level = 0; level < MOST_LEVELS; level++) {
      Set<ColdKey> missing = nextLevel.get();
      if (missing.isEmpty() || missing.equals(before)) {
        return;
      }
      prefetch(missing);
      before = missing;
    }
  }

  /// The clock by which loaded keys count as used.
  public long nowMs() {
    return clock.wallMs();
  }

  /// Waits while memory is too full, if somebody makes room.
  public void awaitRoom() throws StoreException {
    room.take(0, true);
  }

  /// Applies a frame, and loads what it misses. Room is made once, and what was loaded stays until
  /// the frame is applied: if its keys are more than there is room for, one would have to go for
  /// the other, for ever.
  ///
  /// @param application does nothing if it throws a [ColdMissException]
  /// @param makeRoom lets go what is not needed any more
  public void whileCold(Runnable application, Runnable makeRoom) throws IOException {
    List<ColdKey> kept = new ArrayList<>(0);
    try {
      while (true) {
        try {
          application.run();
          return;
        } catch (ColdMissException e) {
          if (e.keys().stream().anyMatch(isSkipped)) {
            throw TierException.unavailable(
                "a split or a change of the placement rules needs a remote value");
          }
          if (kept.isEmpty()) {
            makeRoom.run();
            awaitRoom();
          }
          e.keys().forEach(residence::keep);
          kept.addAll(e.keys());
          load(e.keys(), entries, room);
        }
      }
    } finally {
      kept.forEach(residence::release);
    }
  }

  /// [#whileCold] for a running standby, which waits for the object store if it can neither apply
  /// nor defer the frame.
  public void untilApplied(Runnable application, Runnable makeRoom) throws IOException {
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        whileCold(application, makeRoom);
        return;
      } catch (TierException e) {
        if (!deferred.isEnabled() || !waitsForTier) {
          throw e;
        }
        if (isFirst) {
          LOG.warn(
              "this standby cannot continue without a remote value. See kv tier status reason={}",
              e.getMessage());
        }
        LockSupport.parkNanos(TIER_RETRY_NS);
      }
    }
  }

  /// Lets [#untilApplied] fail instead of waiting, from now on. Any thread.
  public void stopWaitingForTier() {
    waitsForTier = false;
  }

  /// Brings as many keys into memory as it has room for. The others are missed again.
  public void prefetch(Collection<ColdKey> keys) throws IOException {
    load(keys, prefetched, ReadRoom.UNBOUNDED);
  }

  /// @param pause may have each piece after the first wait until memory has room
  private void load(Collection<ColdKey> keys, StoredEntries from, ReadRoom pause)
      throws IOException {
    long nowMs = clock.wallMs();
    List<ColdKey> all = List.copyOf(keys);
    int pieceKeys = Math.clamp(all.size() / LEAST_PIECES, 1, MOST_PIECE_KEYS);
    List<CompletableFuture<Void>> pieces = new ArrayList<>();
    for (int first = 0; first < all.size(); first += pieceKeys) {
      List<ColdKey> piece = all.subList(first, Math.min(all.size(), first + pieceKeys));
      pieces.add(start(piece, from, first == 0 ? ReadRoom.UNBOUNDED : pause, nowMs));
    }
    loadedKeys += keys.size();
    await(pieces);
  }

  private CompletableFuture<Void> start(
      List<ColdKey> piece, StoredEntries from, ReadRoom pause, long nowMs) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            pause.goOn();
            from.load(
                piece, nowMs, (key, failure) -> from.equals(prefetched) || skip.test(key, failure));
          } catch (StoreException e) {
            if (!(e.getCause() instanceof MemoryFullException)) {
              throw new CompletionException(e);
            }
          }
        },
        executor);
  }

  /// Waits for all, so that none is left behind when one has failed. The last comes first: it ends
  /// last, so the caller is woken about once.
  private static void await(List<CompletableFuture<Void>> pieces) throws IOException {
    StoreException failure = null;
    for (CompletableFuture<Void> piece : pieces.reversed()) {
      try {
        piece.join();
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof StoreException failed)) {
          throw e;
        }
        failure = failed;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
