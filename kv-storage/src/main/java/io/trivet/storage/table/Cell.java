package io.trivet.storage.table;

/// The word in a cell of a [SlotTable], and where it belongs.
///
/// ```
///  63 dirty | 62..48 tag | 47..1 record address, which is even | 0 tombstone; all 0 = empty
/// ```
///
/// An array of cells is for the `2^widthShift` hash orders from some order on. The tag is the upper
/// 15 bits of a key's place in that range, and its bucket is the tag scaled to the capacity. So an
/// array grows, shrinks and closes a gap without a look at any record, each of which is a wait for
/// memory. The price is that of the keys in an array of n one in 32768 / n shares its tag.
final class Cell {

  static final long DIRTY = 1L << 63;

  /// What the record says too: walks for tombstones, or past them, need not wait for memory.
  static final long TOMBSTONE = 1;

  /// Of an array that is for all orders.
  static final int WHOLE_SHIFT = 32;

  private static final int TAG_SHIFT = 48;
  private static final int TAG_BITS = 15;
  private static final long ADDRESS_MASK = (1L << TAG_SHIFT) - 1 - TOMBSTONE;

  private Cell() {}

  static long record(long word) {
    return word & ADDRESS_MASK;
  }

  static long withRecord(long word, long record) {
    return (word & ~ADDRESS_MASK) | record;
  }

  static int tag(long word) {
    return (int) ((word & ~DIRTY) >>> TAG_SHIFT);
  }

  static long withTag(long word, int tag) {
    return (word & (DIRTY | ADDRESS_MASK | TOMBSTONE)) | ((long) tag << TAG_SHIFT);
  }

  /// The tag of the order that lies so far into a range.
  static int tagAt(long offset, int widthShift) {
    return (int) ((offset << TAG_BITS) >>> widthShift);
  }

  static int bucket(int tag, int capacity) {
    return (int) (((long) tag * capacity) >>> TAG_BITS);
  }

  /// How far into a range the lowest order of a bucket lies.
  static long offsetOfBucket(int bucket, int capacity, int widthShift) {
    long tag = Math.ceilDiv((long) bucket << TAG_BITS, capacity);
    return Math.ceilDiv(tag << widthShift, 1L << TAG_BITS);
  }
}
