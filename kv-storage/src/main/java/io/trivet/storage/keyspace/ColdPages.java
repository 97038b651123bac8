package io.trivet.storage.keyspace;

import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.ListNeeds;
import io.trivet.storage.value.ListValue;
import io.trivet.storage.value.Page;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.ValueType;
import java.util.List;
import java.util.function.Consumer;

/// Brings the cold pages of a list or a stream into memory for a transaction.
///
/// Each method throws [ColdMissException], unless the transaction can read the pages itself. So a
/// command requires all that it needs before its first change.
public final class ColdPages {

  /// What is read on each side of the cold chunks that a command needs, at most.
  private static final long READ_AHEAD_BYTES = 256 << 10;

  private ColdPages() {}

  /// Has all pages in memory, if the key holds a list or a stream. That is no access.
  public static void requireWhole(KeyspaceTxn txn, Bytes key) {
    requireWhole(txn, txn.lookup().whole(key));
  }

  /// Has the elements `[from, to)` in memory, as far as the list at this key has them.
  public static void requireElements(
      KeyspaceTxn txn, Bytes key, ListValue list, long from, long to) {
    if (list.hasColdChunks()) {
      require(txn, txn.lookup().entry(key), needs -> needs.range(from, to));
    }
  }

  /// Whether the key holds a stream, or a list in memory that has cold chunks or is long enough to
  /// get some.
  public static boolean isPaged(KeyspaceTxn txn, int database, Bytes key) {
    Entry entry = txn.lookup().entry(database, key);
    if (entry.kind().type() == ValueType.STREAM) {
      return true;
    }
    return entry.kind().type() == ValueType.LIST
        && entry.isExpanded()
        && (hasColdChunks(entry) || entry.contentBytes() > txn.keyspace().pagedListBytes());
  }

  static void requireWhole(KeyspaceTxn txn, Entry entry) {
    if (entry.kind().type() == ValueType.STREAM) {
      new StreamView(txn, entry)
          .require(needs -> needs.range(StreamId.MIN, StreamId.MAX, Long.MAX_VALUE, false));
    } else if (hasColdChunks(entry)) {
      require(txn, entry, ListNeeds::whole);
    }
  }

  /// Whether the key holds a list in memory of which some chunks are cold.
  static boolean hasColdChunks(Entry entry) {
    return entry.kind().type() == ValueType.LIST
        && entry.isExpanded()
        && ((ListValue) entry.value(ValueType.LIST)).hasColdChunks();
  }

  /// Has the chunks of a list in memory that `naming` asks for.
  static void require(KeyspaceTxn txn, Entry entry, Consumer<ListNeeds> naming) {
    ListNeeds needs = needs(txn, entry);
    naming.accept(needs);
    if (!needs.isMet()) {
      read(txn, entry, entry.value(ValueType.LIST), needs.pages());
    }
  }

  /// No needs so far of the list at a key. Little is read ahead where little fits into memory.
  static ListNeeds needs(KeyspaceTxn txn, Entry entry) {
    long aheadBytes = Math.min(READ_AHEAD_BYTES, txn.keyspace().pagedListBytes() / 2);
    return new ListNeeds((ListValue) entry.value(ValueType.LIST), aheadBytes);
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
