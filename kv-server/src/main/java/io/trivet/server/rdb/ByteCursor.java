package io.trivet.server.rdb;

import static io.trivet.server.rdb.MalformedRdbException.require;

import io.trivet.storage.value.Bytes;

/// A place in untrusted bytes. Reading beyond their end is a bad payload, so no decoder checks
/// bounds itself.
public final class ByteCursor implements RdbInput {
  private final byte[] bytes;
  private final int end;
  private int position;

  ByteCursor(Bytes all) {
    this(all.array(), all.length());
  }

  /// Over `bytes[0, end)`.
  public ByteCursor(byte[] bytes, int end) {
    this.bytes = bytes;
    this.end = end;
  }

  /// The index of the next byte.
  public int position() {
    return position;
  }

  @Override
  public long left() {
    return (long) end - position;
  }

  /// The next byte, unsigned, which is not taken.
  int peek() {
    require(position < end);
    return bytes[position] & 0xFF;
  }

  @Override
  public int octet() {
    int octet = peek();
    position++;
    return octet;
  }

  /// Takes an unsigned number of up to 8 bytes, the lowest first.
  long littleEndian(int width) {
    return Long.reverseBytes(bigEndian(width)) >>> (Long.SIZE - width * Byte.SIZE);
  }

  /// Takes a number of up to 8 bytes in two's complement, the lowest first.
  long signed(int width) {
    return Long.reverseBytes(bigEndian(width)) >> (Long.SIZE - width * Byte.SIZE);
  }

  @Override
  public long bigEndian(int width) {
    long number = 0;
    for (int i = 0; i < width; i++) {
      number = (number << Byte.SIZE) | octet();
    }
    return number;
  }

  @Override
  public Bytes take(long length) {
    int from = position;
    skip(length);
    return Bytes.copyOf(bytes, from, position);
  }

  /// Takes bytes into `target[at, at + length)`.
  void copyTo(byte[] target, int at, int length) {
    int from = position;
    skip(length);
    System.arraycopy(bytes, from, target, at, length);
  }

  @Override
  public void skip(long length) {
    require(length >= 0 && length <= left());
    position += (int) length;
  }
}
