package io.trivet.server.rdb;

import io.trivet.server.bytes.Int64Text;
import io.trivet.storage.value.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Makes a [Listpack].
public final class ListpackWriter {
  private static final int HEADER_BYTES = Integer.BYTES + Short.BYTES;

  private final ByteArrayOutputStream elements = new ByteArrayOutputStream();
  private int count;

  /// Adds a string; as a number, if it is the digits of one.
  public void add(Bytes string) {
    if (Int64Text.isInt64(string)) {
      add(Int64Text.parse(string));
      return;
    }
    int from = elements.size();
    int length = string.length();
    if (length < 1 << 6) {
      elements.write(Listpack.STRING_6 | length);
    } else if (length < 1 << 12) {
      tagged(Listpack.STRING_12 | (length >>> Byte.SIZE), length, 1);
    } else {
      tagged(Listpack.STRING_32, length, Integer.BYTES);
    }
    elements.writeBytes(string.array());
    endElement(from);
  }

  /// Adds a number.
  public void add(long number) {
    int from = elements.size();
    int bits = Long.SIZE + 1 - Long.numberOfLeadingZeros(number < 0 ? ~number : number);
    if (number >= 0 && number < Listpack.STRING_6) {
      elements.write((int) number);
    } else if (bits <= 13) {
      tagged(Listpack.INTEGER_13 | ((int) (number >> Byte.SIZE) & 0x1F), number, 1);
    } else if (bits <= 16) {
      tagged(Listpack.INTEGER_16, number, 2);
    } else if (bits <= 24) {
      tagged(Listpack.INTEGER_24, number, 3);
    } else if (bits <= 32) {
      tagged(Listpack.INTEGER_32, number, 4);
    } else {
      tagged(Listpack.INTEGER_64, number, 8);
    }
    endElement(from);
  }

  /// The bytes that the listpack has so far.
  public int size() {
    return HEADER_BYTES + elements.size() + 1;
  }

  /// The listpack of all that was added.
  public Bytes toBytes() {
    return Bytes.of(
        ByteBuffer.allocate(size())
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(size())
            .putShort((short) Math.min(count, Listpack.UNKNOWN_COUNT))
            .put(elements.toByteArray())
            .put((byte) Listpack.END)
            .array());
  }

  private void tagged(int tag, long number, int width) {
    elements.write(tag);
    for (int i = 0; i < width; i++) {
      elements.write((int) (number >>> (i * Byte.SIZE)));
    }
  }

  private void endElement(int from) {
    int size = elements.size() - from;
    int width = Listpack.backLengthBytes(size);
    long backLength = Listpack.backLength(size, width);
    for (int i = width - 1; i >= 0; i--) {
      elements.write((int) (backLength >>> (i * Byte.SIZE)));
    }
    count++;
  }
}
