package io.trivet.storage.keyspace;

import io.trivet.storage.page.PageLimits;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.PagedForm;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongBiFunction;
import java.util.random.RandomGenerator;

/// Makes large paged collections give up their share of the memory that eviction frees.
///
/// Eviction samples keys, and a collection of gigabytes is one key among millions: it would keep
/// its pages while all other keys leave memory. So each evicted key adds to a *debt* of the large
/// collections, which is paid before the next key goes. It is the greater of two amounts:
///
/// - by bytes: they lose the same part of their memory as all other keys lose of theirs;
/// - by age: their pages are replaced within the time for which evicted keys have been unused.
///
/// Which pages go is for each collection's clock algorithm.
///
/// Threads: any. Its monitor is taken after a slot's lock.
public final class PageShare {
  private static final int NO_SLOT = -1;

  /// One evicted key costs them at most this part, so that an estimate cannot empty them.
  private static final int MOST_DEBT_SHIFT = 3;

  /// The access clock cannot tell shorter times apart well.
  private static final double LEAST_IDLE_MS = 1_000;

  /// The mean idle time is that of about so many keys.
  private static final int IDLE_KEYS = 16;

  /// As much as so many full leaves is let go at a time.
  private static final int COOLED_LEAVES = 64;

  private final Keyspace keyspace;

  /// The memory of the large collections of each slot that has any, when it was last measured.
  private final Map<Integer, Long> bytesBySlot = new HashMap<>();

  private volatile long bytes;
  private volatile long debtBytes;
  private double meanIdleMs;
  private long evictedMs;

  PageShare(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// A collection has got pages that can be evicted, or soon can; under its slot's lock.
  public void note(SlotTable table, CollectionValue collection) {
    if (isLarge(collection)) {
      table.expanded().markLarge(collection, true);
      measure(table.slot());
    }
  }

  /// Of a smaller one the sampling evicts most at a time.
  private static boolean isLarge(CollectionValue collection) {
    PagedForm form = collection.paged();
    return form != null
        && form.isStoredInPages()
        && collection.residentBytes() > 2 * cooledBytes(collection);
  }

  /// How much of a collection is let go at a time.
  public static long cooledBytes(CollectionValue collection) {
    PagedForm form = collection.paged();
    PageLimits limits = form == null ? PageLimits.DEFAULT : form.pages().limits();
    return (long) COOLED_LEAVES * limits.leafBytes();
  }

  /// The sampling has freed so many bytes of a key that was unused for so long.
  public void evicted(long freedBytes, long idleMs, long nowMs) {
    if (bytes > 0) {
      addDebt(freedBytes, idleMs, nowMs);
    }
  }

  private synchronized void addDebt(long freedBytes, long idleMs, long nowMs) {
    long others = Math.max(1, keyspace.nativeBytes() + keyspace.heapBytes() - bytes);
    double part = (double) freedBytes / others;
    meanIdleMs = evictedMs == 0 ? idleMs : meanIdleMs + (idleMs - meanIdleMs) / IDLE_KEYS;
    if (evictedMs != 0 && !keyspace.accessClock().countsFrequency()) { // that has minutes only
      part = Math.max(part, (nowMs - evictedMs) / Math.max(LEAST_IDLE_MS, meanIdleMs));
    }
    evictedMs = nowMs;
    debtBytes = Math.min(debtBytes + (long) (Math.min(part, 1) * bytes), bytes >> MOST_DEBT_SHIFT);
  }

  /// Evicts some pages if there is a debt; returns the bytes freed.
  ///
  /// @param cooling evicts pages of a collection, and returns their bytes
  public long payDebt(
      RandomGenerator random, ToLongBiFunction<SlotTable, CollectionValue> cooling) {
    int slot = debtBytes > 0 ? chooseSlot(random) : NO_SLOT;
    if (slot == NO_SLOT || !keyspace.locks().tryLock(slot)) {
      return 0;
    }
    try {
      long freed = cool(slot, random, cooling);
      measure(slot);
      paid(freed);
      return freed;
    } finally {
      keyspace.locks().unlock(slot);
    }
  }

  /// Each byte is equally likely.
  private synchronized int chooseSlot(RandomGenerator random) {
    long rest = bytes == 0 ? 0 : random.nextLong(bytes);
    for (Map.Entry<Integer, Long> each : bytesBySlot.entrySet()) {
      rest -= each.getValue();
      if (rest < 0) {
        return each.getKey();
      }
    }
    return NO_SLOT;
  }

  private long cool(
      int slot, RandomGenerator random, ToLongBiFunction<SlotTable, CollectionValue> cooling) {
    long rest = random.nextLong(Math.max(1, largeBytes(slot)));
    for (SlotTable table : keyspace.tables(slot)) {
      for (CollectionValue collection : table.expanded().large()) {
        rest -= collection.residentBytes();
        if (rest < 0) {
          long freed = cooling.applyAsLong(table, collection);
          table.expanded().markLarge(collection, isLarge(collection));
          return freed;
        }
      }
    }
    return 0;
  }

  /// Pages that cannot go yet stay owed, and a key goes in their place.
  private synchronized void paid(long freedBytes) {
    debtBytes = bytes == 0 ? 0 : debtBytes - freedBytes;
  }

  private void measure(int slot) {
    long now = largeBytes(slot);
    synchronized (this) {
      Long before = now == 0 ? bytesBySlot.remove(slot) : bytesBySlot.put(slot, now);
      bytes = bytes + now - (before == null ? 0 : before);
    }
  }

  private long largeBytes(int slot) {
    long sum = 0;
    for (SlotTable table : keyspace.tables(slot)) {
      for (CollectionValue collection : table.expanded().large()) {
        sum += collection.residentBytes();
      }
    }
    return sum;
  }
}
