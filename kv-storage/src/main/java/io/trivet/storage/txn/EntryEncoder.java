package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectWriter;
import io.trivet.storage.effect.Replaced;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.value.ValueType;

/// Writes entries as the effects that would create them. It changes nothing.
///
/// Threads: one, under the lock of the entry's slot.
public final class EntryEncoder implements AutoCloseable {

  private final OwnedTxn txn;
  private final HeldPages pages;
  private final EffectWriter effects;

  /// An encoder that writes to `effects`.
  public EntryEncoder(Keyspace keyspace, EffectWriter effects) {
    this.txn = OwnedTxn.unlogged(keyspace);
    this.pages = new HeldPages(txn);
    this.effects = effects;
  }

  /// Writes a live record, whose value is wholly in memory.
  ///
  /// @param hash of its key
  public void put(SlotTable table, long record, long hash) {
    Entry entry = new Entry(table, pages);
    entry.bind(
        table, RecordDescriptor.keyAddress(record), RecordDescriptor.keyLength(record), hash);
    RecordKind kind = entry.kind();
    ValueType type = kind.type();
    if (kind.isString()) {
      effects.putString(
          entry,
          Replaced.NOTHING,
          kind.encodingOrFail(),
          entry.expiresAtMs(),
          entry.valueAddress(),
          entry.valueLength());
    } else if (type != null) {
      CollectionEffect.write(effects, entry, entry.value(type), entry.expiresAtMs());
    }
  }

  @Override
  public void close() {
    txn.close();
  }
}
