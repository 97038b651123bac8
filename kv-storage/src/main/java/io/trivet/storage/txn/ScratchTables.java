package io.trivet.storage.txn;

import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;

/// The tables in which one step of a draft keeps keys of other shards (ADR 0094). They are not part
/// of the keyspace, so no checkpoint, scan or eviction sees them, and they need no lock.
///
/// Threads: the transaction's.
final class ScratchTables {
  private record Place(int slot, Space space) {}

  private final Keyspace keyspace;
  private final IntPredicate ownsSlot;
  private final Map<Space, Space> twins = new HashMap<>();
  private final Map<Place, SlotTable> tables = new HashMap<>();

  ScratchTables(Keyspace keyspace, IntPredicate ownsSlot) {
    this.keyspace = keyspace;
    this.ownsSlot = ownsSlot;
  }

  /// Whether the keys of a slot are kept here.
  boolean has(int slot) {
    return !ownsSlot.test(slot);
  }

  /// The table that stands in for that of a slot and space.
  SlotTable table(int slot, Space space) {
    Space twin = twins.computeIfAbsent(space, Space::newScratch);
    return tables.computeIfAbsent(
        new Place(slot, twin),
        _ -> new SlotTable(slot, twin, keyspace.hashSeed(), StoredKeys.NONE, SlotTable.UNKNOWN));
  }

  /// Frees all tables, when no entry refers to them any more.
  void free() {
    tables.values().forEach(keyspace::free);
  }
}
