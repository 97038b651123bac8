package io.trivet.storage.cold;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.keyspace.SlotDroppedException;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.store.StoredRows;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CorruptValueException;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.ValueType;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// One pass over the keys that are only on disk and that an eviction policy may delete.
///
/// All keys are read slot by slot, and only in slots that have cold keys. Keys with an expiry are
/// read from the store's list of expiries, the earliest first, so that persistent keys cost
/// nothing. A [CorruptStoreException] skips the corrupt part, and the pass can continue.
///
/// Threads: one, never an event loop. It never waits for memory.
public final class CacheWalk {

  private static final int ROWS_AT_ONCE = 64;
  private static final int KEY_BYTES_AT_ONCE = 1 << 20;

  /// What a record's header and its cell take, about.
  private static final int ENTRY_BYTES = 48;

  /// A guess for a collection that is not stored in pages: its entry's row has the number of
  /// elements, but not their size.
  private static final int ELEMENT_BYTES = 64;

  /// The pages of a collection are named level by level, and others may evict some meanwhile.
  private static final int MOST_LEVELS = 32;

  private final Keyspace keyspace;
  private final CheckpointStore store;
  private final boolean onlyExpiring;
  private final Residence residence;
  private final StoredEntries intoFreeRoom;
  private final StoredEntries regardlessOfRoom;
  private final Queue<Name> names = new ArrayDeque<>();
  private final Queue<Integer> spacesOfSlot = new ArrayDeque<>();
  private int slot = -1;
  private int space;

  /// Where the current range of rows continues; null if it has ended.
  private byte @Nullable [] from;

  /// A key as the store has it.
  ///
  /// @param bytes estimate of the memory that it needs
  /// @param isCollection whether it is a large collection
  /// @param needsHeap whether it is read onto the heap
  public record Stored(
      int space,
      int slot,
      Bytes key,
      long version,
      long expiresAtMs,
      long bytes,
      boolean isCollection,
      boolean needsHeap) {

    /// The same key with a better estimate.
    public Stored withBytes(long estimate) {
      return new Stored(space, slot, key, version, expiresAtMs, estimate, isCollection, needsHeap);
    }
  }

  /// @param listedMs the time of its row on the list of expiries; 0 if it is not from there
  private record Name(int space, int slot, Bytes key, long listedMs) {}

  /// @param onlyExpiring whether keys without an expiry are left out
  public CacheWalk(Keyspace keyspace, CheckpointStore store, boolean onlyExpiring) {
    this.keyspace = keyspace;
    this.store = store;
    this.onlyExpiring = onlyExpiring;
    this.residence = new Residence(keyspace);
    this.intoFreeRoom = new StoredEntries(store, residence, new PrefetchRoom(keyspace));
    this.regardlessOfRoom = new StoredEntries(store, residence, ReadRoom.UNBOUNDED);
    this.from = onlyExpiring ? new byte[] {StoreKey.EXPIRY} : null;
  }

  /// Whether keys without an expiry are left out.
  public boolean isOnlyExpiring() {
    return onlyExpiring;
  }

  /// Whether the pass has ended.
  public boolean isDone() {
    return names.isEmpty() && from == null && (onlyExpiring || slot == Slot.COUNT);
  }

  /// Advances by one row; null if that is not a cold key, or if the pass has ended.
  public @Nullable Stored next() throws StoreException {
    if (names.isEmpty() && (from != null || (!onlyExpiring && beginTable()))) {
      readNames();
    }
    Name name = names.poll();
    return name != null && isCold(name.space, name.slot, name.key) ? read(name) : null;
  }

  /// Whether a key is still only on disk, and its database still exists.
  public boolean isCold(Stored key) {
    return isCold(key.space, key.slot, key.key);
  }

  /// Loads a key with all its pages; false if memory had no room for that.
  ///
  /// @param usedAtMs when the key counts as last used
  /// @param txn not in use; it changes nothing
  public boolean loadWhole(Stored key, long usedAtMs, OwnedTxn txn) throws StoreException {
    try {
      intoFreeRoom.load(List.of(residence.coldKey(key.space, key.slot, key.key, true)), usedAtMs);
      for (int level = 0; key.isCollection && level < MOST_LEVELS; level++) {
        List<ColdKey> pages = coldPages(key, usedAtMs, txn);
        if (pages.isEmpty()) {
          break;
        }
        intoFreeRoom.load(pages, usedAtMs);
      }
      return true;
    } catch (NoRoomException _) {
      return false;
    } catch (StoreException e) {
      if (e.getCause() instanceof MemoryFullException) {
        return false;
      }
      throw e;
    }
  }

  /// Loads what a deletion needs, which is not the elements of a large collection.
  public void loadEntry(Stored key, long usedAtMs) throws StoreException {
    ColdKey name = residence.coldKey(key.space, key.slot, key.key, false);
    regardlessOfRoom.load(List.of(name), usedAtMs);
  }

  private List<ColdKey> coldPages(Stored key, long nowMs, OwnedTxn txn) {
    int database = keyspace.databaseOf(key.space);
    if (database < 0) {
      return List.of();
    }
    txn.begin(database, nowMs);
    txn.inspect();
    txn.lock(key.slot);
    try {
      ColdPages.requireWhole(txn, key.key);
      return List.of();
    } catch (ColdMissException e) {
      return e.keys();
    } catch (SlotDroppedException | ReservedException e) {
      return List.of();
    } finally {
      txn.commit();
      txn.unlock();
    }
  }

  private boolean beginTable() {
    while (spacesOfSlot.isEmpty() && slot < Slot.COUNT) {
      if (++slot < Slot.COUNT) {
        residence.spacesWithColdKeys(slot, spacesOfSlot::add);
      }
    }
    if (spacesOfSlot.isEmpty()) {
      return false;
    }
    space = spacesOfSlot.remove();
    from = StoreKey.ofSlot(StoreKey.ENTRY, space, slot);
    return true;
  }

  private void readNames() throws StoreException {
    byte[] first = from;
    if (first == null) {
      return;
    }
    from = null;
    byte[] to =
        onlyExpiring
            ? new byte[] {StoreKey.EXPIRY + 1}
            : StoreKey.ofSlot(StoreKey.ENTRY, space, slot + 1);
    long keyBytes = 0;
    try (StoreCursor cursor = store.cursor(first, to)) {
      while (cursor.next()) {
        byte[] row = cursor.key();
        names.add(name(row));
        keyBytes += row.length;
        if (names.size() == ROWS_AT_ONCE || keyBytes >= KEY_BYTES_AT_ONCE) {
          from = Arrays.copyOf(row, row.length + 1);
          return;
        }
      }
    }
  }

  private Name name(byte[] row) throws CorruptStoreException {
    StoreKey.Expiry expiry = StoreKey.readExpiry(row);
    if (expiry != null) {
      return new Name(expiry.space(), expiry.slot(), expiry.key(), expiry.expiresAtMs());
    }
    if (onlyExpiring || row.length < StoreKey.ENTRY_KEY_AT) {
      throw new CorruptStoreException(store.describe(), "an invalid row key", null);
    }
    return new Name(space, slot, Bytes.copyOf(row, StoreKey.ENTRY_KEY_AT, row.length), 0);
  }

  private boolean isCold(int spaceId, int keySlot, Bytes key) {
    return keyspace.databaseOf(spaceId) >= 0
        && residence.lacks(residence.coldKey(spaceId, keySlot, key, false));
  }

  private @Nullable Stored read(Name name) throws StoreException {
    long order = residence.order(name.key);
    byte[] value =
        store.get(new StoreKey().entry(name.space, name.slot, order, name.key.array()).copy());
    if (value == null) {
      return null;
    }
    EntryRow entry = EntryRow.read(value);
    if (entry == null) {
      throw new CorruptStoreException(store.describe(), "an invalid entry row", null);
    }
    if (onlyExpiring && (entry.expiresAtMs() == 0 || entry.dueMs() != name.listedMs)) {
      return null; // only a field expires, or the row on the list is stale
    }
    return new Stored(
        name.space,
        name.slot,
        name.key,
        entry.version(),
        entry.expiresAtMs(),
        ENTRY_BYTES + name.key.length() + estimatedBytes(name, entry),
        entry.kind().isExpanded(),
        entry.kind().isExpanded() && !entry.isInPages());
  }

  /// The memory that a stored value needs.
  private long estimatedBytes(Name name, EntryRow entry) throws StoreException {
    if (entry.isInPages()) {
      StoredRows rows = new StoredRows(store, name.space, name.slot, name.key);
      ValueType type = Objects.requireNonNull(entry.kind().type());
      try {
        return PagedForm.storedBytes(type, entry.kind().hasFieldTimes(), rows);
      } catch (CorruptValueException _) {
        // The key may just be changing. If not, its load reports the corruption.
      }
    }
    return entry.kind().isExpanded()
        ? (long) entry.elements() * ELEMENT_BYTES
        : entry.stringLength();
  }
}
