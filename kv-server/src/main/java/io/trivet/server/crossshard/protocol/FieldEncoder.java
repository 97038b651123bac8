package io.trivet.server.crossshard.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes the fields that messages and records share. [FieldDecoder] reads them.
///
/// | field | layout |
/// |---|---|
/// | flag | u8, 0 or 1 |
/// | bytes | length u32, content |
/// | list | count u32, elements |
/// | attempt | home u32, random 16 |
/// | position | shard u32, epoch u32, sequence u64 |
/// | claim | exclusive flag, whole-shard flag, and for a key: database u32, bytes |
///
/// Numbers are big-endian and, except for the random part of an id, not negative. Persistent: never
/// change, never reuse.
public final class FieldEncoder {
  private static final int KEPT_BUFFER_BYTES = 64 << 10;

  /// Growing a new buffer for each small message would allocate several times its size.
  private static final ThreadLocal<@Nullable ByteBuf> SPARE_BUFFER = new ThreadLocal<>();

  private final ByteBuf out;

  public FieldEncoder(ByteBuf out) {
    this.out = out;
  }

  /// The bytes of the fields that `writer` writes.
  public static Bytes encode(Consumer<FieldEncoder> writer) {
    ByteBuf spare = SPARE_BUFFER.get();
    SPARE_BUFFER.set(null);
    ByteBuf buffer = spare == null ? Unpooled.buffer() : spare.clear();
    writer.accept(new FieldEncoder(buffer));
    if (buffer.capacity() <= KEPT_BUFFER_BYTES) {
      SPARE_BUFFER.set(buffer);
    }
    return Bytes.of(ByteBufUtil.getBytes(buffer));
  }

  public FieldEncoder u8(int value) {
    out.writeByte(value);
    return this;
  }

  public FieldEncoder u32(int value) {
    out.writeInt(value);
    return this;
  }

  public FieldEncoder u64(long value) {
    out.writeLong(value);
    return this;
  }

  public FieldEncoder flag(boolean value) {
    return u8(value ? 1 : 0);
  }

  public FieldEncoder bytes(Bytes value) {
    out.writeInt(value.length()).writeBytes(value.array());
    return this;
  }

  public <T> FieldEncoder list(List<T> elements, BiConsumer<FieldEncoder, T> element) {
    out.writeInt(elements.size());
    for (T each : elements) {
      element.accept(this, each);
    }
    return this;
  }

  FieldEncoder attempt(AttemptId id) {
    return u32(id.home()).u64(id.high()).u64(id.low());
  }

  FieldEncoder position(LogPosition position) {
    return u32(position.shard()).u32(position.epoch()).u64(position.sequence());
  }

  FieldEncoder claim(Claim claim) {
    flag(claim.isExclusive());
    return switch (claim) {
      case Claim.Key key -> flag(false).u32(key.database()).bytes(key.key());
      case Claim.Shard _ -> flag(true);
    };
  }

  /// How many bytes [#claim] writes.
  static long claimBytes(Claim claim) {
    return 2 + (claim instanceof Claim.Key key ? 2L * Integer.BYTES + key.key().length() : 0);
  }
}
