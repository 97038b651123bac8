package io.trivet.storage.txn;

import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.keyspace.PendingTransfers;
import io.trivet.storage.keyspace.PendingTransfers.Transfer;
import io.trivet.storage.page.Page;
import io.trivet.storage.page.PageLimits;
import io.trivet.storage.page.PageSet;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.RowLocation;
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
  /// Without persistence it must: a full resync dumps the two keys at different times. So it must
  /// in a draft, whose effects are applied key by key and in other spaces.
  ///
  /// @throws NoRoomException if the disk has no space for the checkpoint's copy
  boolean tryRun(Entry from, Entry to, boolean isMove) {
    Keyspace keyspace = txn.keyspace();
    PagedForm form = from.pagedForm();
    if (form == null
        || !isLarge(form.pages())
        || keyspace.hasOlderPeers()
        || keyspace.isVolatile()
        || txn.reserved.isInStep()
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
    txn.keepUndo(); // the second effect may not fit
    long expiresAtMs = from.expiresAtMs();
    txn.effects().transfer(to, isMove, expiresAtMs, from);
    if (isMove) {
      txn.effects().delete(from);
    }
    txn.changes().keep(to);
    made.add(transfer);
    txn.undoLog().add(made::removeLast);
    run(from, to, isMove, expiresAtMs);
    return true;
  }

  private static boolean isLarge(PageSet pages) {
    PageLimits limits = pages.limits();
    return pages.contentBytes() > (long) WHOLE_BRANCHES * limits.fanout() * limits.leafBytes();
  }

  /// Applies a logged transfer to a source that is older than its frame. A source that holds no
  /// such collection was stored later, and so was a deletion of the target that is still to come.
  void replay(Entry from, Entry to, boolean isMove, long expiresAtMs) {
    ValueType type = from.kind().type();
    if (type == null || type == ValueType.STRING || type == ValueType.STREAM || from.isEmptied()) {
      txn.changes().delete(to);
      return;
    }
    made.add(describe(from, to, isMove));
    if (from.pagedForm() != null) {
      run(from, to, isMove, expiresAtMs);
    } else { // packed, by other limits than the primary's
      txn.changes().putCollection(to, from.value(type).copy(), expiresAtMs);
    }
  }

  private static Transfer describe(Entry from, Entry to, boolean isMove) {
    PagedForm form = from.pagedForm();
    return new Transfer(
        new PendingTransfers.Name(from.space(), from.key()),
        new PendingTransfers.Name(to.space(), to.key()),
        isMove,
        form != null && form.isStoredInPages() ? form.pages().contentBytes() : 0);
  }

  private void run(Entry from, Entry to, boolean isMove, long expiresAtMs) {
    ValueType type = Objects.requireNonNull(from.kind().type());
    txn.changes().writeBack(from);
    CollectionValue value = from.value(type);
    PagedForm form = Objects.requireNonNull(value.paged());
    if (form.location() == null && form.isStoredInPages()) {
      form.location(new RowLocation(from.space(), from.table().slot(), from.key()));
    }
    Origin origin = origins.getOrDefault(value, new Origin(from, value));
    if (!isMove) {
      CollectionValue copy = form.fork(txn.keyspace().nativePages(), from.table().durableRound());
      origins.put(copy, origin);
      place(to, copy, expiresAtMs);
      return;
    }
    origins.put(value, origin);
    move(from, to, type, expiresAtMs);
    if (txn.undoLog().isKept()) {
      to.kept(false); // the undo takes back what becomes of it there, and then moves it back
      txn.undoLog().add(() -> move(to, from, type, expiresAtMs));
    }
  }

  /// An undo rebuilds a collection that was emptied, so that may be packed when it moves back.
  private void move(Entry source, Entry target, ValueType type, long expiresAtMs) {
    txn.changes().writeBack(source);
    CollectionValue value = source.value(type);
    txn.changes().discard(source);
    PagedForm form = value.paged();
    if (form != null && form.isStoredInPages()) {
      form.pages().leaveRounds(source.table().durableRound());
    } else {
      value.forgetStoredRows();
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
