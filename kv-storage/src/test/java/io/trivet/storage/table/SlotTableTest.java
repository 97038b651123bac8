package io.trivet.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.key.KeyHash;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.memory.Native;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The table of a slot, from a few keys to very many and back.
final class SlotTableTest {

  private static final int MANY = 120_000;

  /// The size of the random tests; by default enough for some ten [TablePart]s.
  private static final int KEYS = Integer.getInteger("trivet.tableKeys", 30_000);

  /// Far less than the cells of the whole table.
  private static final long MOST_BYTES_AT_ONCE = 200_000;

  private final SlotTable table =
      new SlotTable(
          7,
          new Space(0, new LongAdder(), new LongAdder()),
          99,
          StoredKeys.NONE,
          SlotTable.UNKNOWN);
  private final long key = Native.allocate(Long.BYTES);

  @AfterEach
  void free() {
    table.free();
    Native.free(key, Long.BYTES);
  }

  @Test
  void everyKeyIsFoundWhileItGrowsAndShrinks() {
    SplittableRandom random = new SplittableRandom(1);
    Set<Long> expected = new LinkedHashSet<>(); // which finds its first one at once
    for (int limit : new int[] {10, 3_000, KEYS, 5_000, 20_000, 0}) {
      while (expected.size() != limit) {
        long number = random.nextInt(KEYS * 2);
        boolean grows = expected.size() < limit;
        if (grows ? expected.add(number) : !expected.isEmpty()) {
          long changed = grows ? number : expected.iterator().next();
          change(changed, grows);
          if (!grows) {
            expected.remove(changed);
          }
        }
      }
      assertThat(table.used()).isEqualTo(limit);
      assertThat(keysByOrder()).isEqualTo(expected);
      for (long number = 0; number < KEYS * 2; number++) {
        assertThat(find(number) != SlotTable.ABSENT).isEqualTo(expected.contains(number));
      }
    }
    assertThat((long) table.cellCount()).as("cells of an empty table").isLessThan(100);
  }

  @Test
  void noChangeMovesTheWholeTable() {
    for (long number = 0; number < MANY; number++) {
      long before = Native.allocatedBytes();
      change(number, true);
      assertThat(Native.allocatedBytes() - before).isLessThan(MOST_BYTES_AT_ONCE);
    }
    for (long number = 0; number < MANY; number++) {
      long before = Native.allocatedBytes();
      change(number, false);
      assertThat(before - Native.allocatedBytes()).isLessThan(MOST_BYTES_AT_ONCE);
    }
  }

  /// A cursor is an order, whatever happens to the table between two steps.
  @Test
  void stepsByOrderMeetEveryKeyThatStays() {
    SplittableRandom random = new SplittableRandom(2);
    for (long number = 0; number < KEYS / 4; number++) {
      change(number, true);
    }
    Set<Long> seen = new HashSet<>();
    long added = KEYS;
    long removed = KEYS;
    for (long order = 0; order < 1L << 32; ) {
      int first = table.bucketOfOrder(order);
      int end = table.stepEnd(first, 1 + random.nextInt(700));
      for (int cell = first;
          cell < end || (cell < table.cellCount() && table.record(cell) != 0); ) {
        addKey(seen, table.record(cell++));
      }
      order = end < table.capacity() ? table.orderOfBucket(end) : 1L << 32;
      for (int i = 0; i < 1000; i++) {
        if (order < 1L << 31) {
          change(added++, true);
        } else if (removed < added) {
          change(removed++, false);
        }
      }
    }
    for (long number = 0; number < KEYS / 4; number++) {
      assertThat(seen.contains(number)).as("key %d", number).isTrue();
    }
  }

  private Set<Long> keysByOrder() {
    Set<Long> keys = new HashSet<>();
    for (int cell = 0; cell < table.cellCount(); cell++) {
      long record = table.record(cell);
      if (record != 0) {
        long order = KeyHash.order(table.hashOf(record));
        assertThat(table.bucketOfOrder(order)).isLessThanOrEqualTo(cell);
        addKey(keys, record);
      }
    }
    return keys;
  }

  private static void addKey(Set<Long> keys, long record) {
    if (record != 0) {
      keys.add(Native.getLong(RecordDescriptor.keyAddress(record)));
    }
  }

  private void change(long number, boolean adds) {
    if (adds) {
      long bytes = RecordDescriptor.allocationBytes(Long.BYTES, 0, false);
      long record = Native.allocate(bytes);
      RecordDescriptor.initialize(record, RecordKind.STRING_RAW, Long.BYTES, 0, 0, 0);
      Native.putLong(RecordDescriptor.keyAddress(record), number);
      int cell = table.insert(table.hashOf(record), record);
      assertThat(table.record(cell)).isEqualTo(record);
    } else {
      table.drop(find(number));
    }
  }

  private int find(long number) {
    Native.putLong(key, number);
    return table.find(key, Long.BYTES, KeyHash.of(key, Long.BYTES, 99));
  }
}
