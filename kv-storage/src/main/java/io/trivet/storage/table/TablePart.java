package io.trivet.storage.table;

import io.trivet.storage.memory.Native;

/// The cells of a large table for a range of hash orders.
///
/// Bucket and order have the same relation as in a table of one array ([SlotTable]), over the range
/// instead of all orders. All parts have one size, so that a cell's number tells its part.
///
/// Threads: guarded by the slot's lock. Invariants: the last cell is empty.
final class TablePart {

  static final int CELL_SHIFT = 12;
  static final int CELLS = 1 << CELL_SHIFT;
  static final int CAPACITY = CELLS - SlotTable.MOST_TAIL - 1;
  private static final long BYTES = (long) CELLS * Long.BYTES;

  private final long from;
  private final int widthShift;
  private final long cells;
  private int used;

  /// An empty part for the orders `[from, from + 2^widthShift)`.
  TablePart(long from, int widthShift) {
    this.from = from;
    this.widthShift = widthShift;
    this.cells = Native.allocate(BYTES);
    Native.fill(cells, BYTES, (byte) 0);
  }

  long from() {
    return from;
  }

  /// The first order behind its range.
  long to() {
    return from + (1L << widthShift);
  }

  int widthShift() {
    return widthShift;
  }

  long cells() {
    return cells;
  }

  int used() {
    return used;
  }

  boolean isFull() {
    return used >= CAPACITY - CAPACITY / 5;
  }

  void removed() {
    used--;
  }

  int tag(long order) {
    return Cell.tagAt(order - from, widthShift);
  }

  int bucket(long order) {
    return Cell.bucket(tag(order), CAPACITY);
  }

  /// The lowest order of a bucket; behind the last one, where displaced entries lie, the order that
  /// follows the range.
  long orderOfBucket(int bucket) {
    return from + Cell.offsetOfBucket(Math.min(bucket, CAPACITY), CAPACITY, widthShift);
  }

  /// Adds the word of an order in its range; returns its cell, or [SlotTable#ABSENT] if there is no
  /// room behind its bucket.
  int place(long order, long word) {
    int cell = SlotTable.place(cells, CELLS, CAPACITY, Cell.withTag(word, tag(order)));
    used += cell == SlotTable.ABSENT ? 0 : 1;
    return cell;
  }

  void free() {
    Native.free(cells, BYTES);
  }
}
