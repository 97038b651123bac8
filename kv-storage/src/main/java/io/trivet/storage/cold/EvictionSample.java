package io.trivet.storage.cold;

import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.TableSampler;
import io.trivet.storage.table.RecordDescriptor;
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

  /// Records whose cache misses overlap.
  private static final int RECORDS_AT_ONCE = 16;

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
  private final int[] cells = new int[RECORDS_AT_ONCE];
  private final long[] records = new long[RECORDS_AT_ONCE];

  /// Keeps the compiler from removing the reads that prefetch records.
  @SuppressWarnings("UnusedVariable")
  private int touched;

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
    int cellCount = table.cellCount();
    int cell = random.nextInt(cellCount);
    for (int left = cellCount; left > 0 && seen() < goal; ) {
      int wanted = Math.min(records.length, goal - seen());
      int count = 0;
      for (; left > 0 && count < wanted; left--) {
        cells[count] = cell;
        records[count] = table.record(cell);
        count += Long.signum(records[count]);
        cell = cell + 1 == cellCount ? 0 : cell + 1;
      }
      touched = RecordDescriptor.touchHeaders(records, count);
      for (int i = 0; i < count && seen() < goal; i++) {
        compare(table, cells[i], ranking.rank(table, cells[i], candidates == 0));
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
