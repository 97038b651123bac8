package io.trivet.storage.store;

import java.util.Arrays;

/// Puts the changes of a [StoreBatch] into the order of their keys: RocksDB's memtable takes a row
/// several times faster near the last one, and the elements of a hash or a set come in no order.
///
/// The batch means what it meant: changes of one key keep their order, and none passes the deletion
/// of a range.
///
/// Threads: one.
final class SortedRows {

  private final byte[] bytes;

  /// Where each change begins, and behind them where the last one ends.
  private final int[] starts;

  private final int[] keyFrom;
  private final int[] keyTo;
  private final int[] order;
  private final int[] spare;
  private int at;

  /// @param from where the first of `count` changes begins
  SortedRows(byte[] bytes, int from, int count) {
    this.bytes = bytes;
    this.starts = new int[count + 1];
    this.keyFrom = new int[count];
    this.keyTo = new int[count];
    this.order = new int[count];
    this.spare = new int[count / 2];
    this.at = from;
    int unsorted = 0;
    for (int change = 0; change < count; change++) {
      if (read(change) == StoreBatch.DELETE_RANGE) {
        sort(unsorted, change);
        unsorted = change + 1;
      }
    }
    starts[count] = at;
    sort(unsorted, count);
  }

  /// Copies the changes to the same place of another array.
  void copyTo(byte[] target) {
    int to = starts[0];
    for (int change : order) {
      int length = starts[change + 1] - starts[change];
      System.arraycopy(bytes, starts[change], target, to, length);
      to += length;
    }
  }

  /// Returns its tag.
  private byte read(int change) {
    order[change] = change;
    starts[change] = at;
    byte tag = bytes[at++];
    keyFrom[change] = passString();
    keyTo[change] = at;
    if (tag != StoreBatch.DELETE) {
      var _ = passString();
    }
    return tag;
  }

  /// Returns where its bytes begin.
  private int passString() {
    int length = 0;
    int shift = 0;
    for (; bytes[at] < 0; shift += 7) {
      length |= (bytes[at++] & 0x7F) << shift;
    }
    length |= bytes[at++] << shift;
    at += length;
    return at - length;
  }

  /// By merging, which is stable, and costs little where most is in order. The JDK sorts no ints by
  /// a comparator.
  private void sort(int from, int to) {
    if (to - from < 2) {
      return;
    }
    int middle = (from + to) >>> 1;
    sort(from, middle);
    sort(middle, to);
    int first = middle;
    for (int step = 1; first > from && isBefore(order[middle], order[first - 1]); step *= 4) {
      first = Math.max(from, first - step);
    }
    int lefts = middle - first;
    System.arraycopy(order, first, spare, 0, lefts);
    int right = middle;
    for (int left = 0, next = first; left < lefts; next++) {
      order[next] =
          right < to && isBefore(order[right], spare[left]) ? order[right++] : spare[left++];
    }
  }

  private boolean isBefore(int one, int other) {
    return Arrays.compareUnsigned(
            bytes, keyFrom[one], keyTo[one], bytes, keyFrom[other], keyTo[other])
        < 0;
  }
}
