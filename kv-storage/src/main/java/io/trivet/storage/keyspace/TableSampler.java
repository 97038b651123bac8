package io.trivet.storage.keyspace;

import io.trivet.storage.key.Slot;
import io.trivet.storage.table.SlotTable;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Chooses the tables from which eviction samples, so that every key is about equally likely.
///
/// Keys are not spread evenly: a shard owns only a range of the slots, a hash tag can put most keys
/// in one slot, and a slot has a table for each database. So a sample begins at a table that is
/// drawn in proportion to its entries, and continues with the following tables while it has too
/// few. Unless the keys are even, it consists of [#DRAWS] such parts, because all keys of a tag or
/// a database may be in use.
///
/// Threads: any. It locks one slot at a time.
public final class TableSampler {
  private static final int DRAWS = 4;

  /// The entries from which a sample is taken.
  public enum Entries implements ToIntFunction<SlotTable> {
    /// All in memory, including tombstones.
    ALL,
    /// The keys of numbered databases.
    KEYS,
    /// Those of them that have an expiry.
    EXPIRING_KEYS,
    /// The large collections of numbered databases.
    COLLECTIONS;

    @Override
    public int applyAsInt(SlotTable table) {
      if (this != ALL && table.space().database() < 0) {
        return 0;
      }
      return switch (this) {
        case ALL -> table.used();
        case KEYS -> table.used() - table.tombstones();
        case EXPIRING_KEYS -> table.expiringKeys();
        case COLLECTIONS -> table.expanded().count();
      };
    }
  }

  /// Compares the entries that it is given.
  public interface Sample {
    /// How many it has compared.
    int seen();

    /// Compares entries of a table, whose slot is locked, until it has seen `goal` in total.
    void add(SlotTable table, int goal);
  }

  private final Keyspace keyspace;
  private final Entries entries;
  private volatile @Nullable SlotWeights weights;

  TableSampler(Keyspace keyspace, Entries entries) {
    this.keyspace = keyspace;
    this.entries = entries;
  }

  /// Offers tables until the sample has seen `size` entries, or all tables. It can be offered an
  /// entry more than once.
  ///
  /// @param lock locks a slot, or returns false to skip it
  public void fill(Sample sample, int size, RandomGenerator random, IntPredicate lock) {
    SlotWeights current = weights();

    // Several parts of a few entries would overlap, and miss others.
    boolean isFew = current.total() < (long) DRAWS * size;
    int partSize = isFew || current.isEven() ? size : Math.ceilDiv(size, DRAWS);
    while (current.total() > 0 && sample.seen() < size) {
      int goal = sample.seen() + Math.min(partSize, size - sample.seen());
      int first = current.draw(random);
      if (!offer(first, sample, goal, random, lock)) {
        first = keyspace.usedSlots().random(random); // or its neighbours would take its share
        var _ = offer(first, sample, goal, random, lock);
      }
      int end = first + Slot.COUNT;
      for (int at = first; sample.seen() < goal; ) {
        at = keyspace.usedSlots().after(at, end);
        if (at == end) {
          return;
        }
        var _ = offer(at % Slot.COUNT, sample, goal, random, lock);
      }
    }
  }

  private SlotWeights weights() {
    SlotWeights current = weights;
    if (current == null || !current.tryUse()) {
      current = new SlotWeights(keyspace, entries);
      weights = current;
    }
    return current;
  }

  /// Returns false if the slot has no entries or could not be locked.
  private boolean offer(
      int slot, Sample sample, int goal, RandomGenerator random, IntPredicate lock) {
    if (weight(keyspace.tables(slot)) <= 0 || !lock.test(slot)) {
      return false;
    }
    try {
      SlotTable[] tables = keyspace.tables(slot);
      int first = drawTable(tables, random);
      for (int i = 0; i < tables.length && sample.seen() < goal; i++) {
        SlotTable table = tables[(first + i) % tables.length];
        if (entries.applyAsInt(table) > 0) {
          sample.add(table, goal);
        }
      }
    } finally {
      keyspace.locks().unlock(slot);
    }
    return true;
  }

  private int drawTable(SlotTable[] tables, RandomGenerator random) {
    long rest = tables.length > 1 ? random.nextLong(Math.max(1, weight(tables))) : 0;
    int index = 0;
    while (index < tables.length - 1 && (rest -= entries.applyAsInt(tables[index])) >= 0) {
      index++;
    }
    return index;
  }

  private long weight(SlotTable[] tables) {
    long sum = 0;
    for (SlotTable table : tables) {
      sum += entries.applyAsInt(table);
    }
    return sum;
  }
}
