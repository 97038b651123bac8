package io.trivet.storage.upkeep;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.CollectionLimit;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.value.CollectionValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;

/// Finds the collections in memory that exceed some size, as their [CollectionLimit] counts it.
///
/// It never waits for a slot: one that is locked keeps the sizes that were measured last.
///
/// Threads: one.
final class LargestCollections {

  private final Keyspace keyspace;
  private final Map<Integer, List<Long>> sizesBySlot = new HashMap<>();

  LargestCollections(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// Measures all collections.
  void search(long aboveBytes) {
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      measure(slot, aboveBytes);
    }
  }

  /// Measures only the slots in which some were found before.
  void update(long aboveBytes) {
    List.copyOf(sizesBySlot.keySet()).forEach(slot -> measure(slot, aboveBytes));
  }

  /// The sizes of those that were found.
  LongSummaryStatistics sizes() {
    return sizesBySlot.values().stream()
        .flatMap(List::stream)
        .mapToLong(Long::longValue)
        .summaryStatistics();
  }

  private void measure(int slot, long aboveBytes) {
    if (!keyspace.locks().tryLock(slot)) {
      return;
    }
    try {
      CollectionLimit limit = keyspace.collectionLimit();
      List<Long> sizes = new ArrayList<>(0);
      for (SlotTable table : keyspace.tables(slot)) {
        for (CollectionValue collection : table.expanded().all()) {
          long bytes = limit.countedBytes(collection);
          if (bytes > aboveBytes) {
            sizes.add(bytes);
          }
        }
      }
      if (sizes.isEmpty()) {
        sizesBySlot.remove(slot);
      } else {
        sizesBySlot.put(slot, sizes);
      }
    } finally {
      keyspace.locks().unlock(slot);
    }
  }
}
