package io.trivet.storage.cold;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.table.SlotTable;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Chooses the table from which an entry leaves memory.
///
/// Eviction compares the entries of one table. With large values or little memory most tables have
/// one entry, and evicting from a random table would ignore recency. So this samples across slots.
///
/// Threads: one for each instance. It locks one slot at a time, and waits for none.
final class EvictionSample {
  /// The rank of an entry that cannot be evicted.
  static final long PINNED = -1;

  /// The rank of a collection that is evicted page by page. Its last access says nothing about most
  /// of its pages, so it is chosen if it is the first candidate, and otherwise ignored.
  static final long PAGED = -2;

  private static final int MAX_SAMPLES = 64;

  /// Bounds the search when most entries are dirty.
  private static final int ENTRIES_PER_SAMPLE = 4;

  /// The order of eviction.
  interface Ranking {
    /// The highest is evicted first. The cell is occupied, and its slot is locked.
    long rank(SlotTable table, int cell);
  }

  private final Keyspace keyspace;
  private final RandomGenerator random;
  private final int samples;
  private final Ranking ranking;
  private @Nullable SlotTable chosen;
  private long chosenRank = PINNED;
  private int candidates;
  private int entries;

  EvictionSample(Keyspace keyspace, RandomGenerator random, int samples, Ranking ranking) {
    this.keyspace = keyspace;
    this.random = random;
    this.samples = Math.min(samples, MAX_SAMPLES);
    this.ranking = ranking;
  }

  /// The table with the best sampled entry, or null. It may have been freed since.
  @Nullable SlotTable choose() {
    int first = random.nextInt(Slot.COUNT);
    for (int i = 0; i < Slot.COUNT && !isComplete(); i++) {
      SlotTable[] tables = keyspace.tables((first + i) % Slot.COUNT);
      if (tables.length == 0) {
        continue;
      }
      SlotTable table = tables[tables.length == 1 ? 0 : random.nextInt(tables.length)];
      if (candidates == 0 && table.used() - table.dirty() > samples / 2) {
        return table; // it has enough entries to compare
      }
      if (table.used() > 0 && tryLock(keyspace, table)) {
        try {
          sample(table);
        } finally {
          keyspace.locks().unlock(table.slot());
        }
      }
    }
    return chosen;
  }

  /// Locks a table's slot, unless that is locked or the table has been freed.
  static boolean tryLock(Keyspace keyspace, SlotTable table) {
    if (!keyspace.locks().tryLock(table.slot())) {
      return false;
    }
    for (SlotTable present : keyspace.tables(table.slot())) {
      if (present == table) {
        return true;
      }
    }
    keyspace.locks().unlock(table.slot());
    return false;
  }

  private void sample(SlotTable table) {
    int first = random.nextInt(table.cellCount());
    for (int i = 0; i < table.cellCount() && !isComplete(); i++) {
      int cell = (first + i) % table.cellCount();
      if (table.record(cell) != 0) {
        long rank = ranking.rank(table, cell);
        compare(table, rank == PAGED && candidates == 0 ? Long.MAX_VALUE : rank);
      }
    }
  }

  private void compare(SlotTable table, long rank) {
    entries++;
    if (rank >= 0) {
      candidates++;
    }
    if (rank > chosenRank) {
      chosenRank = rank;
      chosen = table;
    }
  }

  private boolean isComplete() {
    return candidates >= samples
        || entries >= samples * ENTRIES_PER_SAMPLE
        || chosenRank == Long.MAX_VALUE;
  }
}
