package io.trivet.storage.keyspace;

import io.trivet.storage.key.KeyHash;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotLocks;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.value.ElementPrefetcher;
import java.util.Arrays;
import java.util.Objects;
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

  /// To hash a longer one twice would cost more than is gained.
  private static final int MOST_ELEMENT_BYTES = 128;

  /// A shorter string is in the cache anyway if it is used often enough to matter.
  private static final int LEAST_BITMAP_BYTES = 64 << 10;

  private static final int MOST_OFFSET_DIGITS = 10;

  private final Keyspace keyspace;
  private final int[] slots = new int[MOST_KEYS];
  private final int[] databases = new int[MOST_KEYS];
  private final long[] hashes = new long[MOST_KEYS];
  private final long[] records = new long[MOST_KEYS];
  private final int[] keyOfRecord = new int[MOST_KEYS];
  private final long[] elements = new long[MOST_KEYS];
  private final int[] elementLengths = new int[MOST_KEYS];
  private final byte[] element = new byte[MOST_ELEMENT_BYTES];
  private final boolean[] isHeld = new boolean[MOST_KEYS];
  private final int[] locked = new int[MOST_KEYS];
  private int count;
  private int database;

  /// Of all that was read, so that the compiler cannot leave the reads out.
  @SuppressWarnings("UnusedVariable")
  private long sum;

  public Prefetcher(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// The keys that follow are of this numbered database.
  public void useDatabase(int number) {
    database = number;
  }

  /// How many keys may be noted before the next [#fetch].
  public int room() {
    return MOST_KEYS - count;
  }

  /// Notes a key in native memory.
  public void add(long key, int keyLength) {
    slots[count] = keyspace.slotOf(key, keyLength);
    databases[count] = database;
    elements[count] = 0;
    hashes[count++] = KeyHash.of(key, keyLength, keyspace.hashSeed());
  }

  /// The same for one on the heap, whose slot is known.
  public void add(int slot, byte[] key) {
    slots[count] = slot;
    databases[count] = database;
    elements[count] = 0;
    hashes[count++] = KeyHash.of(key, keyspace.hashSeed());
  }

  /// Notes a word in native memory that may be a field, member or bit offset of the key noted last.
  /// It must stay there until the [#fetch].
  public void addElement(long address, int length) {
    elements[count - 1] = length <= MOST_ELEMENT_BYTES ? address : 0;
    elementLengths[count - 1] = length;
  }

  /// Reads the entries of the noted keys, and forgets them. The thread holds no slot.
  public void fetch() {
    SlotLocks locks = keyspace.locks();
    touchTables();
    int lockCount = 0;
    for (int i = 0; i < count; i++) {
      if (locks.tryLock(slots[i])) {
        locked[lockCount++] = slots[i];
      }
      isHeld[i] = isLocked(slots[i], lockCount);
    }
    touchEntries();
    for (int i = 0; i < lockCount; i++) {
      locks.unlock(locked[i]);
    }
    count = 0;
  }

  /// The same where it holds the slots of all.
  public void fetchHeld() {
    touchTables();
    Arrays.fill(isHeld, true);
    touchEntries();
    count = 0;
  }

  /// Mostly it is the last one; else an earlier key may have had the same.
  private boolean isLocked(int slot, int lockCount) {
    int i = lockCount - 1;
    while (i >= 0 && locked[i] != slot) {
      i--;
    }
    return i >= 0;
  }

  private void touchTables() {
    long read = 0;
    for (int i = 0; i < count; i++) {
      read += keyspace.locks().touch(slots[i]) + keyspace.touchTable(slots[i]);
    }
    sum = read;
  }

  private void touchEntries() {
    long read = 0;
    for (int i = 0; i < count; i++) {
      SlotTable table = table(i);
      read += table == null ? 0 : table.touchCells(hashes[i]);
    }
    int found = 0;
    for (int i = 0; i < count; i++) {
      SlotTable table = table(i);
      records[found] = table == null ? 0 : table.firstRecord(hashes[i]);
      keyOfRecord[found] = i;
      found += Long.signum(records[found]);
    }
    sum += read + RecordDescriptor.touch(records, found);
    touchElements(found);
    touchBits(found);
  }

  /// Ends the use of [#records], whose array it fills with the addresses to read.
  private void touchBits(int found) {
    int bits = 0;
    for (int i = 0; i < found; i++) {
      int key = keyOfRecord[i];
      int length = elements[key] == 0 ? 0 : RecordDescriptor.valueLength(records[i]);
      long index = length < LEAST_BITMAP_BYTES ? -1 : byteIndex(bitOffset(key), length);
      if (index >= 0) {
        records[bits++] = RecordDescriptor.valueAddress(records[i]) + index;
      }
    }
    long read = 0;
    for (int i = 0; i < bits; i++) {
      read += Native.getByte(records[i]);
    }
    sum += read;
  }

  /// The index of the byte that holds a bit, or -1 if a string of `length` bytes has no such bit.
  static long byteIndex(long bitOffset, int length) {
    long index = bitOffset >> 3;
    return 0 <= index && index < length ? index : -1;
  }

  /// The word noted for a key as a number, or -1 if it is none.
  private long bitOffset(int key) {
    if (elementLengths[key] > MOST_OFFSET_DIGITS) {
      return -1;
    }
    long offset = 0;
    for (int i = 0; i < elementLengths[key]; i++) {
      int digit = Native.getByte(elements[key] + i) - '0';
      if (digit < 0 || digit > 9) {
        return -1;
      }
      offset = 10 * offset + digit;
    }
    return offset;
  }

  private void touchElements(int found) {
    ElementPrefetcher all = null;
    for (int i = 0; i < found; i++) {
      int key = keyOfRecord[i];
      if (elements[key] != 0 && RecordDescriptor.isExpanded(records[i])) {
        int number = Native.getInt(RecordDescriptor.valueAddress(records[i]));
        Native.copyOut(elements[key], element, 0, elementLengths[key]);
        all = all == null ? new ElementPrefetcher(found - i) : all;
        all.add(
            Objects.requireNonNull(table(key)).expanded().get(number),
            element,
            elementLengths[key]);
      }
    }
    sum += all == null ? 0 : all.fetch();
  }

  private @Nullable SlotTable table(int i) {
    return isHeld[i]
        ? keyspace.tableIfAny(slots[i], keyspace.databases().space(databases[i]))
        : null;
  }
}
