package io.trivet.server.crossshard.protocol;

import static io.trivet.server.crossshard.protocol.TransactionFields.readAttempt;
import static io.trivet.server.crossshard.protocol.TransactionFields.readBytes;
import static io.trivet.server.crossshard.protocol.TransactionFields.writeAttempt;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import io.trivet.server.crossshard.protocol.TransactionRecord.Decision;
import io.trivet.server.crossshard.protocol.TransactionRecord.Prepare;
import io.trivet.server.crossshard.protocol.TransactionRecord.Progress;
import io.trivet.storage.value.Bytes;

/// The stored bytes of a [TransactionRecord]: a type byte and the fields of [TransactionFields].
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
    return TransactionFields.encode(out -> writeAttempt(out, attempt));
  }

  /// The key of home's own prepare record, which exists beside its decision.
  public static Bytes homeDraftKey(AttemptId attempt) {
    return TransactionFields.encode(out -> writeAttempt(out, attempt).u8(PREPARE));
  }

  /// The value that is stored.
  public static Bytes encode(TransactionRecord record) {
    return TransactionFields.encode(out -> write(out, record));
  }

  private static void write(FieldWriter fields, TransactionRecord record) {
    switch (record) {
      case Prepare prepare ->
          writeAttempt(fields.u8(PREPARE), prepare.attempt())
              .u64(prepare.preparedAtMs())
              .list(prepare.claims(), TransactionFields::writeClaim)
              .bytes(prepare.draft().array());
      case Decision decision ->
          writeAttempt(fields.u8(DECISION), decision.attempt())
              .list(decision.writers(), FieldWriter::u32);
      case Progress progress ->
          writeAttempt(fields.u8(PROGRESS), progress.attempt()).u64(progress.position());
    }
  }

  /// Reads what [#encode] wrote.
  public static TransactionRecord decode(Bytes stored) throws MalformedTransactionException {
    FieldReader<MalformedTransactionException> in = TransactionFields.reader(stored);
    int type = in.u8();
    TransactionRecord record =
        switch (type) {
          case PREPARE ->
              new Prepare(
                  readAttempt(in), in.u64(), in.list(TransactionFields::readClaim), readBytes(in));
          case DECISION -> new Decision(readAttempt(in), in.list(FieldReader::u32));
          case PROGRESS -> new Progress(readAttempt(in), in.u64());
          default -> throw new MalformedTransactionException("unknown record type " + type);
        };
    in.requireEnd();
    return record;
  }
}
