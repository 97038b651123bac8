package io.trivet.server.crossshard.protocol;

import io.netty.buffer.ByteBuf;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Reads what [FieldEncoder] writes. It allocates only for bytes that are present, whatever a
/// length or count says.
public final class FieldDecoder {

  /// Reads one element of a list, which has at least one byte.
  @FunctionalInterface
  public interface Element<T> {
    T read(FieldDecoder fields) throws MalformedTransactionException;
  }

  private static final List<Boolean> FLAGS = List.of(false, true);

  private final ByteBuf in;

  public FieldDecoder(ByteBuf in) {
    this.in = in;
  }

  public int u8() throws MalformedTransactionException {
    return need(1).readUnsignedByte();
  }

  public int u32() throws MalformedTransactionException {
    return (int) notNegative(need(Integer.BYTES).readInt());
  }

  public long u64() throws MalformedTransactionException {
    return notNegative(need(Long.BYTES).readLong());
  }

  /// Any 64 bits.
  public long i64() throws MalformedTransactionException {
    return need(Long.BYTES).readLong();
  }

  public boolean flag() throws MalformedTransactionException {
    return oneOf(FLAGS);
  }

  /// One byte, which is an index into the list.
  public <T> T oneOf(List<T> choices) throws MalformedTransactionException {
    int index = u8();
    if (index >= choices.size()) {
      throw new MalformedTransactionException("unknown value " + index);
    }
    return choices.get(index);
  }

  public Bytes bytes() throws MalformedTransactionException {
    int length = u32();
    ByteBuf source = need(length);
    byte[] content = new byte[length];
    source.readBytes(content);
    return Bytes.of(content);
  }

  public <T> List<T> list(Element<T> element) throws MalformedTransactionException {
    List<T> elements = new ArrayList<>();
    for (int left = u32(); left > 0; left--) {
      elements.add(element.read(this));
    }
    return elements;
  }

  AttemptId attempt() throws MalformedTransactionException {
    return new AttemptId(u32(), need(Long.BYTES).readLong(), need(Long.BYTES).readLong());
  }

  LogPosition position() throws MalformedTransactionException {
    return new LogPosition(u32(), u32(), u64());
  }

  Claim claim() throws MalformedTransactionException {
    boolean isExclusive = flag();
    return flag() ? new Claim.Shard(isExclusive) : new Claim.Key(u32(), bytes(), isExclusive);
  }

  /// Fails if any bytes are left.
  public void requireEnd() throws MalformedTransactionException {
    if (in.isReadable()) {
      throw new MalformedTransactionException(in.readableBytes() + " trailing bytes");
    }
  }

  private ByteBuf need(int count) throws MalformedTransactionException {
    if (in.readableBytes() < count) {
      throw new MalformedTransactionException(
          count + " bytes needed, " + in.readableBytes() + " left");
    }
    return in;
  }

  private static long notNegative(long value) throws MalformedTransactionException {
    if (value < 0) {
      throw new MalformedTransactionException("negative number " + value);
    }
    return value;
  }
}
