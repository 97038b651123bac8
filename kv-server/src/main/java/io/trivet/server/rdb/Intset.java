package io.trivet.server.rdb;

import static io.trivet.server.rdb.MalformedRdbException.require;

import io.trivet.server.bytes.Int64Text;
import io.trivet.storage.value.Bytes;

/// Reads an intset, the container of small sets of integers.
///
/// ```
/// | width: 4 bytes, one of 2, 4, 8 | count: 4 | signed numbers, ascending |      little endian
/// ```
final class Intset implements Elements {
  private final ByteCursor input;
  private final int width;
  private long last;
  private boolean isFirst = true;

  Intset(Bytes intset) {
    input = new ByteCursor(intset);
    width = (int) input.signed(Integer.BYTES);
    require(width == Short.BYTES || width == Integer.BYTES || width == Long.BYTES);
    require(input.littleEndian(Integer.BYTES) * width == input.left());
  }

  @Override
  public boolean hasNext() {
    return input.left() > 0;
  }

  @Override
  public Bytes next() {
    long number = input.signed(width);
    require(isFirst || number > last);
    isFirst = false;
    last = number;
    return Int64Text.format(number);
  }
}
