package io.trivet.storage.txn;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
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
/// A key is the hash tag `{txn}` and the record's id, so all records are in [#SLOT]. Persistent:
/// never change.
///
/// Threads: the transaction's.
public final class TransactionRecords {
  private static final Bytes TAG = Bytes.utf8("{txn}");

  /// The slot of all records, whichever slots the shard owns.
  public static final int SLOT = Slot.of(TAG.array());

  /// The number of their space.
  public static final int SPACE = Space.RECORDS_ID;

  private final OwnedTxn txn;

  public TransactionRecords(OwnedTxn txn) {
    this.txn = txn;
  }

  /// How many records there are, in memory or on disk. Takes no lock.
  public static long count(Keyspace keyspace) {
    return keyspace.databases().records().liveKeys();
  }

  /// The key in [#SPACE] of the record with this id.
  public static Bytes keyOf(Bytes id) {
    ByteBuffer key = ByteBuffer.allocate(TAG.length() + id.length());
    return Bytes.of(key.put(TAG.array()).put(id.array()).array());
  }

  /// The ids of all records. This may read the disk, so the transaction must hold no slot.
  public List<Bytes> ids() {
    List<Bytes> ids = new ArrayList<>();
    KeyspaceScan.ofRecords(txn)
        .scanSlot(
            SLOT,
            Long.MAX_VALUE,
            (key, _, _) -> ids.add(Bytes.copyOf(key.array(), TAG.length(), key.length())));
    return ids;
  }

  /// The record with this id, or null; under the lock of [#SLOT].
  ///
  /// @throws ColdMissException if it must be loaded first
  public @Nullable Bytes get(Bytes id) {
    Entry entry = entry(id);
    return entry.isLive() ? entry.valueBytes(0, entry.valueLength()) : null;
  }

  /// Makes sure that [#put] and [#remove] of these ids need no disk; under the lock of [#SLOT].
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
    if (!txn.holds(SLOT)) {
      throw new IllegalStateException("transaction records are used without their slot's lock");
    }
    return txn.lookup().entryInSpace(SPACE, keyOf(id));
  }
}
