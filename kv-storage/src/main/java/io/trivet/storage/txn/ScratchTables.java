package io.trivet.storage.txn;

import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import java.util.HashMap;
import java.util.Map;

/// Tables in which the steps of a draft keep copies of keys (ADR 0094). They are not part of the
/// keyspace, so no checkpoint, scan or eviction sees them, but they count as its memory.
///
/// Threads: one at a time.
public final class ScratchTables implements AutoCloseable {
  private record Place(int slot, Space space) {}

  private final Keyspace keyspace;
  private final Map<Space, Space> twins = new HashMap<>();
  private final Map<Place, SlotTable> tables = new HashMap<>();

  public ScratchTables(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// The table that stands in for that of a slot and space.
  SlotTable table(int slot, Space space) {
    Space twin = twins.computeIfAbsent(space, Space::newScratch);
    return tables.computeIfAbsent(
        new Place(slot, twin),
        _ -> new SlotTable(slot, twin, keyspace.hashSeed(), StoredKeys.NONE, SlotTable.UNKNOWN));
  }

  /// Whether an entry is in one of these tables.
  boolean has(Entry entry) {
    return twins.containsValue(entry.table().space());
  }

  /// Frees all tables, when no entry refers to them any more.
  @Override
  public void close() {
    tables.values().forEach(keyspace::free);
    tables.clear();
  }
}
