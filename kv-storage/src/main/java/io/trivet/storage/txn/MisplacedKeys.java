package io.trivet.storage.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the keys of a primary that other placement rules would give another slot, while commands
/// go on (ADR 0131).
///
/// It scans each database once, and observes all writes from before that scan until it is closed.
/// Keys are noted by their space, so a flush or swap does not disturb it. Expired keys count,
/// because nothing could delete them from their old slot.
///
/// Threads: any; [#scanSome] on one that may read the disk. One per keyspace at a time.
public final class MisplacedKeys implements AutoCloseable {
  private static final int KEYS_PER_STEP = 10_000;
  private static final int KEYS_PER_LOAD = 256;
  private static final long MAX_NAME_BYTES = 4 << 20;

  private record Name(int space, Bytes key) {}

  private final Keyspace keyspace;
  private final PlacementRules current;
  private final PlacementRules target;
  private final int maxKeys;
  private final Set<Name> names = ConcurrentHashMap.newKeySet();
  private final AtomicLong nameBytes = new AtomicLong();
  private final Keyspace.WriteObserver observer = this::note;
  private volatile boolean hasTooMany;
  private volatile boolean isScanned;

  /// Null before the first step.
  @GuardedBy("this")
  private @Nullable Deque<Space> unscanned;

  @GuardedBy("this")
  private long cursor;

  /// Null until the scan is done.
  @GuardedBy("this")
  private @Nullable Iterator<DatabaseKey> unloaded;

  @GuardedBy("this")
  private List<DatabaseKey> missed = List.of();

  @GuardedBy("this")
  private long contentBytes;

  /// Begins to observe the writes.
  public MisplacedKeys(Keyspace keyspace, PlacementRules target, int maxKeys) {
    this.keyspace = keyspace;
    this.current = keyspace.rules();
    this.target = target;
    this.maxKeys = maxKeys;
    this.isScanned = current.patterns().equals(target.patterns());
    keyspace.observeWrites(observer);
  }

  /// The rules for which it searches.
  public PlacementRules target() {
    return target;
  }

  private void note(int space, Bytes key, boolean exists) {
    int slot = current.slotOf(key);
    // After a forced start, the checkpoint may have a key in its new slot already.
    if (hasTooMany || slot == target.slotOf(key) || keyspace.droppedSlots().has(space, slot)) {
      return;
    }
    Name name = new Name(space, key);
    if (exists ? names.add(name) : names.remove(name)) {
      long bytes = nameBytes.addAndGet(exists ? key.length() : -key.length());
      if (bytes > MAX_NAME_BYTES || names.size() > maxKeys) {
        hasTooMany = true;
      }
    }
  }

  /// Scans the next keys, unless it [is done][#isDone].
  public synchronized void scanSome() {
    keyspace.deferred().requireNone();
    if (isDone()) {
      return;
    }
    try (OwnedTxn txn = OwnedTxn.unlogged(keyspace)) {
      txn.begin(0, 0); // at that time, nothing has expired
      txn.inspect();
      if (unscanned == null) {
        unscanned = spaces(txn);
      }
      Space space = unscanned.peekFirst();
      if (space != null) {
        cursor =
            KeyspaceScan.ofSpace(txn, space)
                .scan(cursor, KEYS_PER_STEP, (key, _, _) -> note(space.id(), key, true));
      }
      if (cursor == 0) {
        unscanned.pollFirst();
      }
      isScanned = unscanned.isEmpty();
    }
  }

  /// The locks also wait for each transaction that began to commit before it could be observed.
  private Deque<Space> spaces(OwnedTxn txn) {
    txn.lockAll();
    try {
      return IntStream.range(0, keyspace.databaseCount())
          .mapToObj(keyspace.databases()::space)
          .filter(space -> space.liveKeys() > 0)
          .collect(Collectors.toCollection(ArrayDeque::new));
    } finally {
      txn.unlock();
    }
  }

  /// After the scan, brings the next keys into memory, so that the shard need not be reserved while
  /// they are read. Each key is asked for once.
  ///
  /// @return whether all have been asked for
  /// @throws ColdMissException with the keys to load before the call is repeated
  public synchronized boolean loadSome() {
    if (unloaded == null) {
      unloaded = keys().iterator();
    }
    List<ColdKey> missing = new ArrayList<>();
    List<DatabaseKey> cold = new ArrayList<>();
    try (OwnedTxn txn = OwnedTxn.unlogged(keyspace)) {
      for (DatabaseKey key : missed) {
        var _ = measure(key, txn);
      }
      while (missed.isEmpty() && missing.size() < KEYS_PER_LOAD && unloaded.hasNext()) {
        DatabaseKey key = unloaded.next();
        if (missing.addAll(measure(key, txn))) {
          cold.add(key);
        }
      }
    }
    missed = cold;
    if (!missing.isEmpty()) {
      throw new ColdMissException(missing);
    }
    return !unloaded.hasNext();
  }

  /// Makes [#loadSome] start again.
  public synchronized void rewind() {
    unloaded = null;
    missed = List.of();
    contentBytes = 0;
  }

  /// About the size of the values that [#loadSome] has passed.
  public synchronized long contentBytes() {
    return contentBytes;
  }

  /// Adds the size of a key, or returns what must be loaded first.
  @GuardedBy("this")
  private List<ColdKey> measure(DatabaseKey key, OwnedTxn txn) {
    txn.begin(key.database(), 0);
    txn.inspect();
    txn.lock(current.slotOf(key.key()));
    try {
      if (keyspace.rules().equals(current)) {
        txn.requireResident(key.key());
        contentBytes += KeyExport.contentBytes(txn, key.key());
      }
      return List.of();
    } catch (ColdMissException miss) {
      return miss.keys();
    } finally {
      txn.commit();
      txn.unlock();
    }
  }

  /// Whether the scan is complete, or has found [too many][#hasTooMany].
  public boolean isDone() {
    return isScanned || hasTooMany;
  }

  /// Whether it has given up, so that [#keys] is incomplete.
  public boolean hasTooMany() {
    return hasTooMany;
  }

  /// All misplaced keys, and perhaps some deleted ones. That holds when it is done, and while the
  /// whole shard is reserved.
  public List<DatabaseKey> keys() {
    return names.stream()
        .map(name -> new DatabaseKey(keyspace.databaseOf(name.space), name.key))
        .filter(key -> key.database() >= 0)
        .toList();
  }

  @Override
  public void close() {
    keyspace.stopObserving(observer);
  }
}
