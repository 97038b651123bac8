package io.trivet.storage.txn;

import io.trivet.storage.page.PageReader;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.PagedForm;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// The paged collections that one transaction uses. One that loses its entry is freed only when the
/// transaction ends, because a rename or an undo may give it another.
///
/// Threads: the transaction's.
final class HeldPages {
  private final KeyspaceTxn txn;
  private final SequencedSet<PagedForm> released = new LinkedHashSet<>();
  private final KeptLeaves kept = new KeptLeaves();

  HeldPages(KeyspaceTxn txn) {
    this.txn = txn;
  }

  /// What reads the cold pages of an entry's collection for this transaction.
  PageReader readerOf(Entry entry, CollectionValue value) {
    return new PageFaults(txn, kept, entry, value);
  }

  /// An entry refers to this collection.
  void hold(CollectionValue value) {
    PagedForm form = value.paged();
    if (form != null) {
      txn.keyspace().nativePages().hold(form);
      if (!released.isEmpty()) {
        released.remove(form);
      }
    }
  }

  /// Its entry does not refer to it any more.
  void release(CollectionValue value) {
    PagedForm form = value.paged();
    if (form != null) {
      released.add(form);
    }
  }

  /// The transaction has ended.
  void forget() {
    kept.forget();
    while (!released.isEmpty()) {
      txn.keyspace().nativePages().freeSoon(released.removeLast());
    }
  }
}
