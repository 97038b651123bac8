package io.trivet.server.rdb;

import static io.trivet.server.rdb.MalformedRdbException.require;

import io.trivet.storage.value.Bytes;

/// Reads a zipmap, the container of small hashes before Redis 2.6: fields and values in turn.
///
/// ```
/// | pairs: 1, 254 if unknown | length, field, length, spare: 1, value, spare bytes | ... | 0xFF |
///
/// length:  1 byte, or 0xFE and 4, little endian
/// ```
final class Zipmap implements Elements {
  private static final int END = 0xFF;
  private static final int WIDE = 0xFE;

  private final ByteCursor input;
  private final int promisedPairs;
  private int taken;

  Zipmap(Bytes zipmap) {
    input = new ByteCursor(zipmap);
    promisedPairs = input.octet();
  }

  @Override
  public boolean hasNext() {
    if (input.peek() != END) {
      return true;
    }
    require(input.left() == 1 && (2 * promisedPairs == taken || promisedPairs == WIDE));
    return false;
  }

  @Override
  public Bytes next() {
    require(hasNext());
    int first = input.octet();
    long length = first == WIDE ? input.littleEndian(Integer.BYTES) : first;
    boolean isValue = taken++ % 2 == 1;
    int spare = isValue ? input.octet() : 0;
    Bytes element = input.take(length);
    input.skip(spare);
    return element;
  }
}
