package io.trivet.storage.checkpoint;

import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;

/// The next dirty cells of a table, with their records in the processor's cache: here the waits for
/// memory overlap, in a walk that works on each they would follow one another.
///
/// Threads: one, under the slot's lock.

final class DirtyCells {
  static final int MOST = 64;

  private final int[] cells = new int[MOST];
  private final long[] records = new long[MOST];

  /// Of what was read, so that the compiler cannot leave the reads out.
  @SuppressWarnings("UnusedVariable")
  private int touched;

  /// Finds the first ones in `[from, to)`; returns how many. Fewer than [#MOST] are all.
  int gather(SlotTable table, int from, int to) {
    int count = table.dirtyCells(from, to, cells);
    for (int i = 0; i < count; i++) {
      records[i] = table.record(cells[i]);
    }
    touched = RecordDescriptor.touch(records, count);
    return count;
  }

  int cell(int index) {
    return cells[index];
  }
}
