package io.trivet.raft.field;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/// Reads what [FieldWriter] writes. Every method returns a valid field or throws `E`, and allocates
/// only for bytes that are present, whatever a length or count says.
///
/// Threads: one.
///
/// @param <E> the format's exception for malformed input
public final class FieldReader<E extends Exception> {

  /// Reads one element of a list, which has at least one byte.
  @FunctionalInterface
  public interface Element<T, E extends Exception> {
    T read(FieldReader<E> in) throws E;
  }

  private final boolean isBigEndian;
  private final Function<String, E> errors;
  private ByteBuf in = Unpooled.EMPTY_BUFFER;
  private int start;

  /// A reader that has no input until it wraps some.
  ///
  /// @param errors creates an exception from its message
  public FieldReader(ByteOrder order, Function<String, E> errors) {
    this.isBigEndian = order.equals(ByteOrder.BIG_ENDIAN);
    this.errors = errors;
  }

  /// Reads this buffer from now on, and advances its reader index. The caller still owns it.
  public FieldReader<E> wrap(ByteBuf buffer) {
    in = buffer;
    start = buffer.readerIndex();
    return this;
  }

  /// Reads this array from now on, without copying it.
  public FieldReader<E> wrap(byte[] bytes) {
    return wrap(Unpooled.wrappedBuffer(bytes));
  }

  /// 0 to 255.
  public int u8() throws E {
    return require(Byte.BYTES).readUnsignedByte();
  }

  /// 0 to 65,535.
  public int u16() throws E {
    require(Short.BYTES);
    return isBigEndian ? in.readUnsignedShort() : in.readUnsignedShortLE();
  }

  /// 0 to `Integer.MAX_VALUE`.
  public int u32() throws E {
    return (int) notNegative(i32());
  }

  /// 0 to `Long.MAX_VALUE`.
  public long u64() throws E {
    return notNegative(i64());
  }

  /// Any 32 bits.
  public int i32() throws E {
    require(Integer.BYTES);
    return isBigEndian ? in.readInt() : in.readIntLE();
  }

  /// Any 64 bits.
  public long i64() throws E {
    require(Long.BYTES);
    return isBigEndian ? in.readLong() : in.readLongLE();
  }

  /// One byte, from 0 up to and including `last`.
  public int choice(int last) throws E {
    int value = u8();
    if (value > last) {
      throw malformed("value " + value + " exceeds " + last);
    }
    return value;
  }

  /// One byte, which is 0 or 1.
  public boolean flag() throws E {
    return choice(1) == 1;
  }

  /// One byte, which is an index into the list.
  public <T> T oneOf(List<T> choices) throws E {
    return choices.get(choice(choices.size() - 1));
  }

  /// Any 128 bits.
  public UUID uuid() throws E {
    return new UUID(i64(), i64());
  }

  /// ASCII text of at most `maxLength` characters.
  public String text(int maxLength) throws E {
    return new String(copy(u8(), maxLength), US_ASCII);
  }

  /// A copy of a byte string of at most `maxBytes`.
  public byte[] bytes(int maxBytes) throws E {
    return copy(u32(), maxBytes);
  }

  /// A list that only the input's size bounds.
  public <T> List<T> list(Element<T, E> element) throws E {
    return list(Integer.MAX_VALUE, element);
  }

  /// A list of at most `maxCount` elements.
  public <T> List<T> list(int maxCount, Element<T, E> element) throws E {
    int count = u32();
    if (count > maxCount) {
      throw malformed("a list of " + count + " elements");
    }
    List<T> elements = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      elements.add(element.read(this));
    }
    return elements;
  }

  /// The rest of the input as a slice, which is neither consumed nor retained.
  public ByteBuf payload(int minBytes, int maxBytes) throws E {
    int bytes = in.readableBytes();
    if (bytes < minBytes || bytes > maxBytes) {
      throw malformed("a payload of " + bytes + " bytes");
    }
    return in.slice();
  }

  /// Fails if any bytes are left.
  public void requireEnd() throws E {
    if (in.isReadable()) {
      throw malformed(in.readableBytes() + " trailing bytes");
    }
  }

  /// An exception with the reason and the current position.
  public E malformed(String reason) {
    return errors.apply(reason + ", before byte " + (in.readerIndex() - start));
  }

  private byte[] copy(int length, int maxBytes) throws E {
    if (length > maxBytes) {
      throw malformed("a field of " + length + " bytes");
    }
    require(length);
    byte[] content = new byte[length];
    in.readBytes(content);
    return content;
  }

  private long notNegative(long value) throws E {
    if (value < 0) {
      throw malformed("negative number " + value);
    }
    return value;
  }

  private ByteBuf require(int count) throws E {
    if (in.readableBytes() < count) {
      throw malformed(count + " bytes needed, " + in.readableBytes() + " left");
    }
    return in;
  }
}
