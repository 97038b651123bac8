package io.trivet.storage.page;

import java.util.Arrays;

/// A reused view of one element of a tree: a sort key, a name, a payload and a number. The name is
/// `array()[from(), nameTo())`, and the payload follows it up to [#to].
public final class Cell {
  /// An empty name or payload.
  public static final byte[] NO_BYTES = new byte[0];

  private byte[] buffer = NO_BYTES;
  private byte[] array = NO_BYTES;
  private int from;
  private int nameTo;
  private int to;
  private long key;
  private long number;

  /// Room for a copy of native bytes.
  byte[] buffer(int bytes) {
    if (buffer.length < bytes) {
      buffer = new byte[buffer.length == 0 ? bytes : bytes + Math.min(bytes, 1024)];
    }
    return buffer;
  }

  void bytes(byte[] newArray, int newFrom, int nameLength, int length) {
    array = newArray;
    from = newFrom;
    nameTo = newFrom + nameLength;
    to = newFrom + length;
  }

  void numbers(long newKey, long newNumber) {
    key = newKey;
    number = newNumber;
  }

  /// To be read only, until the next cell is read or the tree changes.
  public byte[] array() {
    return array;
  }

  /// Where the name begins.
  public int from() {
    return from;
  }

  /// Where the name ends and the payload begins.
  public int nameTo() {
    return nameTo;
  }

  /// Where the payload ends.
  public int to() {
    return to;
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
    return Arrays.copyOfRange(array, from, nameTo);
  }

  /// A copy of the payload.
  public byte[] payload() {
    return to == nameTo ? NO_BYTES : Arrays.copyOfRange(array, nameTo, to);
  }
}
