package io.trivet.storage.txn;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.table.KeyCounts;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The prepare and decision records of transactions across shards (ADR 0093).
///
/// They are strings in a space that no database has. The WAL, checkpoints, images and rollback
/// treat them as any key, but no client sees them, and no flush, split or eviction deletes them.
/// Reservations do not cover them.
///
/// A key is the hash tag `{txn}` and the record's id, so these records are in [#SLOT]. The progress
/// records of partly applied drafts (ADR 0102) have the tag `{progress}`, so that any copy can
/// count them without a lookup. Persistent: never change.
///
/// Threads: the transaction's.
public final class TransactionRecords {
  private static final Bytes TAG = Bytes.utf8("{txn}");

  /// The slot of prepare and decision records, whichever slots the shard owns.
  public static final int SLOT = Slot.of(TAG.array());

  private static final Bytes PROGRESS_TAG = Bytes.utf8("{progress}");

  /// The slot of the progress records, in another group of [KeyCounts] than [#SLOT].
  public static final int PROGRESS_SLOT = Slot.of(PROGRESS_TAG.array());

  /// The number of their space.
  public static final int SPACE = Space.RECORDS_ID;

  private final OwnedTxn txn;
  private final Space space;
  private final Bytes tag;
  private final int slot;

  /// The prepare and decision records.
  public TransactionRecords(OwnedTxn txn) {
    this(txn, txn.keyspace().databases().records(), TAG, SLOT);
  }

  TransactionRecords(OwnedTxn txn, Space space, Bytes tag, int slot) {
    this.space = space;
    this.txn = txn;
    this.tag = tag;
    this.slot = slot;
  }

  /// The progress records.
  public static TransactionRecords ofProgress(OwnedTxn txn) {
    return new TransactionRecords(
        txn, txn.keyspace().databases().records(), PROGRESS_TAG, PROGRESS_SLOT);
  }

  /// Whether a draft is partly applied. Exact for the keys of the slots that the caller holds.
  public static boolean hasProgress(Keyspace keyspace) {
    return keyspace.databases().records().counts().running(PROGRESS_SLOT / KeyCounts.GROUP_SLOTS)
        > 0;
  }

  /// Whether a draft is partly applied and no reservation hides that, as on a standby. Reads then
  /// get a `ReservedException`, and no admission tells them when to try again.
  public static boolean hasUnreservedProgress(Keyspace keyspace) {
    return keyspace.reservations().isEmpty() && hasProgress(keyspace);
  }

  /// The key in [#SPACE] of one of these records.
  public Bytes key(Bytes id) {
    return keyOf(tag, id);
  }

  /// The slot of these records.
  public int slot() {
    return slot;
  }

  /// How many records there are, in memory or on disk. Takes no lock.
  public static long count(Keyspace keyspace) {
    return keyspace.databases().records().liveKeys();
  }

  /// The key in [#SPACE] of the record with this id.
  public static Bytes keyOf(Bytes id) {
    return keyOf(TAG, id);
  }

  private static Bytes keyOf(Bytes tag, Bytes id) {
    ByteBuffer key = ByteBuffer.allocate(tag.length() + id.length());
    return Bytes.of(key.put(tag.array()).put(id.array()).array());
  }

  /// The ids of all records. This may read the disk, so the transaction must hold no slot.
  public List<Bytes> ids() {
    List<Bytes> ids = new ArrayList<>();
    KeyspaceScan.ofSpace(txn, space)
        .scanSlot(
            slot,
            Long.MAX_VALUE,
            (key, _, _) -> ids.add(Bytes.copyOf(key.array(), tag.length(), key.length())));
    return ids;
  }

  /// The record with this id, or null; under the lock of [#slot].
  ///
  /// @throws ColdMissException if it must be loaded first
  public @Nullable Bytes get(Bytes id) {
    Entry entry = entry(id);
    txn.lookup().requireValue(entry);
    return entry.isLive() ? entry.valueBytes(0, entry.valueLength()) : null;
  }

  /// Makes sure that [#put] and [#remove] of these ids need no disk; under the lock of [#slot].
  ///
  /// @throws ColdMissException with all that must be loaded first
  public void requireKnown(List<Bytes> ids) {
    ColdPages.gather(ids.size(), i -> entry(ids.get(i)));
  }

  /// Stores a record, in place of one with the same id.
  public void put(Bytes id, Bytes record) {
    txn.changes().putString(entry(id), record, KeyspaceTxn.NEVER);
  }

  /// Deletes a record, if it exists.
  public void remove(Bytes id) {
    var _ = txn.changes().remove(entry(id));
  }

  private Entry entry(Bytes id) {
    if (!txn.holds(slot)) {
      throw new IllegalStateException("transaction records are used without their slot's lock");
    }
    return txn.lookup().entryInSpace(space.id(), keyOf(tag, id));
  }
}
