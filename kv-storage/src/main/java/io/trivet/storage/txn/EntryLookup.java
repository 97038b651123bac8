package io.trivet.storage.txn;

import io.trivet.storage.effect.Replaced;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.key.KeyHash;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.LinkConflictException;
import io.trivet.storage.keyspace.LinkScopes;
import io.trivet.storage.memory.Native;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.table.ColdString;
import io.trivet.storage.table.KeyArena;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.ReplacedRecord;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds the entry of a key for a transaction. The first look notes the version that the answer
/// depends on (I21), and deletes a key or the fields whose time has passed (I30).
///
/// Each method throws [ColdMissException] if only the checkpoint store can tell, and
/// `ReservedException` if another transaction has reserved the key.
///
/// Threads: the transaction's, under the lock of the key's slot.
final class EntryLookup implements Keyspace.ReadCounts {

  private static final int MOST_READS = 16;
  private static final int NO_KEY = -1;

  /// The n-th key of a transaction that is only looked up comes with its value if that is at most
  /// an n-th of this. So a few keys take one read, and many take little memory.
  private static final int UNASKED_VALUE_BYTES = 2 << 20;

  /// A smaller value takes less memory than its entry.
  private static final int MIN_COLD_ROW_BYTES = 128;

  private record Redirection(
      Predicate<DatabaseKey> keys, ScratchTables tables, Runnable whenUnused) {
    boolean covers(Space space, long key, int keyLength) {
      byte[] name = new byte[keyLength];
      Native.copyOut(key, name, 0, keyLength);
      return keys.test(new DatabaseKey(space.database(), Bytes.of(name)));
    }
  }

  private final KeyspaceTxn txn;
  private final Keyspace keyspace;
  private final EntrySet entries;
  private final KeyArena keys;
  private final EntryChanges changes;
  private final ReservationCheck reserved;
  private int mostDueFields = Integer.MAX_VALUE;
  private int expectedSlot;
  private long expectedKey;
  private int expectedLength = NO_KEY;
  private @Nullable Runnable pageReadCheck;
  private long heldPageBytes;
  private @Nullable Redirection scratch;
  private boolean raisesMisses;
  private boolean readsOnlyLocally;
  private boolean findsOutdated;
  private long hits;
  private long misses;

  /// Counted when the transaction ends, unless its command has to run again.
  private int pendingHits;

  private int pendingMisses;

  EntryLookup(KeyspaceTxn txn, EntrySet entries, KeyArena keys, EntryChanges changes) {
    this.txn = txn;
    this.keyspace = txn.keyspace();
    this.entries = entries;
    this.keys = keys;
    this.changes = changes;
    this.reserved = txn.reserved;
  }

  /// A key that will be asked for lies in native memory too, until [#forget].
  void expect(int slot, long key, int keyLength) {
    expectedSlot = slot;
    expectedKey = key;
    expectedLength = keyLength;
  }

  void forget() {
    if ((pendingHits | pendingMisses) != 0) {
      hits += pendingHits;
      misses += pendingMisses;
      discardCounts();
    }
    expectedLength = NO_KEY;
    pageReadCheck = null;
    heldPageBytes = 0;
    if (scratch != null) {
      scratch.whenUnused.run();
      scratch = null;
    }
  }

  /// Looks for some keys in other tables than the keyspace's, until [#forget].
  ///
  /// @param whenUnused runs then
  void redirect(Predicate<DatabaseKey> keys, ScratchTables tables, Runnable whenUnused) {
    scratch = new Redirection(keys, tables, whenUnused);
  }

  private SlotTable table(Space space, int slot, long key, int keyLength) {
    Redirection other = scratch;
    return other != null && other.covers(space, key, keyLength)
        ? other.tables.table(slot, space)
        : keyspace.table(slot, space);
  }

  /// Sets what [#checkPageRead] runs, until [#forget].
  void pageReadCheck(Runnable check) {
    pageReadCheck = check;
  }

  /// The transaction is about to read pages itself.
  void checkPageRead() {
    if (pageReadCheck != null) {
      pageReadCheck.run();
    }
  }

  /// Counts pages that the lasting transaction reads, or evicts again; returns what it holds of
  /// them.
  long addHeldPages(long bytes) {
    heldPageBytes += bytes;
    return heldPageBytes;
  }

  /// Lets a waiting checkpoint into the slots of the lasting transaction, which is about to read
  /// pages, unless it has changed something.
  void lendSlots() {
    if (!keyspace.locks().hasBorrowers() || txn.changedBytes() > 0 || txn.databases.isChanged()) {
      return; // the frame of a step lacks the earlier flushes of its draft
    }
    long[] heapBytes = new long[entries.size()];
    for (int i = 0; i < heapBytes.length; i++) {
      if (!entries.get(i).mayBeCheckpointed()) {
        return;
      }
      heapBytes[i] = entries.get(i).loadedHeapBytes();
    }
    keyspace.locks().lend();
    for (int i = 0; i < heapBytes.length; i++) {
      entries.get(i).counted(entries.get(i).loadedHeapBytes() - heapBytes[i]);
    }
  }

  /// The entry of a key in the database of the transaction.
  Entry entry(Bytes key) {
    return entry(txn.database(), key);
  }

  /// The entry of a key in a numbered database.
  Entry entry(int databaseNumber, Bytes key) {
    return entry(keyspace.databases().space(databaseNumber), key, false);
  }

  /// The entry of a key whose bytes are native, and valid until the commit.
  Entry entry(int slot, long key, int keyLength) {
    return entry(keyspace.databases().space(txn.database()), slot, key, keyLength);
  }

  /// The entry of a key that the transaction has met, as it is: an editor may be at work on it.
  @Nullable Entry met(Bytes key) {
    long address = keys.copy(key.array());
    Space space = keyspace.databases().space(txn.database());
    SlotTable table = table(space, keyspace.slotOf(key), address, key.length());
    long hash = KeyHash.of(address, key.length(), keyspace.hashSeed());
    Entry entry = entries.find(table, address, key.length(), hash);
    keys.giveBack(address, key.length());
    return entry;
  }

  /// The entry of a key whose value is about to be used.
  Entry whole(Bytes key) {
    Entry entry = entry(keyspace.databases().space(txn.database()), key, true);
    requireValue(entry);
    if (entry.hasColdPages() && !txn.heap().servesOthers()) {
      txn.keepUndo(); // it may miss one after its first change
    }
    return entry;
  }

  /// [#whole] for many keys; the miss names all for which the store must be asked.
  void requireWhole(List<Bytes> needed) {
    List<ColdKey> missing = new ArrayList<>();
    for (Bytes key : needed) {
      try {
        whole(key);
      } catch (ColdMissException e) {
        missing.addAll(e.keys());
      }
    }
    if (!missing.isEmpty()) {
      throw new ColdMissException(missing);
    }
  }

  /// [KeyspaceTxn#readOnce].
  boolean readOnce(Runnable read) {
    int before = entries.size();
    read.run();
    if (entries.size() != before + 1) {
      return false;
    }
    Entry entry = entries.get(before);
    if (entry.isChanged()
        || entry.hasLoadedValue()
        || entry.isReadSinceChange()
        || !entry.table().isComplete()) { // its charge also bounds the keys that are pinned for it
      return false;
    }
    txn.heap().forget(entry);
    keys.giveBack(entry.keyAddress(), entry.keyLength());
    entries.removeLast();
    return true;
  }

  /// [#whole] of a key whose collection is loaded next.
  Entry used(Bytes key) {
    Entry entry = whole(key);
    txn.heap().uses(entry);
    return entry;
  }

  /// The entry of a key in a space, which need not belong to a database any more.
  Entry entryInSpace(int space, Bytes key) {
    return entry(keyspace.databases().known(space), key, false);
  }

  /// The entry of a key in the space of the libraries.
  Entry entryOfLibraries(Bytes key) {
    return entry(keyspace.databases().libraries(), key, false);
  }

  /// [#entryInSpace] of a key that a logged frame puts a string over. Where only the store could
  /// tell what the key holds, the frame does.
  Entry entryPutOver(int spaceId, Bytes key, Replaced replaced) {
    Space space = keyspace.databases().known(spaceId);
    long address = keys.copy(key.array());
    int slot = keyspace.slotOf(address, key.length());
    SlotTable table = keyspace.table(slot, space);
    if (replaced != Replaced.ANYTHING && !table.isComplete()) {
      long hash = KeyHash.of(address, key.length(), keyspace.hashSeed());
      if (table.find(address, key.length(), hash) == SlotTable.ABSENT) {
        int access = keyspace.accessClock().fresh(txn.nowMs());
        ReplacedRecord.insert(table, address, key.length(), hash, replaced, access);
      }
    }
    return owning(entry(space, slot, address, key.length()), address);
  }

  /// [OwnedTxn#expireSome].
  boolean expireSome(Bytes key, int mostFields) {
    mostDueFields = mostFields;
    try {
      Entry entry = entry(key);
      meetUnmetFields(entry);
      return entry.isLive() && RecordDescriptor.isDue(entry.record(), txn.nowMs());
    } finally {
      mostDueFields = Integer.MAX_VALUE;
    }
  }

  /// Makes sure that the value is in memory if the key holds one. If a hash comes in only now, this
  /// is the first look at its fields.
  ///
  /// @throws ColdMissException if it must be read from the checkpoint store
  void requireValue(Entry entry) {
    if (entry.isValueCold()) {
      for (int reads = 0; entry.isValueCold(); reads++) {
        read(coldKey(entry, true), reads);
        entry.refresh();
      }
      meet(entry);
    }
    meetUnmetFields(entry);
  }

  /// [#requireValue] if the key holds a string.
  void requireWholeString(Entry entry) {
    if (entry.isColdString()) {
      requireValue(entry);
    }
  }

  /// Makes sure that the bytes `[from, to)` of the key's string are in memory.
  void requireRange(Entry entry, int from, int to) {
    for (int reads = 0; entry.rangeAddress(from, to) == 0; reads++) {
      if (from < to && ColdString.accepts(entry.record(), from, to)) {
        read(coldKey(entry, false).withRange(new ColdKey.Range(from, to)), reads);
        entry.refresh();
      } else {
        requireValue(entry);
      }
    }
  }

  /// Loads what a change of the expiry needs. Below peer version 3 the next checkpoint rewrites all
  /// chunks of a string (ADR 0078).
  void requireForExpiry(Entry entry) {
    if (entry.isColdRow() || (entry.isColdString() && keyspace.hasOlderPeers())) {
      requireValue(entry);
    }
  }

  /// [KeyspaceTxn#raiseMisses].
  void raiseMisses(boolean isTrue) {
    raisesMisses = isTrue;
  }

  /// Counts a lookup as a hit or a miss, unless it is for a write; returns whether the key exists.
  boolean count(Entry entry) {
    if (!raisesMisses) {
      return entry.isLive();
    }
    boolean isHit = countSilently(entry);
    if (!isHit) {
      txn.events().add(KeyEvent.KEYMISS, entry);
    }
    return isHit;
  }

  /// Counts a hit or a miss, and raises no event.
  boolean countSilently(Entry entry) {
    if (entry.isLive()) {
      pendingHits++;
      return true;
    }
    pendingMisses++;
    return false;
  }

  /// Forgets the hits and misses of this transaction, whose work will be repeated.
  void discardCounts() {
    pendingHits = 0;
    pendingMisses = 0;
  }

  @Override
  public long hits() {
    return hits;
  }

  @Override
  public long misses() {
    return misses;
  }

  @Override
  public void resetCounts() {
    hits = 0;
    misses = 0;
  }

  /// A command asks for the same key again and again: that is neither copied nor hashed anew.
  ///
  /// @param withValue what to ask the store for, if it must be asked
  private Entry entry(Space space, Bytes key, boolean withValue) {
    Entry same = entries.recent(key.array());
    if (same != null && same.table().space() == space) {
      return noted(again(same, withValue));
    }
    long hash = KeyHash.of(key.array(), keyspace.hashSeed());
    if (key.length() == expectedLength && Native.equal(key.array(), expectedKey)) {
      return noted(find(space, expectedSlot, expectedKey, expectedLength, hash, withValue));
    }
    long address = keys.copy(key.array());
    int slot = keyspace.slotOf(key);
    return owning(noted(find(space, slot, address, key.length(), hash, withValue)), address);
  }

  /// An entry that was met before has its key already, so the new copy of that goes.
  private Entry owning(Entry entry, long keyCopy) {
    if (entry.keyAddress() != keyCopy) {
      keys.giveBack(keyCopy, entry.keyLength());
    }
    return entry;
  }

  private Entry entry(Space space, int slot, long key, int keyLength) {
    long hash = KeyHash.of(key, keyLength, keyspace.hashSeed());
    return noted(find(space, slot, key, keyLength, hash, false));
  }

  private Entry noted(Entry entry) {
    txn.reads().met(entry);
    txn.heap().met(entry);
    return entry;
  }

  private Entry find(Space space, int slot, long key, int keyLength, long hash, boolean withValue) {
    if (keyspace.rules().changes() > 0) {
      requireCurrentSlot(space, slot);
    }
    SlotTable table = table(space, slot, key, keyLength);
    Entry entry = entries.find(table, key, keyLength, hash);
    if (entry != null) {
      return again(entry, withValue);
    }
    reserved.firstLook(space, key, keyLength, hash);
    txn.heap().addsEntry();
    entry = entries.add(table, key, keyLength, hash);
    txn.observe(space.assignedSequence());
    if (!keyspace.deferred().isEmpty()) {
      refuseDeferred(entry);
    }
    for (int reads = 0; entry.record() == 0 && !table.isComplete(); reads++) {
      entry.missed();
      read(coldKey(entry, withValue).withMaxRowBytes(maxRowBytes(space)), reads);
      entry.bind(table, key, keyLength, hash);
    }
    if (keyspace.hasGuards()) {
      guard(entry);
    }
    if (entry.record() == 0) {
      txn.observe(entry.droppedVersion());
      return entry;
    }
    txn.observe(entry.version());
    if (entry.isLive() && !txn.isReplay()) {
      meet(entry);
      if (entries.size() > 1 && entry.isColdString()) {
        requireForOlderStandby(entry);
      }
    }
    return entry;
  }

  /// The load of a deferred key fails, so the command ends like any other that needs the object
  /// store.
  private void refuseDeferred(Entry entry) {
    ColdKey key = coldKey(entry, true);
    if (!txn.isReplay() && !findsOutdated && keyspace.deferred().contains(key)) {
      entry.missed();
      throw new ColdMissException(key);
    }
  }

  /// The refusal may follow a change of another key, so it needs an undo. A blocked client, which
  /// cannot have one, is checked before it runs. So is every command under a lease, which may end
  /// at any moment.
  private void guard(Entry entry) {
    int database = entry.table().space().database();
    if (txn.isReplay()
        || txn.isReadOnly()
        || (database < 0 && !entry.isNamed(Libraries.KEY.array()))) {
      return;
    }
    LinkScopes.Guard guard = keyspace.guardOf(database, entry.key());
    if (guard != null && guard.reason() == LinkConflictException.Reason.MIRRORED) {
      entry.guard(() -> {
        if (!txn.isApplyingDraft) {
          throw guard.conflict();
        }
      });
      if (!txn.heap().servesOthers()) {
        txn.keepUndo();
      }
    }
  }

  /// The placement rules may have changed since the transaction chose its shard or its locks.
  private void requireCurrentSlot(Space space, int slot) {
    if (space.database() >= 0 && !txn.holds(slot)) {
      throw new ReservedException(Claims.ofShard(LockMode.SHARED));
    }
    if (keyspace.droppedSlots().has(space.id(), slot) && !reserved.isInStep()) {
      reserved.requireShard(LockMode.SHARED);
    }
  }

  /// A standby below peer version 4 loads all strings that a frame deletes or gives an expiry, so
  /// they must fit here too. A draft is measured before its prepare instead.
  private void requireForOlderStandby(Entry entry) {
    if (!keyspace.allowsFormat4()
        && !txn.isReadOnly()
        && !txn.isApplyingDraft
        && entry.table().space().database() >= 0) {
      requireValue(entry);
    }
  }

  /// A standby below peer version 4 would load all values of the frame, so they must fit here too.
  private int maxRowBytes(Space space) {
    return space.database() >= Space.NONE && (txn.isReplay() || keyspace.allowsFormat4())
        ? Math.max(MIN_COLD_ROW_BYTES, UNASKED_VALUE_BYTES / entries.size())
        : Integer.MAX_VALUE;
  }

  private Entry again(Entry entry, boolean withValue) {
    if (entry.isMissed()) {
      throw new ColdMissException(
          coldKey(entry, withValue).withMaxRowBytes(maxRowBytes(entry.table().space())));
    }
    changes.settle(entry);
    return entry;
  }

  /// Has a key read from the store, which only a lasting transaction can wait for.
  ///
  /// @param readsBefore that did not bring it in, because entries left memory meanwhile
  private void read(ColdKey key, int readsBefore) {
    if (!txn.isLasting() || readsBefore == MOST_READS || !loadHeld(key)) {
      throw new ColdMissException(key);
    }
  }

  private boolean loadHeld(ColdKey key) {
    return readsOnlyLocally
        ? keyspace.coldKeys().loadHeldLocally(key)
        : keyspace.coldKeys().loadHeld(key);
  }

  /// The entry of a deferred key, as it was before its skipped changes. Nothing of it expires.
  Entry outdatedEntry(Bytes key) {
    findsOutdated = true;
    try {
      return entry(key);
    } finally {
      findsOutdated = false;
    }
  }

  /// [OwnedTxn#withoutRemoteReads].
  <T> T withoutRemoteReads(Supplier<T> work) {
    readsOnlyLocally = true;
    try {
      return work.get();
    } finally {
      readsOnlyLocally = false;
    }
  }

  private ColdKey coldKey(Entry entry, boolean withValue) {
    int departures = keyspace.departures().of(entry.hash());
    return new ColdKey(entry.space(), entry.table().slot(), entry.key(), departures, withValue);
  }

  /// Expires what is due of a live key.
  void meet(Entry entry) {
    if (!RecordDescriptor.isDue(entry.record(), txn.nowMs())
        || txn.isApplyingDraft
        || findsOutdated
        || (txn.showsExpiredMirrors && (entry.isGuarded() || txn.isReadOnly()))) {
      entry.announced(true);
      return;
    }
    txn.hasMetExpired = true;
    long expiresAtMs = entry.expiresAtMs();
    if (expiresAtMs == KeyspaceTxn.NEVER || expiresAtMs > txn.nowMs()) {
      entry.announced(true);
      meetFields(entry);
    } else if (txn.isReadOnly() || entry.isGuarded()) {
      entry.hide();
    } else {
      reserved.requireChangeable(entry);
      changes.expire(entry);
      keyspace.countExpired();
      txn.reads().shareAuthorship();
      txn.events().add(KeyEvent.EXPIRED, entry);
    }
  }

  /// Fields that may be only in the store stay until somebody uses the hash: nobody sees them
  /// before.
  private void meetFields(Entry entry) {
    if (entry.hasColdPages()) {
      entry.hasUnmetFields(true);
    } else if (!entry.isValueCold()) {
      dropDueFields(entry);
    }
  }

  private void meetUnmetFields(Entry entry) {
    if (entry.hasUnmetFields()) {
      dropDueFields(entry);
      entry.hasUnmetFields(false);
    }
  }

  private void dropDueFields(Entry entry) {
    if (txn.isReadOnly()) {
      entry.hideDueFields(txn.nowMs());
      return;
    }
    HashValue hash = (HashValue) entry.value(ValueType.HASH);
    int due = hash.dueCount(txn.nowMs());
    if (entry.isGuarded()) {
      if (hash.isPacked() || due == hash.size()) { // otherwise DueFields hides them
        entry.hideDueFields(txn.nowMs());
      }
      return;
    }
    int limit = DueFields.removalLimit(hash);
    boolean isBackground = mostDueFields != Integer.MAX_VALUE;
    boolean mayHide = keyspace.allowsFormat4() || hash.watermarkMs() != HashValue.NEVER;
    if (due > limit && due < hash.size() && !isBackground && mayHide) {
      if (due > hash.dueCount(hash.watermarkMs())) {
        reserved.requireChangeable(entry);
        changes.raiseWatermark(entry);
        txn.reads().shareAuthorship();
      }
      return;
    }
    reserved.requireChangeable(entry);
    if (due > limit && due == hash.size() && !(isBackground && txn.events().namesFields())) {
      txn.events().beginFields();
      changes.expire(entry);
      keyspace.countExpiredFields(due);
    } else {
      changes.expireFields(entry, isBackground ? Math.min(limit, mostDueFields) : due);
    }
    txn.reads().shareAuthorship();
    txn.events().raise(KeyEvent.HEXPIRED, entry);
  }
}
