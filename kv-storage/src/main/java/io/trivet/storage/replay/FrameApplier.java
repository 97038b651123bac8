package io.trivet.storage.replay;

import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.effect.EffectDecoder;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.EffectSequence;
import io.trivet.storage.effect.Replaced;
import io.trivet.storage.effect.StringPutReader;
import io.trivet.storage.key.KeyHash;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.RecordListener;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.KeyArena;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.StringPutApplier;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.StreamValue;
import java.util.Collection;

/// Applies logged frames to a keyspace that has everything before them, as a standby does all the
/// time, beside readers, eviction and checkpoints.
///
/// Memory and store together are exactly what the frame was made for. So a string that is put over
/// a cold key need not be read from the store, the frame says what it met.
///
/// Threads: one. Each frame is applied under the locks of its slots.
public final class FrameApplier implements AutoCloseable {

  private static final int MOST_DECODED_BYTES = 1 << 20;

  /// A frame that pads a string by more is applied alone, so that a memory check can follow it.
  private static final int MAX_PARALLEL_PADDING_BYTES = 2 << 10;

  private final Keyspace keyspace;
  private final OwnedTxn txn;
  private final EffectApplier effects;
  private final StringPutApplier strings;
  private final StringPutReader put = new StringPutReader();
  private final KeyArena keys = new KeyArena();

  public FrameApplier(Keyspace keyspace) {
    this(OwnedTxn.unlogged(keyspace));
  }

  /// Applies through a transaction that logs nothing, and closes it.
  FrameApplier(OwnedTxn txn) {
    this.keyspace = txn.keyspace();
    this.txn = txn;
    this.effects = EffectApplier.live(txn);
    this.strings = new StringPutApplier(txn, put);
  }

  /// Applies one frame.
  ///
  /// @param wallTimeMs of the frame: when its keys count as used
  /// @param address native memory of its payload
  /// @return whether it may have added far more memory than its own size
  /// @throws io.trivet.storage.keyspace.ColdMissException if an entry must be loaded first; nothing
  ///   was applied then
  /// @throws CorruptEffectException if the payload is none
  public boolean apply(long sequence, long wallTimeMs, long address, int bytes) {
    if (keyspace.deferred().isEmpty() && put.read(address, bytes)) {
      strings.apply(sequence, wallTimeMs);
      if (put.space() == TransactionRecords.SPACE && keyspace.recordListener() != null) {
        reportRecords(decoded(address, bytes));
      }
      return false;
    }
    Iterable<EffectRecord> records = decoded(address, bytes);
    effects.apply(sequence, wallTimeMs, records);
    reportRecords(records);
    return bytes > MOST_DECODED_BYTES || mayExpand(records);
  }

  private void reportRecords(Iterable<EffectRecord> applied) {
    RecordListener listener = keyspace.recordListener();
    if (listener == null) {
      return;
    }
    for (EffectRecord effect : applied) {
      if (effect instanceof EffectRecord.PutString stored
          && stored.space() == TransactionRecords.SPACE) {
        listener.applied(stored.key(), stored.value());
      } else if (effect instanceof EffectRecord.Delete deleted
          && deleted.space() == TransactionRecords.SPACE) {
        listener.applied(deleted.key(), null);
      }
    }
  }

  private static boolean mayExpand(Iterable<EffectRecord> records) {
    for (EffectRecord effect : records) {
      if (padsMuch(effect, 0) || effect instanceof EffectRecord.Transfer) {
        return true;
      }
    }
    return false;
  }

  private static boolean padsMuch(EffectRecord effect, int valueBytes) {
    return effect instanceof EffectRecord.PutRange range
        && range.offset() - valueBytes > MAX_PARALLEL_PADDING_BYTES;
  }

  /// Whether a frame uses only one slot and certainly needs nothing from the store. That stays true
  /// through other such frames, as long as the slot stays locked, which it is now.
  boolean needsOnly(int slot, long address, int bytes) {
    if (put.read(address, bytes) && put.replaced() != Replaced.ANYTHING) {
      return keyspace.databases().knownOrNull(put.space()) != null;
    }
    try {
      for (EffectRecord effect : decoded(address, bytes)) {
        if (!needsOnly(slot, effect)) {
          return false;
        }
      }
      return true;
    } catch (CorruptEffectException _) {
      return false; // reported when it is applied
    }
  }

  /// A new space is noted by one thread only.
  private boolean needsOnly(int slot, EffectRecord effect) {
    Space space = keyspace.databases().knownOrNull(effect.space());
    if (space == null
        || EffectApplier.isOfAllSlots(effect)
        || effect instanceof EffectRecord.OfNothing
        || effect instanceof EffectRecord.Transfer
        || keyspace.slotOf(effect.key()) != slot) {
      return false;
    }
    SlotTable table = keyspace.tableIfAny(slot, space);
    return table == null
        ? !padsMuch(effect, 0)
        : EffectApplier.saysWhatItMet(effect) || isInMemory(table, effect);
  }

  /// Whether the key is resident, and about as large as the effect leaves it.
  private boolean isInMemory(SlotTable table, EffectRecord effect) {
    Bytes key = effect.key();
    long address = keys.copy(key.array());
    int cell =
        table.find(address, key.length(), KeyHash.of(address, key.length(), keyspace.hashSeed()));
    keys.reset();
    if (cell == SlotTable.ABSENT) {
      return table.isComplete() && !padsMuch(effect, 0);
    }
    long record = table.record(cell);
    if (!RecordDescriptor.isExpanded(record)) {
      return !RecordDescriptor.isFlagged(record, RecordDescriptor.VALUE_COLD)
          && !padsMuch(effect, RecordDescriptor.valueLength(record));
    }
    if (padsMuch(effect, 0)) { // an earlier frame of the run deletes the collection
      return false;
    }
    CollectionValue value =
        table.expanded().get(Native.getInt(RecordDescriptor.valueAddress(record)));
    return value instanceof StreamValue stream
        ? !stream.entries().cooling().hasColdBlocks()
        : !value.hasColdPages();
  }

  /// Adds the keys to `missing` that must be loaded before a frame can be applied, as far as that
  /// can be told while frames before it are not applied yet.
  ///
  /// @param pages gets the effects of a small frame
  public void gather(long address, int bytes, Collection<ColdKey> missing, PagePrefetch pages) {
    if (put.read(address, bytes) && put.replaced() != Replaced.ANYTHING) {
      return;
    }
    EffectRecord former = null;
    for (EffectRecord effect : new EffectSequence(address, bytes)) {
      if (bytes <= MOST_DECODED_BYTES) {
        pages.add(Long.MAX_VALUE, effect);
      }
      if (!EffectApplier.saysWhatItMet(effect) && !EffectApplier.isMet(effect, former)) {
        gather(effect, missing);
        former = effect;
      }
    }
  }

  @Override
  public void close() {
    keys.close();
    txn.close();
  }

  /// The effects of a frame: of a small one decoded once, of a large one one after another.
  private static Iterable<EffectRecord> decoded(long address, int bytes) {
    return bytes > MOST_DECODED_BYTES
        ? new EffectSequence(address, bytes)
        : EffectDecoder.decode(Native.view(address, bytes));
  }

  private void gather(EffectRecord effect, Collection<ColdKey> missing) {
    int slot = keyspace.slotOf(effect.key());
    keyspace.locks().lock(slot);
    try {
      Space space = keyspace.databases().knownOrNull(effect.space());
      SlotTable table = space == null ? null : keyspace.tableIfAny(slot, space);
      if (table != null) {
        int length = effect.key().length();
        long key = keys.copy(effect.key().array());
        long hash = KeyHash.of(key, length, keyspace.hashSeed());
        boolean withValue = EffectApplier.needsValue(effect);
        if (table.lacks(key, length, hash, withValue)) {
          int departures = keyspace.departures().of(hash);
          missing.add(new ColdKey(effect.space(), slot, effect.key(), departures, withValue));
        }
      }
    } finally {
      keyspace.locks().unlock(slot);
      keys.reset();
    }
  }
}
