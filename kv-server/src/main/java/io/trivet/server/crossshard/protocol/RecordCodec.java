package io.trivet.server.crossshard.protocol;

import io.netty.buffer.Unpooled;
import io.trivet.server.crossshard.protocol.TransactionRecord.Decision;
import io.trivet.server.crossshard.protocol.TransactionRecord.Prepare;
import io.trivet.server.crossshard.protocol.TransactionRecord.Progress;
import io.trivet.storage.value.Bytes;

/// The stored bytes of a [TransactionRecord]: a type byte and the fields of [FieldEncoder].
///
/// | type | record | fields |
/// |---|---|---|
/// | 1 | prepare | attempt, wall clock ms u64, list of claims, draft bytes |
/// | 2 | decision | attempt, list of shards u32 |
/// | 3 | progress | attempt, position u64 |
///
/// The key is the attempt field, followed by the type byte for home's own prepare record. The WAL
/// and the checkpoint supply checksums. An unknown type is an error. Persistent: never change,
/// never reuse.
public final class RecordCodec {
  private static final int PREPARE = 1;
  private static final int DECISION = 2;
  private static final int PROGRESS = 3;

  private RecordCodec() {}

  /// The key under which an attempt's record is stored.
  public static Bytes key(AttemptId attempt) {
    return FieldEncoder.encode(out -> out.attempt(attempt));
  }

  /// The key of home's own prepare record, which exists beside its decision.
  public static Bytes homeDraftKey(AttemptId attempt) {
    return FieldEncoder.encode(out -> out.attempt(attempt).u8(PREPARE));
  }

  /// The value that is stored.
  public static Bytes encode(TransactionRecord record) {
    return FieldEncoder.encode(out -> write(out, record));
  }

  private static void write(FieldEncoder fields, TransactionRecord record) {
    switch (record) {
      case Prepare prepare ->
          fields
              .u8(PREPARE)
              .attempt(prepare.attempt())
              .u64(prepare.preparedAtMs())
              .list(prepare.claims(), FieldEncoder::claim)
              .bytes(prepare.draft());
      case Decision decision ->
          fields
              .u8(DECISION)
              .attempt(decision.attempt())
              .list(decision.writers(), FieldEncoder::u32);
      case Progress progress ->
          fields.u8(PROGRESS).attempt(progress.attempt()).u64(progress.position());
    }
  }

  /// Reads what [#encode] wrote.
  public static TransactionRecord decode(Bytes stored) throws MalformedTransactionException {
    FieldDecoder in = new FieldDecoder(Unpooled.wrappedBuffer(stored.array()));
    int type = in.u8();
    TransactionRecord record =
        switch (type) {
          case PREPARE ->
              new Prepare(in.attempt(), in.u64(), in.list(FieldDecoder::claim), in.bytes());
          case DECISION -> new Decision(in.attempt(), in.list(FieldDecoder::u32));
          case PROGRESS -> new Progress(in.attempt(), in.u64());
          default -> throw new MalformedTransactionException("unknown record type " + type);
        };
    in.requireEnd();
    return record;
  }
}
