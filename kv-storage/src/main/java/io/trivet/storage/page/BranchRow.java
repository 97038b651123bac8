package io.trivet.storage.page;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Encodes and decodes the row of a branch: its children, one after another.
///
/// ```
///  child   separator: sort key, 0, 4 or 8 bytes | name length, varint | name
///          | id, varint | count, varint | bytes, varint | checksum u32
/// ```
///
/// Little-endian. Persistent: never change.
final class BranchRow {
  /// One child with the separator before it.
  @SuppressWarnings("ArrayRecordComponent") // passed on, never compared
  record Child(long key, byte[] name, PageRef ref) {}

  /// Of everything but the name.
  private static final int MOST_CHILD_BYTES = 8 + 5 + 10 + 5 + 5 + 4;

  private final byte[] row;
  private int at;

  private BranchRow(byte[] row) {
    this.row = row;
  }

  static byte[] encode(Branch branch, int keyBytes) {
    return encode(branch, keyBytes, new int[branch.width()]);
  }

  /// @param checksumsAt gets where the checksum of each child is
  static byte[] encode(Branch branch, int keyBytes, int[] checksumsAt) {
    byte[] row =
        new byte[Math.toIntExact((long) branch.width() * MOST_CHILD_BYTES + branch.nameBytes())];
    int at = 0;
    for (int i = 0; i < branch.width(); i++) {
      byte[] name = branch.name(i);
      PageRef ref = branch.ref(i);
      PageBytes.putFixed(row, 0, at, keyBytes, branch.key(i));
      at = PageBytes.putVarint(row, 0, at + keyBytes, name.length);
      System.arraycopy(name, 0, row, at, name.length);
      at = PageBytes.putVarint(row, 0, at + name.length, ref.id());
      at = PageBytes.putVarint(row, 0, at, ref.count());
      at = PageBytes.putVarint(row, 0, at, ref.bytes());
      checksumsAt[i] = at;
      PageBytes.putFixed(row, 0, at, Integer.BYTES, ref.checksum());
      at += Integer.BYTES;
    }
    return Arrays.copyOf(row, at);
  }

  /// @throws CorruptPageException unless the row has whole children with so many cells together
  static List<Child> decode(byte[] row, int keyBytes, int count) {
    List<Child> children = new ArrayList<>();
    BranchRow reader = new BranchRow(row);
    long cells = 0;
    try {
      while (reader.at < row.length) {
        children.add(reader.child(keyBytes));
        cells += children.getLast().ref().count();
      }
    } catch (IndexOutOfBoundsException _) {
      throw new CorruptPageException("a branch whose " + row.length + " bytes are cut short");
    }
    if (children.isEmpty() || cells != count) {
      throw new CorruptPageException("a branch with " + cells + " cells instead of " + count);
    }
    return children;
  }

  private Child child(int keyBytes) {
    long key = fixed(keyBytes);
    int length = length(row.length);
    byte[] name = length == 0 ? Cell.NO_BYTES : Arrays.copyOfRange(row, at, at + length);
    at += length;
    long id = varint();
    int count = length(Integer.MAX_VALUE);
    int bytes = length(Integer.MAX_VALUE);
    return new Child(key, name, new PageRef(id, count, bytes, (int) fixed(Integer.BYTES)));
  }

  private long fixed(int bytes) {
    long value = PageBytes.getFixed(row, 0, at, bytes);
    at += bytes;
    return value;
  }

  private long varint() {
    long value = PageBytes.getVarint(row, 0, at);
    at += PageBytes.varintBytes(value);
    return value;
  }

  private int length(int most) {
    long value = varint();
    if (value < 0 || value > most) {
      throw new CorruptPageException("a branch with a length of " + value);
    }
    return (int) value;
  }
}
