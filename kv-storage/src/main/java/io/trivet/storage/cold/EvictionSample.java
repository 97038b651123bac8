package io.trivet.storage.cold;

import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.TableSampler;
import io.trivet.storage.table.SlotTable;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Chooses the entry that leaves memory, among those of a [TableSampler].
///
/// Threads: one for each instance. It locks one slot at a time, and waits for none.
final class EvictionSample implements TableSampler.Sample {
  /// The rank of an entry that cannot be evicted.
  static final long PINNED = -1;

  private static final int MAX_SAMPLES = 64;

  /// Bounds the search when most entries are dirty.
  private static final int ENTRIES_PER_SAMPLE = 4;

  /// The order of eviction.
  interface Ranking {
    /// The highest is evicted first. The cell is occupied, and its slot is locked.
    ///
    /// @param isFirst whether the sample has no candidate yet
    long rank(SlotTable table, int cell, boolean isFirst);
  }

  /// An entry as it was when its slot was locked. Its table may have changed or been freed since.
  record Entry(SlotTable table, int cell, long record) {
    /// Whether the cell still has the record; under the slot's lock, if the table is present.
    boolean isInPlace() {
      return cell < table.cellCount() && table.record(cell) == record;
    }
  }

  private final Keyspace keyspace;
  private final RandomGenerator random;
  private final int samples;
  private final Ranking ranking;
  private @Nullable Entry chosen;
  private long chosenRank = PINNED;
  private int candidates;
  private int entries;

  EvictionSample(Keyspace keyspace, RandomGenerator random, int samples, Ranking ranking) {
    this.keyspace = keyspace;
    this.random = random;
    this.samples = Math.min(samples, MAX_SAMPLES);
    this.ranking = ranking;
  }

  /// The best sampled entry, or null.
  @Nullable Entry choose() {
    keyspace
        .sampler(TableSampler.Entries.ALL)
        .fill(this, samples, random, keyspace.locks()::tryLock);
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

  @Override
  public void add(SlotTable table, int goal) {
    int first = random.nextInt(table.cellCount());
    for (int i = 0; i < table.cellCount() && seen() < goal; i++) {
      int cell = (first + i) % table.cellCount();
      if (table.record(cell) != 0) {
        compare(table, cell, ranking.rank(table, cell, candidates == 0));
      }
    }
  }

  private void compare(SlotTable table, int cell, long rank) {
    entries++;
    if (rank >= 0) {
      candidates++;
    }
    if (rank > chosenRank) {
      chosenRank = rank;
      chosen = new Entry(table, cell, table.record(cell));
    }
  }

  @Override
  public int seen() {
    return chosenRank == Long.MAX_VALUE
        ? samples
        : Math.max(candidates, entries / ENTRIES_PER_SAMPLE);
  }
}
