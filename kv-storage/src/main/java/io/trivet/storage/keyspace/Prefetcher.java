package io.trivet.storage.keyspace;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Brings the entries of keys that are about to be used into the processor's cache.
///
/// A look-up waits for memory three times in a row: for table, cell and record. Here each of these
/// steps is taken for all keys before the next, so that their waits overlap. Java has no hint for
/// that, so the memory is really read, which needs the slots: one that is not free is passed over.
/// Nothing is changed and nothing is found out; whatever is not a key costs only the time.
///
/// Threads: one.
public final class Prefetcher {

  /// About as many reads as a processor has under way at once.
  public static final int MOST_KEYS = 32;

  private final Keyspace keyspace;
  private final int[] slots = new int[MOST_KEYS];
  private final long[] hashes = new long[MOST_KEYS];
  private final long[] records = new long[MOST_KEYS];
  private final boolean[] isLocked = new boolean[MOST_KEYS];
  private int count;

  /// Of all that was read, so that the compiler cannot leave the reads out.
  @SuppressWarnings("UnusedVariable")
  private long sum;

  public Prefetcher(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// Notes a key in native memory; at most [#MOST_KEYS] for one [#fetch].
  public void add(long key, int keyLength) {
    slots[count] = Slot.of(key, keyLength);
    hashes[count++] = KeyHash.of(key, keyLength, keyspace.hashSeed());
  }

  /// The same for one on the heap, whose slot is known.
  public void add(int slot, byte[] key) {
    slots[count] = slot;
    hashes[count++] = KeyHash.of(key, keyspace.hashSeed());
  }

  /// Reads what a numbered database has of the noted keys, and forgets them. The thread holds no
  /// slot.
  public void fetch(int database) {
    SlotLocks locks = keyspace.locks();
    touchTables();
    for (int i = 0; i < count; i++) {
      isLocked[i] = locks.tryLock(slots[i]);
    }
    touchEntries(database);
    for (int i = 0; i < count; i++) {
      if (isLocked[i]) {
        locks.unlock(slots[i]);
      }
    }
    count = 0;
  }

  /// The same where it holds the slots of all.
  public void fetchHeld(int database) {
    touchTables();
    Arrays.fill(isLocked, true);
    touchEntries(database);
    count = 0;
  }

  private void touchTables() {
    long read = 0;
    for (int i = 0; i < count; i++) {
      read += keyspace.locks().touch(slots[i]) + keyspace.touchTable(slots[i]);
    }
    sum = read;
  }

  private void touchEntries(int database) {
    long read = 0;
    for (int i = 0; i < count; i++) {
      SlotTable table = table(i, database);
      read += table == null ? 0 : table.touchCells(hashes[i]);
    }
    int found = 0;
    for (int i = 0; i < count; i++) {
      SlotTable table = table(i, database);
      records[found] = table == null ? 0 : table.firstRecord(hashes[i]);
      found += Long.signum(records[found]);
    }
    sum += read + RecordDescriptor.touch(records, found);
  }

  private @Nullable SlotTable table(int i, int database) {
    return isLocked[i] ? keyspace.tableIfAny(slots[i], keyspace.databases().space(database)) : null;
  }
}
