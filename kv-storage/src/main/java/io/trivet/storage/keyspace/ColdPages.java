package io.trivet.storage.keyspace;

import io.trivet.storage.page.Page;
import io.trivet.storage.page.PageSet;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.ValueType;
import java.util.List;
import java.util.Objects;

/// Brings the cold pages of a collection into memory for a transaction.
///
/// Each method throws [ColdMissException], unless the transaction can read the pages itself. So
/// does any use of a paged collection that meets a cold page; a transaction that has looked one up
/// keeps an undo for that. To require pages beforehand spares attempts, and is a must for blocked
/// commands, which run inside the transactions of others.
public final class ColdPages {
  private ColdPages() {}

  /// Has all pages in memory, if the key holds a collection. That is no access.
  ///
  /// @throws NoRoomException if memory has no room for them now
  public static void requireWhole(KeyspaceTxn txn, Bytes key) {
    requireWhole(txn, txn.lookup().whole(key));
  }

  /// Has the pages in memory that `naming` notes by the collection's `want` methods. A replay has
  /// required all that its frame needs, and an undo needs only what was in memory.
  public static void require(KeyspaceTxn txn, CollectionValue value, Runnable naming) {
    if (value.hasColdPages() && !txn.isReplay()) {
      Objects.requireNonNull(value.paged()).pages().require(naming);
    }
  }

  /// Whether the key holds a collection in memory whose pages can be cold.
  public static boolean isPaged(KeyspaceTxn txn, int database, Bytes key) {
    Entry entry = txn.lookup().entry(database, key);
    PagedForm form = entry.pagedForm();
    return entry.kind().type() == ValueType.STREAM || (form != null && form.isStoredInPages());
  }

  static void requireWhole(KeyspaceTxn txn, Entry entry) {
    ValueType type = entry.kind().type();
    if (type == ValueType.STREAM) {
      new StreamView(txn, entry)
          .require(needs -> needs.range(StreamId.MIN, StreamId.MAX, Long.MAX_VALUE, false));
    } else if (type != null && entry.hasColdPages()) {
      PageSet pages = Objects.requireNonNull(entry.value(type).paged()).pages();
      txn.keyspace().requireRoom(pages.contentBytes() - pages.nativeBytes(), false);
      pages.require(pages::wantAll);
    }
  }

  /// Has these pages of the key's collection read.
  static void read(KeyspaceTxn txn, Entry entry, CollectionValue value, List<Page> pages) {
    ColdKey missed = new ColdKey(entry.space(), entry.table().slot(), entry.key(), pages);
    if (txn.isLasting()) {
      long before = value.heapBytes();
      try {
        if (txn.keyspace().coldKeys().loadHeld(missed)) {
          return;
        }
      } finally {
        entry.counted(value.heapBytes() - before);
      }
    }
    throw new ColdMissException(missed);
  }
}
