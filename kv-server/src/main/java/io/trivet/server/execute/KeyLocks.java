package io.trivet.server.execute;

import io.trivet.server.command.KeyPositions;
import io.trivet.server.resp.Request;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.Prefetcher;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.HeldHeap;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The slots of the keys of one or several requests, collected and then locked together.
///
/// Threads: the owner's. Reused from request to request, in one keyspace.
public final class KeyLocks {

  /// What a key takes here beside its bytes, about.
  public static final int KEY_BYTES = 72;

  /// Larger arrays are not reused, because no request would account for them.
  private static final int KEPT_KEYS = 1024;

  /// Fewer gain nothing by being prefetched.
  private static final int LEAST_PREFETCHED = 3;

  private record Key(int database, int slot, Bytes key, boolean withValue, boolean changesExpiry) {}

  private List<Key> keys = new ArrayList<>();
  private int[] slots = new int[8];
  private PlacementRules rules;
  private int count;
  private long heapBytes;
  private @Nullable Prefetcher prefetcher;

  /// An empty set, whose keys get their slots by these rules.
  public KeyLocks(PlacementRules rules) {
    this.rules = rules;
  }

  /// Empties it for keys that get their slots by these rules.
  public void clear(PlacementRules newRules) {
    if (rules.id() != newRules.id()) { // storing a reference costs the collector's fence
      rules = newRules;
    }
    if (count > KEPT_KEYS) {
      keys = new ArrayList<>();
      slots = new int[KEPT_KEYS];
    }
    keys.clear();
    count = 0;
    heapBytes = 0;
  }

  /// Adds the keys of a request.
  ///
  /// @param withValues whether their values are used
  public void add(Request request, KeyPositions positions, int database, boolean withValues) {
    for (int i = 0; i < positions.count(); i++) {
      add(database, request.word(positions.word(i)), withValues);
    }
  }

  public void add(int database, Bytes key, boolean withValue) {
    add(database, key, withValue, false);
  }

  private void add(int database, Bytes key, boolean withValue, boolean changesExpiry) {
    int slot = rules.slotOf(key);
    addSlot(slot);
    keys.add(new Key(database, slot, key, withValue, changesExpiry));
    heapBytes += KEY_BYTES + key.length();
  }

  /// Adds a key whose expiry may be changed after other changes.
  void addForExpiry(int database, Bytes key) {
    add(database, key, false, true);
  }

  void addSlot(int slot) {
    if (count == slots.length) {
      slots = Arrays.copyOf(slots, 2 * count);
    }
    slots[count++] = slot;
  }

  /// What the keys take of the heap.
  long heapBytes() {
    return heapBytes;
  }

  public int keyCount() {
    return keys.size();
  }

  /// Adds the keys of some slots to the scope of a step.
  public void addTo(Claims scope, IntPredicate ownsSlot) {
    for (Key key : keys) {
      if (ownsSlot.test(key.slot())) {
        scope.add(new DatabaseKey(key.database(), key.key()), LockMode.SHARED);
      }
    }
  }

  void forEachSlot(IntConsumer action) {
    for (int i = 0; i < count; i++) {
      action.accept(slots[i]);
    }
  }

  public void lock(KeyspaceTxn txn) {
    if (count > 0 && !txn.holdsAll()) {
      txn.lock(slots, count);
    }
  }

  /// Of some keys from an index on.
  private void prefetch(Keyspace keyspace, int from) {
    if (prefetcher == null) {
      prefetcher = new Prefetcher(keyspace);
    }
    for (int i = from; i < Math.min(keys.size(), from + Prefetcher.MOST_KEYS); i++) {
      prefetcher.useDatabase(keys.get(i).database());
      prefetcher.add(keys.get(i).slot(), keys.get(i).key().array());
    }
    prefetcher.fetchHeld();
  }

  /// Whether one of the values that are used is a stream or a paged list; after [#requireResident].
  public boolean hasPagedValue(KeyspaceTxn txn) {
    return keys.stream()
        .anyMatch(key -> key.withValue() && ColdPages.isPaged(txn, key.database(), key.key()));
  }

  /// Has all that is to be known of the keys in memory; the slots are locked.
  ///
  /// @throws ColdMissException if the disk must be asked for something
  public void requireResident(KeyspaceTxn txn) {
    List<ColdKey> missing = new ArrayList<>(0);
    int database = txn.database();
    for (int i = 0; i < keys.size(); i++) {
      if (i % Prefetcher.MOST_KEYS == 0 && keys.size() - i >= LEAST_PREFETCHED) {
        prefetch(txn.keyspace(), i);
      }
      Key key = keys.get(i);
      txn.useDatabase(key.database());
      try {
        if (key.withValue()) {
          txn.requireResident(key.key());
        } else if (key.changesExpiry()) {
          txn.requireKnown(key.key());
        } else {
          txn.requireMetadata(key.key());
        }
      } catch (ColdMissException miss) {
        missing.addAll(miss.keys());
        // The next attempt has both the record of the load and the entry.
        txn.heap().hold(ColdLoadQueue.heapBytes(miss.keys()) + HeldHeap.ENTRY_BYTES);
      }
    }
    txn.useDatabase(database);
    if (!missing.isEmpty()) {
      throw new ColdMissException(missing);
    }
  }
}
