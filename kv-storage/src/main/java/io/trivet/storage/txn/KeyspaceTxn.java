package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectWriter;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.keyspace.AccessClock;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.log.LogAppender;
import io.trivet.storage.memory.Native;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.table.KeyArena;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotLocks;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.Encoding;
import io.trivet.storage.value.ValueType;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// The data of a transaction, as a command handler sees it: reads and changes keys, and records
/// each change as an effect. Beginning and ending the transaction is left to [OwnedTxn].
///
/// Everything in one transaction becomes one frame of the log, atomic on every copy (I15). Reads
/// note the highest version they met: the reply may leave when that sequence is committed (I21).
///
/// Keys whose expiry has passed are absent; meeting one records its deletion, so the answer waits
/// until that is committed (I30). So it is with the fields of a hash. A key that may be on disk
/// only raises [ColdMissException] before anything is changed, if the caller asked
/// [#requireResident] for all keys first. One that another transaction has reserved raises
/// [ReservedException] in the same places.
///
/// The methods that take an address work on native bytes without garbage, for the hottest commands;
/// those bytes must stay valid until the commit.
///
/// Threads: one, the owner's. Invariants: a key is touched only while its slot is locked.
public abstract sealed class KeyspaceTxn permits OwnedTxn {

  /// No expiry.
  public static final long NEVER = RecordDescriptor.NO_EXPIRY;

  /// What a transaction has observed that met no version: the data as it was before the first
  /// frame. Below every frame's sequence, and other than 0, which has observed nothing of the data.
  public static final long INITIAL_STATE = 1;

  final FrameDraft frame;
  final UndoLog undoLog;
  final RaisedEvents events;
  final TrackedReads reads = new TrackedReads();
  final HeldSlots held;
  final EntryChanges changes;
  final HeldHeap heap;
  final DatabaseChanges databases;
  final HeldPages pages = new HeldPages(this);
  final EntrySet entries = new EntrySet(pages);
  final KeyArena keys = new KeyArena();
  final EntryLookup lookup;
  final ReservationCheck reserved;
  private final Keyspace keyspace;
  private final SplittableRandom random = new SplittableRandom();
  private final Draws draws = new Draws(random.nextLong());
  private int database;
  private @Nullable Entry current;

  // Set by the owner

  long nowMs;
  long observedSequence;
  boolean touchesAccessClock = true;
  boolean isReadOnly;
  boolean hasMetExpired;
  boolean showsExpiredMirrors;
  boolean isReplay;

  /// While true, nothing expires and nothing is refused for a lack of memory.
  boolean isApplyingDraft;

  KeyspaceTxn(Keyspace keyspace, @Nullable LogAppender appender, SlotLocks locks) {
    this.keyspace = keyspace;
    this.frame = new FrameDraft(appender);
    this.changes = new EntryChanges(this, frame, keys);
    this.heap = new HeldHeap(this, entries, frame, changes);
    this.undoLog = new UndoLog(entries, frame, heap);
    this.events = new RaisedEvents(keyspace, undoLog);
    this.held = new HeldSlots(locks);
    this.reserved = new ReservationCheck(keyspace.reservations(), appender != null);
    this.lookup = new EntryLookup(this, entries, keys, changes);
    this.databases = new DatabaseChanges(this);
    if (appender != null) {
      keyspace.register(lookup);
    }
  }

  /// Whether changes are refused, as they are on a standby.
  public boolean isReadOnly() {
    return isReadOnly;
  }

  /// Works in another database from now on (SELECT inside a transaction, MOVE, COPY DB).
  public void useDatabase(int databaseNumber) {
    database = databaseNumber;
  }

  public int database() {
    return database;
  }

  /// The number of the space that the database has; under any slot lock.
  public int space() {
    return keyspace.databases().space(database).id();
  }

  public long nowMs() {
    return nowMs;
  }

  /// Randomness for commands that choose: what was chosen is logged, never the choice.
  public Draws random() {
    return draws;
  }

  public Keyspace keyspace() {
    return keyspace;
  }

  /// Locks the first `count` of `slots`, in any order, each possibly several times. For a command
  /// over the whole keyspace, which starts without locks; the keys of any other are locked for it.
  public void lock(int[] slots, int count) {
    held.lock(slots, count);
  }

  /// Locks all slots, likewise.
  public void lockAll() {
    held.lockAll();
  }

  public boolean holds(int slot) {
    return held.holds(slot);
  }

  public boolean holdsAll() {
    return held.holdsAll();
  }

  /// Accesses from now on leave the LRU and LFU clocks as they are (CLIENT NO-TOUCH, OBJECT).
  public void keepAccessClock() {
    touchesAccessClock = false;
  }

  /// For a walk that only reads and needs no single moment: releases all slots, and continues
  /// read-only in a database. In EXEC or a script, which hold all slots, it only changes the
  /// database.
  public abstract void nextReadBatch(int databaseNumber);

  /// What it holds of the heap.
  public HeldHeap heap() {
    return heap;
  }

  /// So many bytes of a request or of stored data may go into the frame: if they are many for one,
  /// an undo is kept.
  public void expect(long bytes) {
    if (frame.mayBeTooSmallFor(bytes)) {
      keepUndo();
    }
  }

  /// True if what was put into keys could be put into others too, by a request of so many bytes.
  public boolean hasRoomToMove(long requestBytes) {
    return frame.canRepeat(requestBytes);
  }

  /// From now on changes can be taken back, should the frame become too large.
  void keepUndo() {
    if (!undoLog.isKept() && !isReadOnly && !isReplay()) {
      undoLog.keep(changes);
    }
  }

  /// Notes that the answer depends on this sequence.
  void observe(long sequence) {
    observedSequence = Math.max(observedSequence, sequence);
  }

  /// Bytes of the effects that the transaction was made for: the deletion of a key whose time has
  /// passed is none.
  public int changedBytes() {
    return frame.ownBytes();
  }

  /// Raises the keyspace event of a change that has just been made to a key of this database.
  ///
  /// The `new` of a key that the change has made comes by itself, and so does the `del` of one that
  /// it has emptied. For a key that neither was there nor is, nothing is raised.
  public void raise(KeyEvent event, Bytes key) {
    Entry entry = events.areWanted() ? lookup.met(key) : null;
    if (entry != null) {
      events.raise(event, entry);
    }
  }

  /// Sets whether the next lookups count as hits and misses, and raise [KeyEvent#KEYMISS]. Those
  /// for a write do not, nor does a second look at the same key.
  public void raiseMisses(boolean isTrue) {
    lookup.raiseMisses(isTrue);
  }

  // Keys

  /// Makes sure that the key is in memory, with its value, or known to be absent.
  ///
  /// @throws ColdMissException if the checkpoint store must be asked
  public void requireResident(Bytes key) {
    lookup.whole(key);
  }

  /// Makes sure that everything about the key is known but the content of a large value. Enough to
  /// tell whether it exists, its type and when it expires, to change that, to delete it and to put
  /// another value in its place.
  ///
  /// @throws ColdMissException if the checkpoint store must be asked
  public void requireKnown(Bytes key) {
    lookup.requireForExpiry(lookup.entry(key));
  }

  /// [#requireKnown] for a key whose expiry will not be changed. Among many keys, even a small
  /// value may stay on disk.
  public void requireMetadata(Bytes key) {
    lookup.entry(key);
  }

  /// [#requireResident(Bytes)] for many keys.
  ///
  /// @throws ColdMissException with all keys for which the checkpoint store must be asked
  public void requireResident(List<Bytes> needed) {
    lookup.requireWhole(needed);
  }

  /// Runs a read of one key among very many, and then frees what the transaction holds for it. It
  /// keeps collections, keys of slots that are partly on disk, and keys that it has used before,
  /// has expired or tracks for its client.
  ///
  /// @return whether it has freed the key
  public boolean readOnce(Runnable read) {
    return lookup.readOnce(read);
  }

  /// Whether a key exists. That is no access: the access clock stays as it is.
  public boolean exists(Bytes key) {
    return lookup.count(lookup.entry(key));
  }

  /// Like [#exists], but always counts a hit or a miss, and never raises [KeyEvent#KEYMISS].
  public boolean countLookup(Bytes key) {
    return lookup.countSilently(lookup.entry(key));
  }

  /// Notes an access to a key; returns whether it exists.
  public boolean touch(Bytes key) {
    return read(lookup.entry(key));
  }

  /// The type of a key, or null if it is absent.
  public @Nullable ValueType type(Bytes key) {
    Entry entry = lookup.entry(key);
    return entry.isLive() ? entry.kind().type() : null;
  }

  /// The encoding of a key, or null if it is absent.
  public @Nullable Encoding encoding(Bytes key) {
    Entry entry = lookup.entry(key);
    return entry.isLive() ? entry.kind().encoding() : null;
  }

  /// The version of a key for WATCH: differs if the key was changed in between. An absent key has
  /// the version of its deletion, or of a later one in its slot; a hash that has just lost fields
  /// which were due has one above all others.
  public long version(Bytes key) {
    Entry entry = lookup.entry(key);
    if (!entry.isLive()) {
      return entry.deletedVersion();
    }
    return entry.isChanged() ? Long.MAX_VALUE : entry.version();
  }

  /// When the key expires, milliseconds since 1970, or [#NEVER].
  public long expiresAtMs(Bytes key) {
    return lookup.entry(key).expiresAtMs();
  }

  /// Sets the expiry of an existing key; [#NEVER] removes it. A time that has passed deletes the
  /// key.
  public void expireAt(Bytes key, long expiresAtMs) {
    requireWritable();
    Entry entry = lookup.entry(key);
    if (expiresAtMs != NEVER && expiresAtMs <= nowMs && !isReplay()) {
      changes.delete(entry);
      return;
    }
    lookup.requireForExpiry(entry);
    changes.expireAt(entry, expiresAtMs);
  }

  /// Deletes a key; returns whether it was there.
  public boolean remove(Bytes key) {
    return changes().remove(lookup.entry(key));
  }

  /// Milliseconds since the last access, to 64 ms.
  public long idleMs(Bytes key) {
    return keyspace.accessClock().idleMs(lookup.entry(key).access(), nowMs);
  }

  /// The access counter of LFU.
  public int frequency(Bytes key) {
    return keyspace.accessClock().frequency(lookup.entry(key).access(), nowMs);
  }

  /// An existing key counts as unused for so long, unless frequencies are counted.
  public void idleMs(Bytes key, long idleMs) {
    if (!keyspace.accessClock().countsFrequency()) {
      lookup.entry(key).access(AccessClock.ofIdle(idleMs, nowMs));
    }
  }

  /// An existing key has this access counter, 0 to 255, if frequencies are counted.
  public void frequency(Bytes key, int counter) {
    if (keyspace.accessClock().countsFrequency()) {
      lookup.entry(key).access(AccessClock.ofFrequency(counter, nowMs));
    }
  }

  /// Bytes of memory that an existing key takes.
  public long memoryBytes(Bytes key) {
    Entry entry = lookup.entry(key);
    return (entry.kind().isString() ? entry : lookup.whole(key)).memoryBytes();
  }

  // Strings

  /// The string at a key, or null if the key is absent.
  ///
  /// @throws WrongTypeException if the key holds something else
  public @Nullable Bytes string(Bytes key) {
    Entry entry = lookup.entry(key);
    lookup.requireWholeString(entry);
    if (!read(entry)) {
      return null;
    }
    entry.requireString();
    return entry.valueBytes(0, entry.valueLength());
  }

  /// The length of the string at a key; 0 if the key is absent.
  public int stringLength(Bytes key) {
    Entry entry = lookup.entry(key);
    if (!read(entry)) {
      return 0;
    }
    entry.requireString();
    return entry.stringLength();
  }

  /// The bytes `[from, to)` of the string at an existing key.
  public Bytes stringRange(Bytes key, int from, int to) {
    Entry entry = lookup.entry(key);
    entry.requireString();
    lookup.requireRange(entry, from, to);
    return entry.valueBytes(from, to);
  }

  /// One byte of the string at a key; 0 beyond its end, or if the key is absent.
  ///
  /// @throws WrongTypeException if the key holds something else
  public byte stringByte(Bytes key, int index) {
    Entry entry = lookup.entry(key);
    boolean isInside = entry.kind().isString() && index < entry.stringLength();
    if (isInside) {
      lookup.requireRange(entry, index, index + 1);
    }
    if (read(entry)) {
      entry.requireString();
    }
    return isInside ? Native.getByte(entry.rangeAddress(index, index + 1)) : 0;
  }

  /// The key holds this string from now on, whatever it held, until `expiresAtMs` or for ever.
  public void putString(Bytes key, Bytes value, long expiresAtMs) {
    changes().putString(lookup.entry(key), value, expiresAtMs);
  }

  /// The key holds this string from now on and for ever.
  public void putString(Bytes key, Bytes value) {
    putString(key, value, NEVER);
  }

  /// The key holds this string from now on; its expiry stays.
  public void putStringKeepingExpiry(Bytes key, Bytes value) {
    Entry entry = lookup.entry(key);
    changes().putString(entry, value, entry.expiresAtMs());
  }

  /// Writes bytes into the string at a key from `offset` on; it grows by zeros as far as needed and
  /// is made if the key is absent.
  ///
  /// @throws WrongTypeException if the key holds something else
  public void putRange(Bytes key, int offset, Bytes value) {
    changes().putRange(lookup.entry(key), offset, value);
  }

  // Collections

  /// The collection at a key, or null if the key is absent. It must not be changed.
  ///
  /// @throws WrongTypeException if the key holds something else
  public <V extends CollectionValue> @Nullable V view(CollectionType<V, ?> type, Bytes key) {
    Entry entry = lookup.used(key);
    return read(entry) ? type.valueOf(this, entry) : null;
  }

  /// The collection at a key, of any type, or null if the key is absent or holds a string. It must
  /// not be changed.
  public @Nullable CollectionValue collection(Bytes key) {
    Entry entry = lookup.used(key);
    ValueType type = entry.kind().type();
    return type == null || type == ValueType.STRING
        ? null
        : DueFields.visible(this, entry.value(type));
  }

  /// What changes the collection at a key. An absent key is an empty one; an emptied one is
  /// deleted.
  ///
  /// @throws WrongTypeException if the key holds something else
  public <E> E edit(CollectionType<?, E> type, Bytes key) {
    return type.editorOf(this, edited(key));
  }

  /// The key holds this collection from now on, whatever it held. The caller gives the value away.
  /// An empty collection deletes the key.
  public void putCollection(Bytes key, CollectionValue value, long expiresAtMs) {
    changes().putResult(lookup.entry(key), value, expiresAtMs);
  }

  /// `target` in a numbered database holds what the existing `source` holds, with its expiry.
  public void copy(Bytes source, int targetDatabase, Bytes target) {
    changes().copy(lookup.whole(source), lookup.entry(targetDatabase, target));
  }

  /// `target` in a numbered database holds what the existing `source` held, with its expiry, and
  /// `source` is gone. They must not be the same key.
  public void move(Bytes source, int targetDatabase, Bytes target) {
    changes().move(lookup.whole(source), lookup.entry(targetDatabase, target));
  }

  // Whole databases

  /// A walk over the keys of the database, those in the checkpoint store included. It reads the
  /// disk and takes the locks that this transaction does not hold.
  ///
  /// @throws ReservedException if a key is reserved exclusively now. The walk throws it only at a
  ///   reserved key whose expiry has passed
  public KeyspaceScan scan() {
    reserved.requireShard(LockMode.SHARED);
    changes.writeBack(entries);
    return new KeyspaceScan(this, keyspace.coldKeys());
  }

  /// Counts what the keys of the database take in memory.
  public MemoryCensus census() {
    changes.writeBack(entries);
    return new MemoryCensus(this);
  }

  /// Notes that the answer depends on everything appended so far (DBSIZE, KEYS).
  public void observeAll() {
    observe(frame.appendedSequence());
  }

  /// Changes of whole databases, under all slot locks.
  public DatabaseChanges databases() {
    changes.writeBack(entries);
    return databases;
  }

  /// The function libraries, under the lock of [Libraries#SLOT].
  public Libraries libraries() {
    return new Libraries(this);
  }

  // Native access for the hottest commands

  /// The record of a key's value bytes: read [#valueAddress] and [#valueLength] next. False if the
  /// key is absent.
  ///
  /// @param slot of the key
  /// @throws WrongTypeException if the key holds no string
  public boolean findString(int slot, long key, int keyLength) {
    lookup.raiseMisses(true);
    return findString(lookup.entry(slot, key, keyLength));
  }

  /// [#findString] with a key on the heap.
  ///
  /// @throws WrongTypeException if the key holds no string
  public boolean findString(Bytes key) {
    return findString(lookup.entry(key));
  }

  private boolean findString(Entry entry) {
    lookup.requireWholeString(entry);
    if (current != entry) { // storing a reference costs the collector's fence
      current = entry;
    }
    if (!read(entry)) {
      return false;
    }
    entry.requireString();
    return true;
  }

  /// Where the string that [#findString] found lies; valid until the next change or unlock.
  public long valueAddress() {
    return current().valueAddress();
  }

  public int valueLength() {
    return current().valueLength();
  }

  /// When the key that [#findString] found expires.
  public long foundExpiresAtMs() {
    return current().expiresAtMs();
  }

  /// Stores a string; raises [KeyEvent#SET], and [KeyEvent#EXPIRE] if it expires.
  ///
  /// @param slot of the key
  /// @param expiresAtMs after [#nowMs], or [#NEVER]
  public void putString(
      int slot, long key, int keyLength, long value, int valueLength, long expiresAtMs) {
    Entry entry = lookup.entry(slot, key, keyLength);
    if (keyspace.hasGuards() && !isReadOnly) {
      keyspace.requireOwned(database, entry.key());
    }
    changes().putString(entry, value, valueLength, expiresAtMs);
    if (events.areWanted()) {
      events.raise(KeyEvent.SET, entry);
      if (expiresAtMs != NEVER) {
        events.raise(KeyEvent.EXPIRE, entry);
      }
    }
  }

  // For the editors

  /// Changes of single entries.
  ///
  /// @throws ReadOnlyException if the transaction is read-only
  EntryChanges changes() {
    requireWritable();
    return changes;
  }

  EntryLookup lookup() {
    return lookup;
  }

  boolean isLasting() {
    return held.isLasting();
  }

  boolean isReplay() {
    return isReplay;
  }

  /// The entry of a key that is about to be changed, which is an access.
  private Entry edited(Bytes key) {
    requireWritable();
    Entry entry = lookup.used(key);
    if (entry.isLive()) {
      heap.growth().edit(entry);
      touch(entry);
      expect(entry.contentBytes());
    }
    if (undoLog.isKept()) {
      changes.keepEdited(entry);
    }
    return entry;
  }

  /// The effects of this transaction; starts its frame.
  ///
  /// @throws NoRoomException if its undo, or else what it holds, has become too large
  EffectWriter effects() {
    if (undoLog.isKept()) {
      heap.requireRoom(0);
    }
    return frame.effects();
  }

  TrackedReads reads() {
    return reads;
  }

  RaisedEvents events() {
    return events;
  }

  UndoLog undoLog() {
    return undoLog;
  }

  /// Notes an access to an entry.
  void touch(Entry entry) {
    if (touchesAccessClock) {
      int access = entry.access();
      int touched = keyspace.accessClock().touched(access, nowMs, random);
      if (touched != access) { // a read of a hot key leaves its cache line shared
        entry.access(touched);
      }
    }
  }

  private boolean read(Entry entry) {
    boolean found = lookup.count(entry);
    if (found) {
      touch(entry);
    }
    return found;
  }

  private Entry current() {
    return Objects.requireNonNull(current, "no string was found before");
  }

  /// Makes sure that changes may follow.
  ///
  /// @throws ReadOnlyException if the transaction is read-only
  public void requireWritable() {
    if (isReadOnly) {
      throw new ReadOnlyException();
    }
  }
}
