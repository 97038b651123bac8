package io.trivet.storage.page;

import java.util.Arrays;

/// A reused buffer with a copy of one element of a tree: a sort key, a name, a payload and a
/// number. The name is `array()[0, nameLength())`, and the payload follows it up to [#length].
public final class Cell {
  /// An empty name or payload.
  public static final byte[] NO_BYTES = new byte[0];

  private static final int LEAST_BYTES = 32;

  private byte[] array = NO_BYTES;
  private int nameLength;
  private int length;
  private long key;
  private long number;

  /// Takes the fields of the next cell, and returns the array for its bytes.
  byte[] reset(long newKey, int newNameLength, int newLength, long newNumber) {
    key = newKey;
    nameLength = newNameLength;
    length = newLength;
    number = newNumber;
    if (array.length < newLength) {
      array = new byte[Math.max(LEAST_BYTES, newLength + Math.min(newLength, 1024))];
    }
    return array;
  }

  /// Valid until the next cell is read.
  public byte[] array() {
    return array;
  }

  public int nameLength() {
    return nameLength;
  }

  /// Of name and payload together.
  public int length() {
    return length;
  }

  public long key() {
    return key;
  }

  /// 0 if the cell has none.
  public long number() {
    return number;
  }

  /// A copy of the name.
  public byte[] name() {
    return Arrays.copyOf(array, nameLength);
  }

  /// A copy of the payload.
  public byte[] payload() {
    return length == nameLength ? NO_BYTES : Arrays.copyOfRange(array, nameLength, length);
  }
}
