package io.trivet.storage.txn;

import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.LinkScopes;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.keyspace.PendingTransfers;
import io.trivet.storage.keyspace.PendingTransfers.Transfer;
import io.trivet.storage.memory.Native;
import io.trivet.storage.page.Page;
import io.trivet.storage.page.PageLimits;
import io.trivet.storage.page.PageSet;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.RowLocation;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;

/// Moves or copies large collections to other keys by reference, for one transaction: no page is
/// read, and the frame names only the two keys. The next checkpoint copies the rows
/// ([PendingTransfers], ADR 0077).
///
/// Threads: the transaction's, under the locks of both slots.
final class CollectionTransfers {
  /// A collection with the leaves of at most so many full branches, 1 MiB, is logged as a whole.
  private static final int WHOLE_BRANCHES = 2;

  private final KeyspaceTxn txn;
  private final List<Transfer> made = new ArrayList<>(0);

  /// For each collection that was moved, and for each copy.
  private final IdentityHashMap<CollectionValue, Origin> origins = new IdentityHashMap<>(1);

  /// A collection, and the key that has it again after a rollback.
  private record Origin(Entry entry, CollectionValue value) {}

  CollectionTransfers(KeyspaceTxn txn) {
    this.txn = txn;
  }

  /// Makes and logs a transfer; returns false if the value must be logged as a whole instead.
  /// Without persistence a copy must, and below peer version 4 also a move. It must also in a
  /// draft, whose effects are applied key by key and in other spaces.
  ///
  /// @throws NoRoomException if the disk has no space for the checkpoint's copy
  boolean tryRun(Entry from, Entry to, boolean isMove) {
    Keyspace keyspace = txn.keyspace();
    PagedForm form = from.pagedForm();
    if (form == null
        || !isLarge(form.pages())
        || keyspace.hasOlderPeers()
        || (keyspace.isVolatile() && !(isMove && keyspace.allowsFormat4()))
        || txn.reserved.isInStep()
        || entersLink(from, to)
        || keyspace.transfers().isFull(made.size())) {
      return false;
    }
    Transfer transfer = describe(from, to, isMove);
    if (!keyspace.transfers().hasDiskSpace(made, transfer)) {
      throw NoRoomException.ofDisk(form.pages().contentBytes());
    }
    if (!isMove) {
      long nodeBytes = form.pages().meteredBytes() - form.pages().nativeBytes();
      txn.changes().requireRoom(nodeBytes, true);
      txn.heap().growPages(nodeBytes);
    }
    logAndRun(transfer, from, to, from.expiresAtMs());
    return true;
  }

  /// The link's target would lack the source.
  private boolean entersLink(Entry from, Entry to) {
    LinkScopes links = txn.keyspace().linkScopes();
    return links != null
        && links.entersScope(ReservationCheck.keyOf(from), ReservationCheck.keyOf(to));
  }

  /// Moves one of the [StagedValues] to its target. A step of a draft records only the effect on
  /// the target, so that it depends on no other key of a database (ADR 0115).
  ///
  /// @throws NoRoomException if there is no room for a copy; never while a draft is applied
  void adopt(Bytes staged, Entry to, long expiresAtMs) {
    Entry from = StagedValues.loaded(txn, staged);
    if (!from.isLive()) {
      throw new CorruptEffectException("a draft names a staged value that does not exist");
    }
    Transfer transfer = describe(from, to, true);
    if (!txn.isApplyingDraft) {
      txn.keyspace().requireRoom(from.valueLength(), false);
      if (!txn.keyspace().transfers().hasDiskSpace(made, transfer)) {
        throw NoRoomException.ofDisk(transfer.bytes());
      }
    }
    logAndRun(transfer, from, to, expiresAtMs);
  }

  private void logAndRun(Transfer transfer, Entry from, Entry to, long expiresAtMs) {
    txn.keepUndo(); // the second effect may not fit
    txn.effects().transfer(to, transfer.isMove(), expiresAtMs, from);
    if (transfer.isMove() && !txn.reserved.isInStep()) {
      txn.effects().delete(from);
    }
    txn.changes().keep(to);
    made.add(transfer);
    txn.undoLog().add(made::removeLast);
    run(from, to, transfer.isMove(), expiresAtMs);
  }

  private static boolean isLarge(PageSet pages) {
    PageLimits limits = pages.limits();
    return pages.contentBytes() > (long) WHOLE_BRANCHES * limits.fanout() * limits.leafBytes();
  }

  /// Applies a logged transfer to a source that is older than its frame. A source that holds no
  /// such collection was stored later, and so was a deletion of the target that is still to come.
  void replay(Entry from, Entry to, boolean isMove, long expiresAtMs) {
    ValueType type = from.kind().type();
    boolean mustBeStaged = type == ValueType.STRING || type == ValueType.STREAM;
    if (type == null || (mustBeStaged && from.space() != Space.STAGING_ID) || from.isEmptied()) {
      txn.changes().delete(to);
      return;
    }
    made.add(describe(from, to, isMove));
    if (from.pagedForm() != null || mustBeStaged) {
      run(from, to, isMove, expiresAtMs);
    } else { // packed, by other limits than the primary's
      txn.changes().putCollection(to, from.value(type).copy(), expiresAtMs);
    }
  }

  private Transfer describe(Entry from, Entry to, boolean isMove) {
    return new Transfer(
        new PendingTransfers.Name(from.space(), from.table().slot(), from.key()),
        new PendingTransfers.Name(to.space(), to.table().slot(), to.key()),
        isMove,
        storedBytes(from));
  }

  private long storedBytes(Entry entry) {
    if (entry.kind().type() == ValueType.STREAM && !txn.keyspace().isVolatile()) {
      return ((StreamValue) entry.value(ValueType.STREAM)).totalBytes();
    }
    PagedForm form = entry.pagedForm();
    return form != null && form.isStoredInPages() ? form.pages().contentBytes() : 0;
  }

  /// Whether the next checkpoint copies its rows, of which a stream may have none yet.
  private static boolean keepsRows(CollectionValue value) {
    PagedForm form = value.paged();
    return value instanceof StreamValue || (form != null && form.isStoredInPages());
  }

  private void run(Entry from, Entry to, boolean isMove, long expiresAtMs) {
    ValueType type = Objects.requireNonNull(from.kind().type());
    txn.changes().writeBack(from);
    if (from.pagedForm() == null && type != ValueType.STREAM) { // only a staged value
      moveWithUndo(from, to, type, expiresAtMs);
      return;
    }
    CollectionValue value = from.value(type);
    if (value.location() == null && keepsRows(value)) {
      value.location(new RowLocation(from.space(), from.table().slot(), from.key()));
    }
    Origin origin = origins.getOrDefault(value, new Origin(from, value));
    if (!isMove) {
      CollectionValue copy =
          Objects.requireNonNull(value.paged())
              .fork(txn.keyspace().nativePages(), from.table().durableRound());
      origins.put(copy, origin);
      place(to, copy, expiresAtMs);
      return;
    }
    origins.put(value, origin);
    moveWithUndo(from, to, type, expiresAtMs);
  }

  private void moveWithUndo(Entry from, Entry to, ValueType type, long expiresAtMs) {
    boolean isInStep = txn.reserved.isInStep();
    long formerExpiresAtMs = from.expiresAtMs();
    move(from, to, type, expiresAtMs, isInStep);
    if (txn.undoLog().isKept()) {
      to.kept(false); // the undo takes back what becomes of it there, and then moves it back
      txn.undoLog().add(() -> move(to, from, type, formerExpiresAtMs, isInStep));
    }
  }

  /// An undo rebuilds a collection that was emptied, so that may be packed when it moves back.
  ///
  /// @param isInStep whether it is rolled back before any checkpoint or eviction can see it
  private void move(
      Entry source, Entry target, ValueType type, long expiresAtMs, boolean isInStep) {
    if (type == ValueType.STRING) {
      int length = source.valueLength();
      long address = txn.changes().prepareString(target, source.kind(), length, expiresAtMs);
      Native.copy(source.valueAddress(), address, length);
      txn.changes().discard(source);
      txn.touch(target);
      return;
    }
    txn.changes().writeBack(source);
    CollectionValue value = source.value(type);
    txn.changes().discard(source);
    PagedForm form = value.paged();
    if (!keepsRows(value)) {
      value.forgetStoredRows();
    } else if (form != null && !isInStep) {
      form.pages().leaveRounds(source.table().durableRound());
    }
    place(target, value, expiresAtMs);
  }

  private void place(Entry target, CollectionValue value, long expiresAtMs) {
    txn.changes().place(target, value, expiresAtMs);
    target.transferred();
    txn.keyspace().pageShare().note(target.table(), value);
  }

  /// The name under which the pages that were missed of a collection can be read after the
  /// rollback.
  ColdKey afterRollback(CollectionValue value, ColdKey missed) {
    Origin origin = origins.get(value);
    if (origin == null || txn.heap().servesOthers()) { // a blocked client's miss rolls nothing back
      return missed;
    }
    List<Page> pages =
        origin.value.equals(value)
            ? missed.blocks()
            : Objects.requireNonNull(origin.value.paged()).pages().coldLike(missed.blocks());
    Entry entry = origin.entry;
    return pages.isEmpty()
        ? missed
        : new ColdKey(entry.space(), entry.table().slot(), entry.key(), pages);
  }

  /// The transaction commits, and still holds its slots.
  void commit() {
    if (!made.isEmpty() || !origins.isEmpty()) {
      made.forEach(txn.keyspace().transfers()::add);
      made.clear();
      origins.clear();
    }
  }
}
