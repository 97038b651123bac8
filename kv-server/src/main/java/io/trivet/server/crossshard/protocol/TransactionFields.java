package io.trivet.server.crossshard.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import io.trivet.storage.value.Bytes;
import java.nio.ByteOrder;
import java.util.function.Consumer;

/// The fields that the messages, records and steps of transactions share.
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
public final class TransactionFields {
  private TransactionFields() {}

  /// The bytes that `fields` writes.
  public static Bytes encode(Consumer<FieldWriter> fields) {
    return Bytes.of(FieldWriter.encode(ByteOrder.BIG_ENDIAN, fields));
  }

  /// A writer that appends to the buffer.
  static FieldWriter writer(ByteBuf buffer) {
    return new FieldWriter(ByteOrder.BIG_ENDIAN).wrap(buffer);
  }

  /// A reader for the result of [#encode].
  public static FieldReader<MalformedTransactionException> reader(Bytes encoded) {
    return reader(Unpooled.wrappedBuffer(encoded.array()));
  }

  /// A reader that consumes the buffer.
  static FieldReader<MalformedTransactionException> reader(ByteBuf buffer) {
    return new FieldReader<>(ByteOrder.BIG_ENDIAN, MalformedTransactionException::new).wrap(buffer);
  }

  /// Writes a byte string as an element of a list.
  public static void writeBytes(FieldWriter out, Bytes value) {
    out.bytes(value.array());
  }

  /// A copy of a byte string, which only the input's size bounds.
  public static Bytes readBytes(FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    return Bytes.of(in.bytes(Integer.MAX_VALUE));
  }

  static FieldWriter writeAttempt(FieldWriter out, AttemptId id) {
    return out.u32(id.home()).u64(id.high()).u64(id.low());
  }

  static AttemptId readAttempt(FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    return new AttemptId(in.u32(), in.i64(), in.i64());
  }

  static FieldWriter writePosition(FieldWriter out, LogPosition position) {
    return out.u32(position.shard()).u32(position.epoch()).u64(position.sequence());
  }

  static LogPosition readPosition(FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    return new LogPosition(in.u32(), in.u32(), in.u64());
  }

  static void writeClaim(FieldWriter out, Claim claim) {
    out.flag(claim.isExclusive());
    switch (claim) {
      case Claim.Key key -> out.flag(false).u32(key.database()).bytes(key.key().array());
      case Claim.Shard _ -> out.flag(true);
    }
  }

  static Claim readClaim(FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    boolean isExclusive = in.flag();
    return in.flag()
        ? new Claim.Shard(isExclusive)
        : new Claim.Key(in.u32(), readBytes(in), isExclusive);
  }

  /// How many bytes [#writeClaim] writes.
  static long claimBytes(Claim claim) {
    return 2 + (claim instanceof Claim.Key key ? 2L * Integer.BYTES + key.key().length() : 0);
  }
}
