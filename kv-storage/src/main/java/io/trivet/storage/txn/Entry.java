package io.trivet.storage.txn;

import io.trivet.storage.Invariant;
import io.trivet.storage.effect.FrameKey;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.ChunkedStrings;
import io.trivet.storage.table.ColdRow;
import io.trivet.storage.table.ColdString;
import io.trivet.storage.table.DeletionVersions;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.table.StringChunks;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.ValueType;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One key as a transaction sees it: where it is, and what was done to it.
///
/// A record may be absent, a tombstone, or live. Changes are made in the record at once; the
/// version follows when the transaction commits. Collections are loaded on first use and, if they
/// are kept packed, written back before the commit.
///
/// Threads: the transaction's, under the slot's lock. Objects are reused from command to command.
public final class Entry implements FrameKey {

  private final HeldPages pages;
  private SlotTable table;
  private long keyAddress;
  private int keyLength;
  private long hash;
  private long record;
  private int cell;
  private int layoutSeen;
  private int numberInFrame;
  private int signalledDatabase;
  private boolean changed;
  private boolean valueChanged;
  private boolean missed;
  private boolean isKept;
  private boolean hidesFields;
  private boolean hasUnmetFields;
  private boolean hasOnlyHiddenFields;
  private boolean isAnnounced;
  private boolean isReadBeforeChange;
  private boolean isReadSinceChange;
  private @Nullable CollectionValue value;
  private @Nullable Runnable linkCheck;
  private long heapBytesSeen;
  private long pageBytesSeen;

  /// @param pages those of its transaction
  Entry(SlotTable table, HeldPages pages) {
    this.pages = pages;
    this.table = table;
  }

  /// Points this object at a key; the key's bytes must stay valid until the transaction ends.
  void bind(SlotTable slotTable, long address, int length, long keyHash) {
    if (table != slotTable) { // storing a reference costs the collector's fence
      table = slotTable;
    }
    keyAddress = address;
    keyLength = length;
    hash = keyHash;
    numberInFrame = 0;
    signalledDatabase = Space.NONE;
    changed = false;
    valueChanged = false;
    missed = false;
    isKept = false;
    hidesFields = false;
    hasUnmetFields = false;
    hasOnlyHiddenFields = false;
    isAnnounced = false;
    isReadBeforeChange = false;
    isReadSinceChange = false;
    value = null;
    linkCheck = null;
    cell = table.find(address, length, keyHash);
    layoutSeen = table.layoutChanges();
    record = cell == SlotTable.ABSENT ? 0 : table.record(cell);
  }

  /// The transaction has ended. This object may not be used again for long, so it must not hold a
  /// collection that is deleted or leaves memory.
  void release() {
    PagedForm form = value == null ? null : value.paged();
    if (form != null) {
      form.pages().reader(null);
    }
    value = null;
  }

  /// Lets the copy of a packed collection go that no editor has, if the record says the same.
  void releasePacked() {
    if (!valueChanged && !hidesFields && !isExpanded()) {
      value = null;
    }
  }

  boolean isKey(SlotTable slotTable, long address, int length, long keyHash) {
    return hash == keyHash
        && table == slotTable
        && keyLength == length
        && (keyAddress == address || Native.equal(keyAddress, address, length));
  }

  /// Whether its key has these bytes, in whatever space.
  boolean isNamed(byte[] key) {
    return keyLength == key.length && Native.equal(key, keyAddress);
  }

  public SlotTable table() {
    return table;
  }

  @Override
  public int space() {
    return table.space().id();
  }

  @Override
  public long keyAddress() {
    return keyAddress;
  }

  @Override
  public int keyLength() {
    return keyLength;
  }

  @Override
  public int numberInFrame() {
    return numberInFrame;
  }

  @Override
  public void numberInFrame(int number) {
    numberInFrame = number;
  }

  @Override
  public void requireChangeable() {
    if (linkCheck != null) {
      linkCheck.run();
    }
  }

  /// A link makes the key read-only; `check` runs before each change.
  void guard(Runnable check) {
    linkCheck = check;
  }

  boolean isGuarded() {
    return linkCheck != null;
  }

  long hash() {
    return hash;
  }

  public Bytes key() {
    byte[] key = new byte[keyLength];
    Native.copyOut(keyAddress, key, 0, keyLength);
    return Bytes.of(key);
  }

  /// The record, tombstones included, or 0.
  long record() {
    return record;
  }

  boolean isLive() {
    return record != 0 && !RecordDescriptor.isTombstone(record);
  }

  /// Makes the key look absent until the transaction ends; the record stays as it is.
  void hide() {
    record = 0;
    cell = SlotTable.ABSENT;
  }

  /// Makes the fields of a hash that are due look absent until the transaction ends, and with the
  /// last one the key; the hash stays as it is.
  void hideDueFields(long nowMs) {
    HashValue rest = ((HashValue) value(ValueType.HASH)).withoutDue(nowMs);
    hidesFields = true;
    value = rest.size() == 0 ? null : rest;
    if (value == null) {
      hide();
    }
  }

  /// Whether fields of its hash are due that were neither removed nor hidden when it was met.
  boolean hasUnmetFields() {
    return hasUnmetFields;
  }

  void hasUnmetFields(boolean isTrue) {
    hasUnmetFields = isTrue;
  }

  /// Notes that only the store knows the key: whoever asks again in this transaction must not take
  /// it for absent.
  void missed() {
    missed = true;
  }

  boolean isMissed() {
    return missed;
  }

  boolean isChanged() {
    return changed;
  }

  /// True if the transaction could give the key back all that it held.
  boolean isKept() {
    return isKept;
  }

  void kept(boolean now) {
    isKept = now;
  }

  /// True if the key is there for all that events have told: it was, or one has said so.
  boolean isAnnounced() {
    return isAnnounced;
  }

  void announced(boolean now) {
    isAnnounced = now;
  }

  /// A client that keeps what it reads sees the key as it is now.
  void read() {
    isReadSinceChange = true;
  }

  boolean isReadBeforeChange() {
    return isReadBeforeChange;
  }

  boolean isReadSinceChange() {
    return isReadSinceChange;
  }

  /// Notes a change for [Watches]: a creation, a deletion, or one of a stream's content or expiry.
  void signalWatches() {
    signalledDatabase = table.space().database();
  }

  /// Its database at the last [#signalWatches], even if that was flushed since; else negative.
  int signalledDatabase() {
    return signalledDatabase;
  }

  private void noteChange() {
    changed = true;
    isReadBeforeChange |= isReadSinceChange;
    isReadSinceChange = false;
  }

  /// True if the collection was looked at, and may be in the hands of an editor.
  boolean hasLoadedValue() {
    return value != null;
  }

  boolean hasPendingValue() {
    return valueChanged;
  }

  /// Whether a checkpoint would find only committed data, and would merge no leaves under a walk.
  boolean mayBeCheckpointed() {
    PagedForm form = pagedForm();
    return !changed && !valueChanged && (form == null || !form.pages().needsRepair());
  }

  /// The heap of the loaded collection, which a checkpoint may change; 0 if there is none.
  long loadedHeapBytes() {
    return value == null ? 0 : value.heapBytes();
  }

  /// True if the collection that waits to be written back has lost its last visible element.
  boolean isEmptied() {
    return valueChanged && value != null && (value.size() == 0 || hasOnlyHiddenFields);
  }

  /// The last change has left only [DueFields] in its hash, which counts as emptied until the next.
  void leftOnlyHiddenFields() {
    hasOnlyHiddenFields = true;
  }

  /// True if the key holds a value that must be read from the store before it is used.
  public boolean isValueCold() {
    return record != 0 && RecordDescriptor.isFlagged(record, RecordDescriptor.VALUE_COLD);
  }

  /// True if the record is a [ColdString].
  boolean isColdString() {
    return record != 0 && ColdString.is(record);
  }

  /// True if the record is a [ColdRow].
  public boolean isColdRow() {
    return record != 0 && ColdRow.is(record);
  }

  /// Finds the record again, which loading a string or a range of it replaces.
  void refresh() {
    record = table.record(cell());
  }

  /// The length of a string, in memory or not.
  int stringLength() {
    return isValueCold() ? ColdString.length(record) : valueLength();
  }

  /// The address of a string's bytes `[from, to)`, or 0 if they are not in memory.
  long rangeAddress(int from, int to) {
    return isValueCold() ? ColdString.find(record, from, to) : valueAddress() + from;
  }

  /// The key holds the value again that the store still has: its rows have not been touched.
  void leaveInStore() {
    RecordDescriptor.flag(record, RecordDescriptor.VALUE_COLD, true);
    RecordDescriptor.flag(record, RecordDescriptor.ROWS_CURRENT, kind().isExpanded());
  }

  /// The pages of its collection, if that is in memory and has some.
  @Nullable PagedForm pagedForm() {
    if (value != null) {
      return value.paged();
    }
    return isExpanded() ? table.expanded().get(Native.getInt(valueAddress())).paged() : null;
  }

  /// True if its collection is in memory, but some pages of it are not.
  public boolean hasColdPages() {
    PagedForm form = pagedForm();
    return form != null && form.pages().hasColdPages();
  }

  /// True if the value is an object that is in memory.
  boolean isExpanded() {
    return record != 0 && RecordDescriptor.isExpanded(record);
  }

  public RecordKind kind() {
    return record == 0 ? RecordKind.TOMBSTONE : RecordDescriptor.kind(record);
  }

  /// The version of the record; 0 if there is none.
  long version() {
    return record == 0 ? 0 : RecordDescriptor.version(record);
  }

  long expiresAtMs() {
    return isLive() ? RecordDescriptor.expiresAtMs(record) : RecordDescriptor.NO_EXPIRY;
  }

  int valueLength() {
    return RecordDescriptor.valueLength(record);
  }

  long valueAddress() {
    return RecordDescriptor.valueAddress(record);
  }

  /// @throws WrongTypeException if the key, which is live, holds no string
  void requireString() {
    if (!kind().isString()) {
      throw new WrongTypeException();
    }
  }

  /// A copy of the value bytes `[from, to)`.
  Bytes valueBytes(int from, int to) {
    long address = rangeAddress(from, to);
    Invariant.check(address != 0, "a string is used that was not read", from, to);
    byte[] bytes = HeapStrings.allocate(to - from);
    Native.copyOut(address, bytes, 0, bytes.length);
    return Bytes.of(bytes);
  }

  /// Bytes of what a live key holds, about.
  long contentBytes() {
    ValueType type = kind().type();
    return kind().isExpanded() && type != null ? value(type).contentBytes() : stringLength();
  }

  /// Bytes of memory that the entry and its place in the table take, with all its pages.
  long memoryBytes() {
    if (isColdString()) {
      return Native.blockBytes(RecordDescriptor.allocationBytes(keyLength, stringLength(), true))
          + Long.BYTES;
    }

    long bytes = Native.blockBytes(RecordDescriptor.allocationBytes(record)) + Long.BYTES;
    ValueType type = kind().type();
    if (!kind().isExpanded() || type == null) {
      return bytes;
    }
    return bytes + Math.max(value(type).residentBytes(), value(type).contentBytes());
  }

  /// Writes bytes into the string from `offset` on; it grows by zeros as far as needed and is made
  /// if the key is absent.
  void putRange(int offset, Bytes bytes) {
    int before = 0;
    if (isLive()) {
      requireString();
      before = valueLength();
      chunkIfStored();
    } else {
      prepareValue(RecordKind.STRING_RAW, 0, RecordDescriptor.NO_EXPIRY);
    }
    int after = Math.max(before, Math.addExact(offset, bytes.length()));
    long address = resizeValue(RecordKind.STRING_RAW, after);
    if (ChunkedStrings.has(record)) {
      table.chunkedStrings().of(record).change(Math.min(before, offset), offset + bytes.length());
    }
    if (offset > before) {
      Native.fill(address + before, offset - before, (byte) 0);
    }
    Native.copyIn(bytes.array(), 0, bytes.length(), address + offset);
  }

  /// A stored string that is edited is likely to be edited again, so it is checkpointed in chunks
  /// from now on. One that is only ever replaced stays in one row, which is cheaper to read.
  private void chunkIfStored() {
    if (valueLength() >= StringChunks.LEAST_STRING_BYTES
        && kind().isString()
        && !isValueCold()
        && !changed
        && !table.isDirty(cell())) {
      table.chunkedStrings().of(record);
    }
  }

  /// Makes room for another value and returns where the caller writes its bytes; what the key held
  /// before is gone.
  long prepareValue(RecordKind kind, int valueLength, long expiresAtMs) {
    forgetValue();
    return reshape(kind, valueLength, expiresAtMs, false);
  }

  /// Turns the entry into a tombstone; the key must be live.
  void remove() {
    forgetValue();
    reshape(RecordKind.TOMBSTONE, 0, RecordDescriptor.NO_EXPIRY, false);
  }

  /// Turns the entry into a tombstone if it is live; a value that is not written back is forgotten.
  void discard() {
    forgetValue();
    if (isLive()) {
      reshape(RecordKind.TOMBSTONE, 0, RecordDescriptor.NO_EXPIRY, false);
    }
  }

  /// Changes the expiry of a live key; 0 removes it.
  void expireAt(long expiresAtMs) {
    Invariant.check(!isColdRow(), "a row is changed that was not read", table.slot(), cell);
    if (expiresAtMs != RecordDescriptor.NO_EXPIRY || RecordDescriptor.expires(record)) {
      chunkIfStored();
      reshape(kind(), valueLength(), expiresAtMs, true);
    }
  }

  /// Changes the length of a live string, keeping its bytes; returns the address of the value. New
  /// bytes are undefined, and only [#putRange] may write to it.
  long resizeValue(RecordKind kind, int valueLength) {
    return reshape(kind, valueLength, expiresAtMs(), true);
  }

  /// The collection of this type, empty if the key is absent.
  ///
  /// @throws WrongTypeException if the key holds something else
  public CollectionValue value(ValueType type) {
    CollectionValue loaded = value;
    if (loaded == null || (loaded.type() != type && loaded.size() == 0 && !isLive())) {
      loaded = isLive() ? load(type) : CollectionValue.create(type);
      heapBytesSeen = isExpanded() ? loaded.heapBytes() : 0;
      value = loaded;
      usePages(loaded);
    }
    if (loaded.type() != type) {
      throw new WrongTypeException();
    }
    return loaded;
  }

  private void usePages(CollectionValue loaded) {
    PagedForm form = loaded.paged();
    pageBytesSeen = form == null ? 0 : form.pages().meteredBytes();
    if (form != null && form.pages().hasColdPages()) {
      form.pages().reader(pages.readerOf(this, loaded));
    }
  }

  /// The collection that it has just adopted comes from another key, so its pages are no growth.
  void transferred() {
    CollectionValue adopted = Objects.requireNonNull(value);
    RecordDescriptor.flag(record, RecordDescriptor.ROWS_CURRENT, adopted.hasStoredRows());
    usePages(adopted);
  }

  /// What the expanded collection of a live key counts for on the heap so far: changes that are not
  /// written back do not.
  long countedHeapBytes(ValueType type) {
    value(type);
    return heapBytesSeen;
  }

  /// The collection has grown by so much, which the keyspace has counted already.
  void counted(long heapBytes) {
    heapBytesSeen += heapBytes;
  }

  /// The collection becomes the content of the key.
  void adopt(CollectionValue newValue, long expiresAtMs) {
    forgetValue();
    value = newValue;
    placeValue(newValue, expiresAtMs);
    heapBytesSeen = 0;
    pageBytesSeen = 0;
    valueChanged = true;
  }

  /// The loaded collection was changed and must be written back.
  void valueChanged() {
    valueChanged = true;
    hasOnlyHiddenFields = false;
  }

  /// Writes a changed collection into the record; an empty one removes the key. Returns by how much
  /// the heap that expanded collections use grew.
  long writeBack() {
    CollectionValue loaded = value;
    if (loaded == null || !valueChanged) {
      return 0;
    }
    valueChanged = false;
    if (loaded.size() == 0 || hasOnlyHiddenFields) {
      long freed = heapBytesSeen;
      discard();
      return -freed;
    }
    placeValue(loaded, expiresAtMs());
    long before = heapBytesSeen;
    heapBytesSeen = loaded.isPacked() ? 0 : loaded.heapBytes();
    return heapBytesSeen - before;
  }

  /// By how much the pages of the loaded collection have grown since this was last asked.
  long takePageGrowth() {
    PagedForm form = value == null ? null : value.paged();
    long before = pageBytesSeen;
    pageBytesSeen = form == null ? 0 : form.pages().meteredBytes();
    return pageBytesSeen - before;
  }

  /// Frees what removals have left of a changed collection, when they cannot be taken back any
  /// more.
  void repair(EncodingLimits limits) {
    PagedForm form = value == null || !(changed || valueChanged) ? null : value.paged();
    if (value != null && form != null && form.pages().needsRepair()) {
      value.repair(limits);
      valueChanged = true;
    }
  }

  /// Gives the changed entry the sequence of the frame that changed it.
  void stamp(long version) {
    RecordDescriptor.version(record, version);
    table.markDirty(cell());
    table.met(version);
    table.publishKeys();
    changed = false;
    dropTombstone();
  }

  /// All changes were taken back: what the store has of the key, it still has as it is.
  void unchanged() {
    changed = false;
    dropTombstone();
  }

  /// Without persistence no checkpoint needs a tombstone, nor would one free it.
  private void dropTombstone() {
    DeletionVersions deletions = table.deletions();
    if (deletions != null && record != 0 && !isLive()) {
      deletions.note(hash, version());
      table.drop(cell());
      hide();
    }
  }

  /// Without persistence, a version at or above that of the key's last deletion; else 0.
  long droppedVersion() {
    DeletionVersions deletions = table.deletions();
    return deletions == null ? 0 : deletions.of(hash);
  }

  /// A version at or above that of the deletion of a key that is not live.
  long deletedVersion() {
    return Math.max(Math.max(version(), droppedVersion()), table.lastForgottenDeletion());
  }

  void access(int access) {
    RecordDescriptor.access(record, access);
  }

  int access() {
    return RecordDescriptor.access(record);
  }

  private CollectionValue load(ValueType type) {
    RecordKind kind = kind();
    if (kind.type() != type) {
      throw new WrongTypeException();
    }
    if (isExpanded()) {
      return table.expanded().get(Native.getInt(valueAddress()));
    }
    Invariant.check(!isValueCold(), "a collection is used that was not read", table.slot(), cell);
    byte[] packed = new byte[valueLength()];
    Native.copyOut(valueAddress(), packed, 0, packed.length);
    return CollectionValue.ofPacked(type, kind.encodingOrFail(), packed);
  }

  private void placeValue(CollectionValue loaded, long expiresAtMs) {
    RecordKind kind = RecordKind.of(loaded);
    if (kind.isExpanded()) {
      placeExpanded(loaded, kind, expiresAtMs);
    } else {
      releaseHeld();
      byte[] packed = loaded.packed();
      long target = reshape(kind, packed.length, expiresAtMs, false);
      Native.copyIn(packed, 0, packed.length, target);
    }
  }

  private void placeExpanded(CollectionValue loaded, RecordKind kind, long expiresAtMs) {
    if (!isHeld(loaded)) {
      releaseHeld();
      int id = table.expanded().add(loaded);
      Native.putInt(reshape(kind, kind.expandedBytes(), expiresAtMs, false), id);
    } else if (kind != kind()) {
      reshape(kind, kind.expandedBytes(), expiresAtMs, true);
    }
    pages.hold(loaded);
    noteChange();
    if (kind.hasFieldTimes()) {
      Native.putLong(valueAddress() + kind.fieldExpiryAt(), ((HashValue) loaded).firstExpiryMs());
    }
  }

  private void forgetValue() {
    releaseHeld();
    value = null;
    valueChanged = false;
    hasUnmetFields = false;
    hasOnlyHiddenFields = false;
  }

  private boolean isHeld(CollectionValue loaded) {
    return isExpanded() && table.expanded().get(Native.getInt(valueAddress())) == loaded;
  }

  /// Takes the expanded value of the record, if it has one, out of the table's list.
  private void releaseHeld() {
    if (kind().isExpanded()) {
      if (isExpanded()) {
        pages.release(table.expanded().remove(Native.getInt(valueAddress())));
      }
      countFieldTimes(RecordKind.STRING_RAW);
      RecordDescriptor.kind(record, RecordKind.STRING_RAW);
      RecordDescriptor.flag(record, RecordDescriptor.VALUE_COLD, false);
      RecordDescriptor.flag(record, RecordDescriptor.ROWS_CURRENT, false);
    } else if (isValueCold()) {
      RecordDescriptor.flag(record, RecordDescriptor.VALUE_COLD, false);
    }
  }

  /// Gives the record this kind, value length and expiry, in place if its block fits; returns the
  /// address of the value, whose bytes are kept, as far as both lengths reach, if `keepsValue`.
  private long reshape(RecordKind kind, int valueLength, long expiresAtMs, boolean keepsValue) {
    count(kind, expiresAtMs);
    long listedMs = record == 0 ? RecordDescriptor.NO_EXPIRY : RecordDescriptor.listedMs(record);
    boolean isTimed =
        RecordDescriptor.needsTimes(kind, expiresAtMs, listedMs)
            || RecordDescriptor.isAlwaysTimed(valueLength);
    if (record != 0 && !keepsValue) {
      table.chunkedStrings().forget(record);
    }
    long bytes = RecordDescriptor.allocationBytes(keyLength, valueLength, isTimed);
    noteChange();
    if (record != 0
        && RecordDescriptor.isTimed(record) == isTimed
        && RecordDescriptor.allocationBytes(record) == bytes
        && (keepsValue || !RecordDescriptor.isFlagged(record, RecordDescriptor.LENT))) {
      RecordDescriptor.kind(record, kind);
      RecordDescriptor.valueLength(record, valueLength);
      if (isTimed) {
        RecordDescriptor.expiresAtMs(record, expiresAtMs);
      }
    } else {
      long fresh = Native.allocate(bytes);
      RecordDescriptor.initialize(fresh, kind, keyLength, valueLength, expiresAtMs, listedMs);
      move(fresh, keepsValue);
    }
    return RecordDescriptor.valueAddress(record);
  }

  /// Puts a record with the right header into the place of the old one, if there is any.
  private void move(long fresh, boolean keepsValue) {
    long old = record;
    Native.copy(keyAddress, RecordDescriptor.keyAddress(fresh), keyLength);
    if (old == 0) {
      cell = table.insert(hash, fresh);
      layoutSeen = table.layoutChanges();
    } else {
      RecordDescriptor.inherit(fresh, old);
      table.replace(cell(), fresh);
      if (keepsValue) {
        int kept = Math.min(RecordDescriptor.valueLength(old), RecordDescriptor.valueLength(fresh));
        Native.copy(RecordDescriptor.valueAddress(old), RecordDescriptor.valueAddress(fresh), kept);
      }
      if (ChunkedStrings.has(old)) {
        table.chunkedStrings().move(old, fresh);
      }
      RecordDescriptor.free(old);
    }
    record = fresh;
  }

  private void count(RecordKind kind, long expiresAtMs) {
    boolean live = isLive();
    int liveAfter = kind == RecordKind.TOMBSTONE ? 0 : 1;
    if (liveAfter != (live ? 1 : 0) || kind.type() == ValueType.STREAM) {
      signalWatches();
    }
    if (liveAfter != (live ? 1 : 0)) {
      table.addLiveKeys(liveAfter - (live ? 1 : 0));
      if (record != 0) {
        table.markTombstone(cell(), live);
      }
    }
    int expiring = live && RecordDescriptor.expires(record) ? 1 : 0;
    int expiringAfter = expiresAtMs == RecordDescriptor.NO_EXPIRY ? 0 : 1;
    if (expiring != expiringAfter) {
      table.addExpiringKeys(expiringAfter - expiring);
    }
    countFieldTimes(kind);
  }

  private void countFieldTimes(RecordKind next) {
    if (next.hasFieldTimes() != kind().hasFieldTimes()) {
      table.addTimedHashes(next.hasFieldTimes() ? 1 : -1);
    }
  }

  private int cell() {
    if (layoutSeen != table.layoutChanges()) {
      cell = table.find(keyAddress, keyLength, hash);
      layoutSeen = table.layoutChanges();
    }
    return cell;
  }
}
