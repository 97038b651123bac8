package io.trivet.storage.txn;

import io.trivet.storage.effect.Replaced;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.key.StringEncoding;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.KeyArena;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;

/// Changes of single entries within a transaction, each recorded as an effect in the same method,
/// before memory is changed.
///
/// In a replay nothing is recorded: the effect is what is being applied. Nor is it where changes
/// are taken back.
///
/// Threads: the transaction's owner. Invariants: the entry's slot is locked.
final class EntryChanges {

  /// Of a longer string only what is overwritten is kept for an undo.
  private static final int KEPT_WHOLE_BYTES = 4096;

  /// A value up to this length is kept for an undo without a block of its own.
  private static final int SHORT_BYTES = 128;

  private final KeyspaceTxn txn;
  private final FrameDraft frame;
  private final KeyArena arena;
  private final CollectionTransfers transfers;

  /// Of all [FormerBytes] that the undo holds.
  private long formerBytes;

  /// @param frame that of the transaction, as is `arena`
  EntryChanges(KeyspaceTxn txn, FrameDraft frame, KeyArena arena) {
    this.arena = arena;
    this.txn = txn;
    this.frame = frame;
    this.transfers = new CollectionTransfers(txn);
  }

  /// The collections that the transaction moves or copies by reference.
  CollectionTransfers transfers() {
    return transfers;
  }

  /// Writes bytes into a string from `offset` on, which grows as far as needed.
  ///
  /// @throws WrongTypeException if the key holds something else
  void putRange(Entry entry, int offset, Bytes value) {
    if (entry.isLive()) {
      entry.requireString();
      txn.lookup().requireWholeString(entry);
    }
    int end = Math.addExact(offset, value.length());
    if (!txn.isReplay()) {
      int length = entry.isLive() ? entry.valueLength() : 0;
      txn.keyspace().requireRoom(txn.isApplyingDraft ? 0 : (long) end - length, false);
      txn.heap().pad(txn.isApplyingDraft ? 0 : Math.max(0, offset - length));
      txn.effects().putRange(entry, offset, value);
      keepRange(entry, offset, end);
    }
    entry.putRange(offset, value);
    if (!txn.isReplay()) {
      txn.touch(entry);
    }
  }

  /// The key holds the result of a command from now on. An empty one deletes the key.
  void putResult(Entry entry, CollectionValue value, long expiresAtMs) {
    if (!value.isPacked()) {
      requireRoom(value.heapBytes(), true);
    }
    putCounted(entry, value, expiresAtMs);
  }

  /// It takes its room at once: the next command of the transaction may ask for more.
  private void putCounted(Entry entry, CollectionValue value, long expiresAtMs) {
    putCollection(entry, value, expiresAtMs);
    if (entry.isExpanded()) {
      writeBack(entry);
    }
  }

  /// Makes sure that memory and the transaction have room for a new value of so many bytes.
  void requireRoom(long bytes, boolean isCollection) {
    txn.keyspace().requireRoom(bytes, isCollection);
    txn.heap().requireRoom(isCollection ? bytes : 0);
  }

  /// The key holds this collection from now on. An empty one deletes the key.
  void putCollection(Entry entry, CollectionValue value, long expiresAtMs) {
    if (value.size() == 0) {
      delete(entry);
      return;
    }
    if (!txn.isReplay()) {
      CollectionEffect.write(txn.effects(), entry, value, expiresAtMs);
      keep(entry);
    }
    adopt(entry, value, expiresAtMs);
  }

  private void adopt(Entry entry, CollectionValue value, long expiresAtMs) {
    value.forgetStoredRows();
    place(entry, value, expiresAtMs);
  }

  /// The key holds this collection, whose rows stay as they are. Nothing is recorded.
  void place(Entry entry, CollectionValue value, long expiresAtMs) {
    txn.events().replacing(entry, value.type());
    discardHeap(entry);
    entry.adopt(value, expiresAtMs);
    txn.touch(entry);
  }

  /// `to` holds what the existing `from` holds, with its expiry.
  void copy(Entry from, Entry to) {
    if (transfers.tryRun(from, to, false)) {
      return;
    }
    ColdPages.requireWhole(txn, from);
    requireRoom(from.contentBytes(), from.isExpanded());
    ValueType type = from.kind().type();
    if (from.kind().isString()) {
      putString(to, from);
    } else if (type != null) {
      putCounted(to, from.value(type).copy(), from.expiresAtMs());
    }
  }

  /// `to` holds what the existing `from` held, with its expiry, and `from` is gone.
  void move(Entry from, Entry to) {
    if (transfers.tryRun(from, to, true)) {
      return;
    }
    if (from.pagedForm() != null) {
      txn.keyspace().requireRoom(from.contentBytes(), true); // all of it goes into the frame
    }
    ColdPages.requireWhole(txn, from);
    txn.expect(from.contentBytes()); // two effects, of which the second may not fit
    ValueType type = from.kind().type();
    if (from.kind().isString()) {
      putString(to, from);
      delete(from);
    } else if (type != null) {
      moveCollection(from, to, type);
    }
  }

  /// No collection is copied, for the heap may have no room for that. An undo takes back what has
  /// become of an expanded one under its new key, and then moves it back.
  private void moveCollection(Entry from, Entry to, ValueType type) {
    long expiresAtMs = from.expiresAtMs();
    CollectionValue value = from.value(type);
    if (!mustFollow(from) || !from.isExpanded()) {
      delete(from);
      putCollection(to, value, expiresAtMs);
      return;
    }
    txn.effects().delete(from);
    CollectionEffect.write(txn.effects(), to, value, expiresAtMs);
    keep(to);
    keepStoredRows(from, value);
    handOver(from, to, type, expiresAtMs);
    to.kept(false);
    txn.undoLog().add(() -> handOver(to, from, type, expiresAtMs));
  }

  private void handOver(Entry from, Entry to, ValueType type, long expiresAtMs) {
    writeBack(from);
    CollectionValue value = from.value(type);
    discard(from);
    adopt(to, value, expiresAtMs);
  }

  /// Forgets whatever the key holds: in a replay that is not its true content.
  void discard(Entry entry) {
    discardHeap(entry);
    entry.discard();
  }

  /// Changes the expiry of a key, if it is there.
  void expireAt(Entry entry, long expiresAtMs) {
    if (!entry.isLive()) {
      return;
    }
    if (!txn.isReplay()) {
      txn.effects().setExpiry(entry, expiresAtMs);
      keepExpiry(entry);
    }
    entry.expireAt(expiresAtMs);
  }

  /// The key holds this string from now on.
  void putString(Entry entry, Bytes value, long expiresAtMs) {
    putString(entry, RecordKind.of(value), value, expiresAtMs);
  }

  /// The same with a given encoding.
  void putString(Entry entry, RecordKind kind, Bytes value, long expiresAtMs) {
    int length = value.length();
    txn.effects().putString(entry, replaced(entry), kind.encodingOrFail(), expiresAtMs, value);
    keep(entry);
    Native.copyIn(value.array(), 0, length, prepareString(entry, kind, length, expiresAtMs));
    txn.touch(entry);
  }

  /// The key holds this string from now on.
  void putString(Entry entry, long value, int valueLength, long expiresAtMs) {
    putString(entry, StringEncoding.kindOf(value, valueLength), value, valueLength, expiresAtMs);
  }

  private void putString(Entry entry, Entry source) {
    putString(
        entry, source.kind(), source.valueAddress(), source.valueLength(), source.expiresAtMs());
  }

  private void putString(
      Entry entry, RecordKind kind, long value, int valueLength, long expiresAtMs) {
    txn.effects()
        .putString(entry, replaced(entry), kind.encodingOrFail(), expiresAtMs, value, valueLength);
    keep(entry);
    Native.copy(value, prepareString(entry, kind, valueLength, expiresAtMs), valueLength);
    txn.touch(entry);
  }

  private static Replaced replaced(Entry entry) {
    if (!entry.isLive()) {
      return Replaced.NOTHING;
    }
    if (!entry.kind().isString()) {
      return Replaced.ANYTHING;
    }
    return RecordDescriptor.expires(entry.record()) ? Replaced.EXPIRING_STRING : Replaced.STRING;
  }

  /// Makes room for a string, whatever the key held; returns where its bytes go.
  long prepareString(Entry entry, RecordKind kind, int valueLength, long expiresAtMs) {
    txn.events().replacing(entry, kind.type());
    discardHeap(entry);
    return entry.prepareValue(kind, valueLength, expiresAtMs);
  }

  /// Deletes a key; returns whether it was there.
  boolean remove(Entry entry) {
    if (!entry.isLive()) {
      return false;
    }
    delete(entry);
    return true;
  }

  /// Deletes a key, if it is there.
  void delete(Entry entry) {
    if (!entry.isLive()) {
      return;
    }
    if (!txn.isReplay()) {
      txn.effects().delete(entry);
      keep(entry);
    }
    discardHeap(entry);
    entry.remove();
  }

  /// Deletes a key whose time has passed. That stays, whatever becomes of the command that met it.
  void expire(Entry entry) {
    int before = frame.ownBytes();
    delete(entry);
    frame.disownSince(before);
  }

  /// Removes fields of a hash whose time has passed, so many at most; that stays too.
  void expireFields(Entry entry, int most) {
    int before = frame.ownBytes();
    if (txn.undoLog().isKept()) {
      keepEdited(entry);
    }
    HashEditor hash = new HashEditor(txn, entry);
    int fields = Math.min(most, hash.value().dueCount(txn.nowMs()));
    hash.expire(fields);
    txn.keyspace().countExpiredFields(fields);
    writeBack(entry);
    frame.disownSince(before);
  }

  /// Deletes the due fields of a hash, and leaves their removal to active expiry.
  void raiseWatermark(Entry entry) {
    int before = frame.ownBytes();
    if (txn.undoLog().isKept()) {
      keepEdited(entry);
    }
    new HashEditor(txn, entry).raiseWatermark(txn.nowMs());
    writeBack(entry);
    frame.disownSince(before);
  }

  private void discardHeap(Entry entry) {
    if (entry.isExpanded()) {
      ValueType type = entry.kind().type();
      if (type != null) {
        txn.heap().grow(-entry.countedHeapBytes(type));
      }
    }
  }

  /// Writes a pending collection back before the key is looked at again. Replay leaves an emptied
  /// one as it is: whether it ended there is for the log to say, a command may also have gone on
  /// with it.
  void settle(Entry entry) {
    if (!entry.isEmptied() || !txn.isReplay()) {
      writeBack(entry);
    }
  }

  /// Writes a pending collection back, with which an editor may go on.
  void settleUnlessEmptied(Entry entry) {
    if (!entry.isEmptied()) {
      writeBack(entry);
    }
  }

  /// Writes a pending collection back. One that was emptied ends here, with its expiry, and the log
  /// says so: a replay that began with less than the whole collection would not empty it at the
  /// same frame. It may be the next command of a transaction that meets it here, and fails: this is
  /// no change of its own.
  void writeBack(Entry entry) {
    if (entry.hasPendingValue()) {
      boolean isNew = !entry.isLive();
      if (entry.isEmptied() && !txn.isReplay()) {
        int before = frame.ownBytes();
        frame.effects().deleteEmptied(entry);
        frame.disownSince(before);
        keepEmptied(entry);
      }
      txn.heap().grow(entry.writeBack());
      txn.heap().growPages(entry.takePageGrowth());
      if (isNew && entry.isLive()) {
        txn.touch(entry);
      }
    }
  }

  /// [#writeBack(Entry)] for all.
  void writeBack(EntrySet entries) {
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.hasPendingValue()) {
        writeBack(entry);
      }
    }
  }

  /// The same at the commit, from which on nothing is taken back.
  void finish(EntrySet entries) {
    transfers.commit();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.hasLoadedValue()) {
        repair(entry);
        writeBack(entry);
      }
    }
  }

  private void repair(Entry entry) {
    if (!entry.isEmptied()) {
      entry.repair(txn.keyspace().limits());
    }
  }

  // What an undo needs, if one is kept

  /// Whether an undo needs to know of each change of a collection: all that it holds is not kept.
  boolean mustFollow(Entry entry) {
    return txn.undoLog().isKept() && !entry.isKept();
  }

  /// Notes what the key holds, all of which is about to be replaced. No other change of the key
  /// needs to be followed then.
  void keep(Entry entry) {
    if (!mustFollow(entry)) {
      return;
    }
    entry.kept(true);
    ValueType type = entry.kind().type();
    if (type == null) {
      txn.undoLog().add(() -> discard(entry));
    } else if (entry.isExpanded() && entry.pagedForm() != null) {
      keepWithRows(entry, entry.value(type));
    } else if (entry.isExpanded()) {
      CollectionValue value = entry.value(type);
      long expiresAtMs = entry.expiresAtMs();
      keepStoredRows(entry, value);
      txn.undoLog().add(value.heapBytes(), () -> adopt(entry, value, expiresAtMs));
    } else {
      txn.undoLog().add(new FormerBytes(entry));
    }
  }

  /// A collection with cold pages cannot be stored anew, so an undo gives it back with its rows.
  private void keepWithRows(Entry entry, CollectionValue value) {
    long expiresAtMs = entry.expiresAtMs();
    boolean areCurrent =
        entry.isLive() && RecordDescriptor.isFlagged(entry.record(), RecordDescriptor.ROWS_CURRENT);
    txn.undoLog()
        .add(
            value.heapBytes(),
            () -> {
              place(entry, value, expiresAtMs);
              RecordDescriptor.flag(entry.record(), RecordDescriptor.ROWS_CURRENT, areCurrent);
            });
  }

  /// The pages that were cut off a list go back into that very list, also if it has been emptied. A
  /// hash gets its hidden fields back.
  private void keepEmptied(Entry entry) {
    PagedForm form = entry.pagedForm();
    if (form != null && mustFollow(entry) && form.pages().hasOpenCut()) {
      keepWithRows(entry, entry.value(ValueType.LIST));
    } else if (entry.kind().hasFieldTimes() && entry.value(ValueType.HASH).size() > 0) {
      keep(entry);
    }
  }

  /// A collection that an undo gives back to its key is stored anew, from memory. A stream may have
  /// cold blocks, or get some back, so it must keep the rows that it has.
  private void keepStoredRows(Entry entry, CollectionValue value) {
    if (value instanceof StreamValue stream) {
      boolean areCurrent =
          RecordDescriptor.isFlagged(entry.record(), RecordDescriptor.ROWS_CURRENT);
      Runnable rows = stream.keepStoredRows();
      txn.undoLog()
          .add(
              (long) StreamEditor.ROW_UNDO_BYTES * stream.changedRowCount(),
              () -> {
                rows.run();
                RecordDescriptor.flag(entry.record(), RecordDescriptor.ROWS_CURRENT, areCurrent);
              });
    }
  }

  /// Notes what the key holds, a collection that is about to be edited: a packed one as a whole, of
  /// an expanded one each change follows.
  void keepEdited(Entry entry) {
    if (entry.kind().isExpanded()) {
      keepExpiry(entry);
    } else if (!entry.kind().isString()) {
      keep(entry);
    }
  }

  /// An emptied collection loses its expiry, and gets it back when it has elements again.
  private void keepExpiry(Entry entry) {
    if (mustFollow(entry)) {
      long expiresAtMs = entry.expiresAtMs();
      txn.undoLog()
          .add(() -> {
            writeBack(entry);
            expireAt(entry, expiresAtMs);
          });
    }
  }

  private void keepRange(Entry entry, int offset, int end) {
    if (!mustFollow(entry)) {
      return;
    }
    if (!entry.isLive() || entry.valueLength() <= KEPT_WHOLE_BYTES) {
      keep(entry);
      return;
    }
    int length = entry.valueLength();
    int from = Math.min(offset, length);
    Bytes overwritten = entry.valueBytes(from, Math.min(end, length));
    txn.undoLog()
        .add(
            overwritten.length(),
            () -> {
              entry.resizeValue(RecordKind.STRING_RAW, length);
              entry.putRange(from, overwritten);
            });
  }

  /// The value bytes of a string, of a packed collection, or of one that is only in the store.
  /// Outside of the heap: they may be many. A lasting transaction reads on as long as there is
  /// room, so there they count until it ends, but for as many as are spare of the heap.
  private final class FormerBytes implements UndoLog.Step {
    private final Entry entry;
    private final RecordKind kind;
    private final long expiresAtMs;
    private final boolean isCold;
    private final int length;
    private final long copy;
    private final int countedBytes;
    private boolean isFree;

    FormerBytes(Entry entry) {
      this.entry = entry;
      this.kind = entry.kind();
      this.expiresAtMs = entry.expiresAtMs();
      this.isCold = entry.isValueCold();
      this.length = entry.valueLength();
      this.copy = length <= SHORT_BYTES ? arena.take(length) : Native.allocate(length);
      Native.copy(entry.valueAddress(), copy, length);
      formerBytes += length;
      long beyond = txn.isLasting() ? formerBytes - txn.keyspace().spareHeapBytes() : 0;
      this.countedBytes = Math.clamp(beyond, 0, length);
      count(countedBytes);
    }

    @Override
    public void undo() {
      Native.copy(copy, prepareString(entry, kind, length, expiresAtMs), length);
      if (isCold) {
        entry.leaveInStore();
      }
      forget(); // at once: memory may not hold all of them twice
    }

    @Override
    public void forget() {
      if (isFree) {
        return;
      }
      isFree = true;
      if (length > SHORT_BYTES) {
        Native.free(copy, length);
      }
      formerBytes -= length;
      count(-countedBytes);
    }

    private void count(int bytes) {
      if (bytes != 0) {
        txn.keyspace().databases().addNativeBytes(bytes);
      }
    }
  }
}
