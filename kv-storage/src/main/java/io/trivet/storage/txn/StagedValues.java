package io.trivet.storage.txn;

import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkAppender;
import io.trivet.storage.value.ChunkCell;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.CorruptValueException;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueChunk;
import io.trivet.storage.value.ValueType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Large values that are built in many frames, before one effect gives them to their keys (ADR
/// 0115).
///
/// They are keys in a space that no database has. The WAL, checkpoints, paging and splits treat
/// them as any key, but no client, digest, expiry or eviction policy sees them. A staged value is
/// garbage unless its *target*, the key that it is for, is reserved exclusively.
///
/// ```
///  name:  '{' | tag, 3 bytes | '}' | sequence u64 | database u32 | the target's key
/// ```
///
/// The tag selects the target's slot. Persistent, big-endian: never change.
///
/// Threads: the transaction's, under the lock of that slot.
public final class StagedValues {
  /// The number of their space.
  public static final int SPACE = Space.STAGING_ID;

  private static final int TAG_BYTES = 5;
  private static final int DATABASE_AT = TAG_BYTES + Long.BYTES;
  private static final int KEY_AT = DATABASE_AT + Integer.BYTES;

  private final OwnedTxn txn;

  public StagedValues(OwnedTxn txn) {
    this.txn = txn;
  }

  /// How many there are, in memory or on disk. Takes no lock.
  public static long count(Keyspace keyspace) {
    return keyspace.databases().staging().liveKeys();
  }

  /// An unused name: every earlier value for this target has advanced the WAL.
  public Bytes newName(DatabaseKey target) {
    ByteBuffer name = ByteBuffer.allocate(KEY_AT + target.key().length());
    name.put(tagOf(txn.keyspace().slotOf(target.key()))).putLong(txn.frame.appendedSequence());
    return Bytes.of(name.putInt(target.database()).put(target.key().array()).array());
  }

  /// Two bytes reach every slot; the third is for those that need a brace.
  private static byte[] tagOf(int slot) {
    byte[] tag = {'{', 0, 0, 0, '}'};
    for (int i = 0; Slot.of(tag) != slot; i++) {
      tag[1] = (byte) (i >>> 16);
      tag[2] = (byte) (i >>> 8);
      tag[3] = (byte) i;
    }
    return tag;
  }

  /// Adds the next chunk of a value, which has at least one cell.
  ///
  /// @throws ColdMissException if the end of the value must be loaded first
  public void append(Bytes name, ValueChunk chunk) {
    txn.requireWritable();
    Entry entry = loaded(txn, name);
    if (entry.isLive() == (chunk.position() == 0) || chunk.cells().isEmpty()) {
      throw outOfOrder(chunk);
    }
    if (chunk.type() == ValueType.STRING) {
      txn.changes()
          .putRange(
              entry, Math.toIntExact(chunk.position() * ChunkCell.BLOCK_BYTES), chunk.string());
    } else if (chunk.type() == ValueType.STREAM) {
      appendRows(entry, chunk);
    } else if (txn.keyspace().isVolatile()) {
      addElements(entry, chunk);
    } else {
      PagedForm form = entry.pagedForm();
      if (form != null) {
        if (!ChunkAppender.continues(form, chunk)) {
          throw outOfOrder(chunk);
        }
        ColdPages.require(txn, entry.value(chunk.type()), () -> ChunkAppender.wantEnd(form));
      }
      txn.effects().appendChunk(entry, chunk.encode());
      addCells(entry, chunk);
    }
  }

  private void appendRows(Entry entry, ValueChunk chunk) {
    if (!continues(entry, chunk)) {
      throw outOfOrder(chunk);
    }
    txn.keyspace().requireRoom(chunk.cells().stream().mapToLong(ChunkCell::heapBytes).sum(), true);
    txn.effects().appendChunk(entry, chunk.encode());
    addCells(entry, chunk);
  }

  private static boolean continues(Entry entry, ValueChunk chunk) {
    if (entry.kind().type() == ValueType.STREAM) {
      return chunk.type() == ValueType.STREAM
          && chunk.position() == ((StreamValue) entry.value(ValueType.STREAM)).rowCount();
    }
    PagedForm form = entry.pagedForm();
    return form == null ? chunk.position() == 0 : ChunkAppender.continues(form, chunk);
  }

  private static IllegalStateException outOfOrder(ValueChunk chunk) {
    return new IllegalStateException(
        "a staged value does not continue at cell " + chunk.position());
  }

  /// Without persistence a full resync copies elements instead of pages, so each frame must leave a
  /// valid collection. All of it is in memory then, where the order of insertions does not matter.
  private void addElements(Entry entry, ValueChunk chunk) {
    for (ChunkCell cell : chunk.tree() == 0 ? chunk.cells() : List.<ChunkCell>of()) {
      switch (chunk.type()) {
        case SET -> new SetEditor(txn, entry).add(cell.name());
        case ZSET -> new ZSetEditor(txn, entry).put(cell.name(), cell.score());
        case LIST -> new ListEditor(txn, entry).pushLast(cell.listElement());
        case HASH -> {
          HashEditor hash = new HashEditor(txn, entry);
          hash.put(cell.name(), cell.payload());
          hash.expireAt(cell.name(), cell.number());
        }
        case STRING, STREAM -> throw new IllegalArgumentException(chunk.type() + " has no pages");
      }
    }
    txn.events.forget();
  }

  /// Applies a logged chunk. It is not the next one if the store already has the value's deletion.
  void replay(Entry entry, Bytes encoded) {
    ValueChunk chunk;
    try {
      chunk = ValueChunk.decode(encoded);
    } catch (CorruptValueException e) {
      throw new CorruptEffectException("effect with an " + e.getMessage());
    }
    if (continues(entry, chunk)) {
      addCells(entry, chunk);
    }
  }

  private void addCells(Entry entry, ValueChunk chunk) {
    txn.keyspace()
        .stagingBacklog()
        .add(chunk.cells().stream().mapToLong(ChunkCell::storedBytes).sum());
    if (chunk.position() == 0) {
      CollectionValue value = ChunkAppender.create(chunk, txn.keyspace().limits().pages());
      txn.changes().place(entry, value, KeyspaceTxn.NEVER);
    } else {
      ChunkAppender.append(entry.value(chunk.type()), chunk);
      entry.valueChanged();
      txn.touch(entry);
    }
  }

  /// Gives a complete value to its target, in place of whatever that holds.
  ///
  /// @throws ColdMissException if either must be loaded first
  /// @throws NoRoomException if memory or the disk has no room for the copy that this takes
  public void adopt(Bytes name, long expiresAtMs) {
    DatabaseKey target = targetOf(name);
    txn.keyspace().requireOwned(target.database(), target.key());
    txn.changes()
        .transfers()
        .adopt(name, txn.lookup().entry(target.database(), target.key()), expiresAtMs);
  }

  /// The names of the values in a slot. This may read the disk, so the transaction must hold no
  /// slot.
  public List<Bytes> names(int slot) {
    List<Bytes> names = new ArrayList<>();
    KeyspaceScan.ofSpace(txn, txn.keyspace().databases().staging())
        .scanSlot(slot, Long.MAX_VALUE, (key, _, _) -> names.add(key));
    return names;
  }

  /// Deletes a value if it is garbage.
  ///
  /// @throws ColdMissException if its entry must be loaded first
  public void removeIfUnused(Bytes name) {
    if (!txn.keyspace().reservations().excludes(targetOf(name), LockMode.SHARED, null)) {
      txn.changes()
          .delete(withoutExpiry(txn, () -> txn.lookup().entryInSpace(Space.STAGING_ID, name)));
    }
  }

  /// The key that the value with this name is for.
  public static DatabaseKey targetOf(Bytes name) {
    return new DatabaseKey(
        ByteBuffer.wrap(name.array()).getInt(DATABASE_AT), name.slice(KEY_AT, name.length()));
  }

  /// The entry of a name, with the top of its value in memory.
  static Entry loaded(KeyspaceTxn txn, Bytes name) {
    return withoutExpiry(
        txn,
        () -> {
          Entry entry = txn.lookup().entryInSpace(Space.STAGING_ID, name);
          txn.lookup().requireValue(entry);
          return entry;
        });
  }

  /// Runs a lookup that expires nothing. Hash fields that are due travel along, and expire at the
  /// target.
  static Entry withoutExpiry(KeyspaceTxn txn, Supplier<Entry> lookup) {
    boolean wasApplying = txn.isApplyingDraft;
    txn.isApplyingDraft = true;
    try {
      return lookup.get();
    } finally {
      txn.isApplyingDraft = wasApplying;
    }
  }
}
