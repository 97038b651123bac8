package io.trivet.storage.keyspace;

import io.trivet.storage.store.StoreKey;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.RowLocation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The keys between which large collections were moved or copied by reference, until a checkpoint
/// has stored them (ADR 0077).
///
/// The replay of such a frame needs the source as it was, unless the store has the target already.
/// So a checkpoint's walk skips these keys. It takes all of them at one moment instead, and writes
/// them in one batch, which also copies the rows to their new keys.
///
/// Threads: any. Its monitor is taken after a slot's lock. Invariants: a key is added under its
/// slot's lock, and taken under all of them.
public final class PendingTransfers {

  /// A key in a space.
  public record Name(int space, int slot, Bytes key) {}

  /// A collection has gone from one key to another.
  ///
  /// @param bytes of the rows that a checkpoint has to copy
  public record Transfer(Name source, Name target, boolean isMove, long bytes) {}

  /// Bounds the batch that has all of them.
  private static final int MOST_KEYS = 1024;

  /// The rows are written twice: into a spilled batch, and from there.
  private static final int DISK_FACTOR = 2;

  /// The keys that wait for a checkpoint, each with the bytes of the rows that it will get.
  private final Map<Name, Long> pending = new ConcurrentHashMap<>();

  private final Map<Name, Long> taken = new HashMap<>();

  /// Where the rows come from that the running checkpoint copies to a location.
  private final Map<RowLocation, RowLocation> origins = new HashMap<>();

  private final List<Consumer<Name>> targetListeners = new CopyOnWriteArrayList<>();
  private boolean isVolatile; // set before the keyspace is shared
  private @Nullable PinnedRows pinned;
  private volatile long spareDiskBytes = Long.MAX_VALUE;

  /// Notes a transfer whose frame is about to be appended or applied; both slots are locked.
  public void add(Transfer transfer) {
    targetListeners.forEach(listener -> listener.accept(transfer.target));
    if (!isVolatile) {
      add(pending, transfer);
    }
  }

  private static void add(Map<Name, Long> keys, Transfer transfer) {
    keys.merge(transfer.source, 0L, (bytes, _) -> transfer.isMove ? 0 : bytes);
    keys.put(transfer.target, transfer.bytes);
  }

  /// No checkpoint stores keys (`persistence none`), so none waits for one.
  void makeVolatile() {
    isVolatile = true;
  }

  /// Reports the target of each transfer, under its slot's lock, until the result is run.
  public Runnable onTarget(Consumer<Name> listener) {
    targetListeners.add(listener);
    return () -> targetListeners.remove(listener);
  }

  /// Whether a checkpoint's walk must skip this key, whose slot is locked.
  public boolean isPending(Name name) {
    return pending.containsKey(name);
  }

  /// Whether any key waits for a checkpoint.
  public boolean hasPending() {
    return !pending.isEmpty();
  }

  /// Whether a key of a locked slot waits for a checkpoint.
  public boolean hasPendingIn(int slot) {
    return hasPending() && pending.keySet().stream().anyMatch(name -> name.slot() == slot);
  }

  /// Whether a transaction that has made so many transfers should make no more until the next
  /// checkpoint.
  public boolean isFull(int uncommitted) {
    return pending.size() + 2 * uncommitted >= MOST_KEYS;
  }

  /// Whether the disk has space for all pending copies, those of a transaction, and its next one.
  public synchronized boolean hasDiskSpace(List<Transfer> uncommitted, Transfer next) {
    Map<Name, Long> all = new HashMap<>(pending);
    uncommitted.forEach(each -> add(all, each));
    add(all, next);
    return next.bytes == 0 || DISK_FACTOR * (sum(taken) + sum(all)) <= spareDiskBytes;
  }

  private static long sum(Map<Name, Long> bytes) {
    return bytes.values().stream().mapToLong(Long::longValue).sum();
  }

  /// The disk has so much space left before writes are refused.
  public void spareDiskBytes(long bytes) {
    spareDiskBytes = bytes;
  }

  /// Begins the batch of all pending keys, under all slot locks, and returns them.
  ///
  /// @param rows as the store has them now; released by [#endBatch]
  public synchronized List<Name> beginBatch(PinnedRows rows) {
    pinned = rows;
    taken.putAll(pending);
    pending.clear();
    return List.copyOf(taken.keySet());
  }

  /// The batch copies the rows of a collection to `target`; under its slot's lock.
  public synchronized void relocate(CollectionValue value, RowLocation target) {
    origins.put(target, Objects.requireNonNull(value.location()));
    value.location(target);
  }

  /// Whether a checkpoint has begun the batch, and so may hold former copies of pages.
  public synchronized boolean isBatchOpen() {
    return pinned != null;
  }

  /// The batch has been written, if one was begun.
  public synchronized void endBatch() {
    taken.clear();
    origins.clear();
    if (pinned != null) {
      pinned.release();
      pinned = null;
    }
  }

  /// The batch will not be written, if one was begun. Its keys must be read anew from the store.
  public synchronized void abortBatch() {
    taken.forEach(pending::putIfAbsent);
    endBatch();
  }

  /// Forgets the pending keys and returns them, for a caller that reads them anew from the store.
  public List<Name> discard() {
    List<Name> names = List.copyOf(pending.keySet());
    pending.clear();
    return names;
  }

  /// Where the cold pages of the collection at a key are, for as long as it keeps its
  /// [CollectionValue#location()]; under its slot's lock.
  public PageAddress address(@Nullable RowLocation location, int space, int slot, Bytes key) {
    return location == null ? new PageAddress(prefix(space, slot, key), null) : address(location);
  }

  private synchronized PageAddress address(RowLocation location) {
    RowLocation origin = origins.get(location);
    return origin == null
        ? new PageAddress(prefix(location), null)
        : new PageAddress(prefix(origin), Objects.requireNonNull(pinned).retain());
  }

  private static Bytes prefix(RowLocation location) {
    return prefix(location.space(), location.slot(), location.key());
  }

  private static Bytes prefix(int space, int slot, Bytes key) {
    return Bytes.of(new StoreKey().rows(space, slot, key.array()).copy());
  }
}
