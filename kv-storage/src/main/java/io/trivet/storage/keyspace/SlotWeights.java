package io.trivet.storage.keyspace;

import io.trivet.storage.key.Slot;
import io.trivet.storage.table.SlotTable;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;

/// A snapshot of how many entries each slot has, for drawing slots in that proportion.
///
/// Threads: any. It reads the tables' counters without their locks.
final class SlotWeights {
  private static final int MIN_SAMPLES = 16;
  private static final int MIN_EVEN_SLOTS = 1_024;

  /// Evenly hashed keys put fewer than twice the mean plus this in a slot.
  private static final int EVEN_MARGIN = 32;

  private final char[] slots;

  /// The sum of the weights up to and including each of `slots`.
  private final long[] sums;

  private final boolean isEven;
  private final AtomicInteger samplesLeft;

  SlotWeights(Keyspace keyspace, ToIntFunction<SlotTable> weight) {
    UsedSlots used = keyspace.usedSlots();
    char[] found = new char[16];
    long[] ends = new long[found.length];
    int count = 0;
    long total = 0;
    long tables = 0;
    long inSmallerTables = 0;
    for (int slot = used.after(-1, Slot.COUNT);
        slot < Slot.COUNT;
        slot = used.after(slot, Slot.COUNT)) {
      long before = total;
      int largest = 0;
      for (SlotTable table : keyspace.tables(slot)) {
        int entries = Math.max(0, weight.applyAsInt(table));
        largest = Math.max(largest, entries);
        total += entries;
        tables++;
      }
      inSmallerTables += total - before - largest;
      if (total > before) {
        if (count == found.length) {
          found = Arrays.copyOf(found, 2 * count);
          ends = Arrays.copyOf(ends, 2 * count);
        }
        found[count] = (char) slot;
        ends[count++] = total;
      }
    }
    slots = Arrays.copyOf(found, count);
    sums = Arrays.copyOf(ends, count);
    isEven = count >= MIN_EVEN_SLOTS && inSmallerTables + inLargeSlots(sums) < total / 100;

    // Enough samples to pay for reading the tables, but too few to replace most entries.
    samplesLeft =
        new AtomicInteger(
            Math.clamp(Math.min(4 * tables, total / 4), MIN_SAMPLES, Integer.MAX_VALUE));
  }

  private static long inLargeSlots(long[] sums) {
    long limit = 2 * sums[sums.length - 1] / sums.length + EVEN_MARGIN;
    long entries = 0;
    for (int i = 0; i < sums.length; i++) {
      long weight = sums[i] - (i == 0 ? 0 : sums[i - 1]);
      entries += weight > limit ? weight : 0;
    }
    return entries;
  }

  /// Whether nearly all entries are in one database and spread evenly over many slots. Any table is
  /// then a fair sample of them.
  boolean isEven() {
    return isEven;
  }

  long total() {
    return sums.length == 0 ? 0 : sums[sums.length - 1];
  }

  /// Counts a sample. Returns false if the snapshot is empty or too old for it.
  boolean tryUse() {
    return total() > 0 && samplesLeft.decrementAndGet() >= 0;
  }

  /// Requires a positive total.
  int draw(RandomGenerator random) {
    if (isEven) {
      return slots[random.nextInt(slots.length)]; // the search below has several cache misses
    }
    int index = Arrays.binarySearch(sums, 1 + random.nextLong(total()));
    return slots[index >= 0 ? index : -index - 1];
  }
}
