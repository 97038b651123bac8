package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdKeys;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.page.Page;
import io.trivet.storage.page.PageSet;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkAppender;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.function.IntConsumer;

/// Brings the cold pages of a collection into memory for a transaction.
///
/// Each method throws [ColdMissException], unless the transaction can read the pages itself. So
/// does any use of a paged collection that meets a cold page; a transaction that has looked one up
/// keeps an undo for that. To require pages beforehand spares attempts, and is a must for blocked
/// commands, which run inside the transactions of others.
public final class ColdPages {
  /// [#gather] stops at so many cold pages, which is more than an event loop has read for a
  /// command.
  private static final int MOST_GATHERED = 4096;

  /// A lasting transaction that has only read may always hold so much. Other requests can keep
  /// memory far above `maxmemory` for seconds, and a walk would be refused for that.
  private static final long GUARANTEED_BYTES = 4 << 20;

  private ColdPages() {}

  /// Has all pages in memory, if the key holds a collection. That is no access. They stay until the
  /// transaction reads pages of another collection.
  ///
  /// @throws io.trivet.storage.keyspace.NoRoomException if memory has no room for them now
  public static void requireWhole(KeyspaceTxn txn, Bytes key) {
    requireWhole(txn, txn.lookup().whole(key));
  }

  /// Has the pages in memory that `naming` notes by the collection's `want` methods. A replay has
  /// required all that its frame needs, and an undo needs only what was in memory.
  public static void require(KeyspaceTxn txn, CollectionValue value, Runnable naming) {
    if (value.hasColdPages() && !txn.isReplay()) {
      requireTogether(Objects.requireNonNull(value.paged()).pages(), naming);
    }
  }

  private static void requireTogether(PageSet pages, Runnable naming) {
    try {
      pages.require(naming);
    } catch (ColdMissException miss) {
      throw new ColdMissException(miss.keys()); // none of its bytes are passing
    }
  }

  /// Notes the cold pages of the element that an effect names, if it names one.
  public static void wantByName(CollectionValue value, EffectRecord effect) {
    switch (effect) {
      case EffectRecord.HashPut e when value instanceof HashValue hash -> hash.want(e.field());
      case EffectRecord.HashRemove e when value instanceof HashValue hash -> hash.want(e.field());
      case EffectRecord.HashSetExpiry e when value instanceof HashValue hash ->
          hash.want(e.field(), e.expiresAtMs());
      case EffectRecord.AppendChunk _ when value.paged() != null ->
          ChunkAppender.wantEnd(Objects.requireNonNull(value.paged()));
      case EffectRecord.SetAdd e when value instanceof SetValue set -> set.want(e.member());
      case EffectRecord.SetRemove e when value instanceof SetValue set -> set.want(e.member());
      case EffectRecord.ZSetPut e when value instanceof ZSetValue zset ->
          zset.want(e.member(), e.score());
      case EffectRecord.ZSetRemove e when value instanceof ZSetValue zset -> zset.want(e.member());
      default -> {}
    }
  }

  /// Runs independent reads, numbered from 0, which change nothing. Those that miss a page do not
  /// stop the others, so that one attempt finds the pages of all.
  public static void gather(int count, IntConsumer read) {
    SequencedSet<ColdKey> missed = null;
    long bytes = 0;
    for (int i = 0; i < count && (missed == null || missed.size() < MOST_GATHERED); i++) {
      try {
        read.accept(i);
      } catch (ColdMissException miss) {
        missed = missed == null ? new LinkedHashSet<>() : missed;
        bytes += missed.addAll(miss.keys()) ? miss.passingBytes() : 0;
      }
    }
    if (missed != null) {
      throw new ColdMissException(List.copyOf(missed), bytes);
    }
  }

  /// Has a lasting transaction run `check` before it reads pages, until its commit. What that
  /// throws must be handled like a miss: by a rollback.
  public static void checkBeforeReads(KeyspaceTxn txn, Runnable check) {
    txn.lookup().pageReadCheck(check);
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
      requireTogether(pages, pages::wantAll);
    }
  }

  /// Has these pages of the key's collection read.
  static void read(KeyspaceTxn txn, Entry entry, CollectionValue value, List<Page> pages) {
    ColdKey missed = new ColdKey(entry.space(), entry.table().slot(), entry.key(), pages);
    long bytes = pages.stream().mapToLong(Page::bytes).sum();
    if (txn.isLasting()) {
      txn.lookup().checkPageRead();
      txn.lookup().lendSlots();
      long before = value.heapBytes();
      boolean holdsFew =
          txn.lookup().addHeldPages(bytes) <= GUARANTEED_BYTES && !txn.frame.hasEffects();
      ColdKeys store = txn.keyspace().coldKeys();
      try {
        if (holdsFew ? store.loadFewHeld(missed) : store.loadHeld(missed)) {
          return;
        }
      } finally {
        entry.counted(value.heapBytes() - before);
      }
    }
    long passingBytes = value.paged() == null ? 0 : bytes;
    ColdKey named =
        txn.isReadOnly() ? missed : txn.changes().transfers().afterRollback(value, missed);
    throw new ColdMissException(List.of(named), passingBytes);
  }
}
