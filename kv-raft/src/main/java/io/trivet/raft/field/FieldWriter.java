package io.trivet.raft.field;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteOrder;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes the fields of binary peer messages and records, which [FieldReader] reads (ADR 0171).
/// Each format chooses the byte order of its numbers.
///
/// Persistent: never change, never reuse.
///
/// Threads: one.
public final class FieldWriter {
  private static final int KEPT_BUFFER_BYTES = 64 << 10;

  /// Growing a new buffer for each small message would allocate several times its size.
  private static final ThreadLocal<@Nullable ByteBuf> SPARE_BUFFER = new ThreadLocal<>();

  private final boolean isBigEndian;
  private ByteBuf out = Unpooled.EMPTY_BUFFER;

  /// A writer that must [#wrap] a buffer before it is used.
  public FieldWriter(ByteOrder order) {
    this.isBigEndian = order.equals(ByteOrder.BIG_ENDIAN);
  }

  /// The bytes that `fields` writes. Calls may be nested.
  public static byte[] encode(ByteOrder order, Consumer<FieldWriter> fields) {
    ByteBuf spare = SPARE_BUFFER.get();
    SPARE_BUFFER.set(null);
    ByteBuf buffer = spare == null ? Unpooled.buffer() : spare.clear();
    fields.accept(new FieldWriter(order).wrap(buffer));
    if (buffer.capacity() <= KEPT_BUFFER_BYTES) {
      SPARE_BUFFER.set(buffer);
    }
    return ByteBufUtil.getBytes(buffer);
  }

  /// Appends to this buffer from now on. The caller still owns it.
  public FieldWriter wrap(ByteBuf buffer) {
    out = buffer;
    return this;
  }

  /// The low 8 bits.
  public FieldWriter u8(int value) {
    out.writeByte(value);
    return this;
  }

  /// The low 16 bits.
  public FieldWriter u16(int value) {
    out.writeShort(isBigEndian ? value : Short.reverseBytes((short) value));
    return this;
  }

  /// All 32 bits; only [FieldReader#i32] accepts a negative value.
  public FieldWriter u32(int value) {
    out.writeInt(isBigEndian ? value : Integer.reverseBytes(value));
    return this;
  }

  /// All 64 bits; only [FieldReader#i64] accepts a negative value.
  public FieldWriter u64(long value) {
    out.writeLong(isBigEndian ? value : Long.reverseBytes(value));
    return this;
  }

  /// A u8, 1 for true and 0 for false.
  public FieldWriter flag(boolean value) {
    return u8(value ? 1 : 0);
  }

  /// Two u64, the more significant one first.
  public FieldWriter uuid(UUID id) {
    return u64(id.getMostSignificantBits()).u64(id.getLeastSignificantBits());
  }

  /// A u8 length and the characters, of which there must be at most 255.
  public FieldWriter text(String ascii) {
    byte[] text = ascii.getBytes(US_ASCII);
    out.writeByte(text.length).writeBytes(text);
    return this;
  }

  /// A u32 length and the content.
  public FieldWriter bytes(byte[] content) {
    u32(content.length);
    out.writeBytes(content);
    return this;
  }

  /// A u32 count and the elements.
  public <T> FieldWriter list(List<T> elements, BiConsumer<FieldWriter, T> layout) {
    u32(elements.size());
    for (T each : elements) {
      layout.accept(this, each);
    }
    return this;
  }
}
