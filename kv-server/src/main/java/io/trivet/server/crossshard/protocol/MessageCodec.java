package io.trivet.server.crossshard.protocol;

import static io.trivet.server.crossshard.protocol.TransactionFields.readAttempt;
import static io.trivet.server.crossshard.protocol.TransactionFields.readBytes;
import static io.trivet.server.crossshard.protocol.TransactionFields.readPosition;
import static io.trivet.server.crossshard.protocol.TransactionFields.writeAttempt;
import static io.trivet.server.crossshard.protocol.TransactionFields.writePosition;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.trivet.raft.SlotRange;
import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import io.trivet.server.crossshard.protocol.TransactionMessage.Abort;
import io.trivet.server.crossshard.protocol.TransactionMessage.Await;
import io.trivet.server.crossshard.protocol.TransactionMessage.Changed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Commit;
import io.trivet.server.crossshard.protocol.TransactionMessage.Confirmed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Delayed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Ending;
import io.trivet.server.crossshard.protocol.TransactionMessage.Execute;
import io.trivet.server.crossshard.protocol.TransactionMessage.Executed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Finished;
import io.trivet.server.crossshard.protocol.TransactionMessage.Heartbeat;
import io.trivet.server.crossshard.protocol.TransactionMessage.Inquiry;
import io.trivet.server.crossshard.protocol.TransactionMessage.Prepared;
import io.trivet.server.crossshard.protocol.TransactionMessage.Refused;
import io.trivet.server.crossshard.protocol.TransactionMessage.Working;
import io.trivet.storage.key.PlacementRules;
import java.util.List;

/// The bytes of a [TransactionMessage]: a type byte and the fields of [TransactionFields]. The
/// transport adds the framing.
///
/// | type | message | fields |
/// |---|---|---|
/// | 1 | EXECUTE | attempt, first flag, wait flag, first slot u32, last slot u32, list of watches, list of claims, commands bytes, ending u8 |
/// | 2 | HEARTBEAT | attempt |
/// | 3 | COMMIT | attempt, position |
/// | 4 | ABORT | attempt, may-have-committed flag |
/// | 5 | EXECUTED | attempt, shard u32, result bytes |
/// | 6 | CONFIRMED | attempt, shard u32, result bytes |
/// | 7 | PREPARED | attempt, position, result bytes |
/// | 8 | REFUSED | attempt, refusal |
/// | 9 | WORKING | attempt, shard u32 |
/// | 10 | INQUIRY | attempt |
/// | 11 | FINISHED | position, list of attempts |
/// | 12 | AWAIT | home u32, database u32, key bytes, token u64 |
/// | 13 | CHANGED | database u32, key bytes, token u64 |
/// | 14 | DELAYED | attempt, age of the holder u64 |
/// | 15 | EXECUTE with placement rules, from peer version 4 on | their id i64, and the fields of type 1 |
///
/// A watch is database u32, key bytes, epoch u32, state bytes. A refusal is a u8: 1 conflict, 2
/// unavailable with shard u32, 3 watch failed, 4 shard down with shard u32, 5 too large, 6 timed
/// out, 7 rejected with error bytes, 8 heap short. Any unknown value is an error. Persistent: never
/// change, never reuse.
public final class MessageCodec {
  private static final List<Ending> ENDINGS = List.of(Ending.values());

  private MessageCodec() {}

  /// Appends a message to the buffer.
  public static void encode(TransactionMessage message, ByteBuf buffer) {
    FieldWriter out = TransactionFields.writer(buffer);
    switch (message) {
      case Execute m ->
          writeExecute(
              m.rulesId() == PlacementRules.NONE.id() ? out.u8(1) : out.u8(15).u64(m.rulesId()), m);
      case Heartbeat m -> writeAttempt(out.u8(2), m.attempt());
      case Commit m -> writePosition(writeAttempt(out.u8(3), m.attempt()), m.decision());
      case Abort m -> writeAttempt(out.u8(4), m.attempt()).flag(m.mayHaveCommitted());
      case Executed m ->
          writeAttempt(out.u8(5), m.attempt()).u32(m.shard()).bytes(m.result().array());
      case Confirmed m ->
          writeAttempt(out.u8(6), m.attempt()).u32(m.shard()).bytes(m.result().array());
      case Prepared m ->
          writePosition(writeAttempt(out.u8(7), m.attempt()), m.position())
              .bytes(m.result().array());
      case Refused m -> writeRefusal(writeAttempt(out.u8(8), m.attempt()), m.refusal());
      case Delayed m -> writeAttempt(out.u8(14), m.attempt()).u64(m.holderAgeMs());
      case Working m -> writeAttempt(out.u8(9), m.attempt()).u32(m.shard());
      case Inquiry m -> writeAttempt(out.u8(10), m.attempt());
      case Finished m ->
          writePosition(out.u8(11), m.position())
              .list(m.attempts(), TransactionFields::writeAttempt);
      case Await m ->
          out.u8(12).u32(m.home()).u32(m.database()).bytes(m.key().array()).u64(m.token());
      case Changed m -> out.u8(13).u32(m.database()).bytes(m.key().array()).u64(m.token());
    }
  }

  @SuppressWarnings("EnumOrdinal") // the order of Ending is part of the format
  private static void writeExecute(FieldWriter out, Execute request) {
    writeAttempt(out, request.attempt())
        .flag(request.isFirst())
        .flag(request.mayWait())
        .u32(request.slots().first())
        .u32(request.slots().last())
        .list(request.watches(), MessageCodec::writeWatch)
        .list(request.step().claims(), TransactionFields::writeClaim)
        .bytes(request.step().commands().array())
        .u8(request.ending().ordinal());
  }

  private static void writeWatch(FieldWriter out, Watch watch) {
    out.u32(watch.database())
        .bytes(watch.key().array())
        .u32(watch.epoch())
        .bytes(watch.state().array());
  }

  private static void writeRefusal(FieldWriter out, Refusal refusal) {
    switch (refusal) {
      case Refusal.Conflict _ -> out.u8(1);
      case Refusal.Unavailable(int shard) -> out.u8(2).u32(shard);
      case Outcome.WatchFailed _ -> out.u8(3);
      case Outcome.ShardDown(int shard) -> out.u8(4).u32(shard);
      case Outcome.TooLarge _ -> out.u8(5);
      case Outcome.TimedOut _ -> out.u8(6);
      case Outcome.HeapShort _ -> out.u8(8);
      case Outcome.Rejected(String error) -> out.u8(7).bytes(error.getBytes(ISO_8859_1));
    }
  }

  /// Reads a message, which keeps no reference to the buffer.
  ///
  /// @param buffer exactly one message
  public static TransactionMessage decode(ByteBuf buffer) throws MalformedTransactionException {
    FieldReader<MalformedTransactionException> in = TransactionFields.reader(buffer);
    int type = in.u8();
    TransactionMessage message =
        switch (type) {
          case 1 -> readExecute(in, PlacementRules.NONE.id());
          case 2 -> new Heartbeat(readAttempt(in));
          case 3 -> new Commit(readAttempt(in), readPosition(in));
          case 4 -> new Abort(readAttempt(in), in.flag());
          case 5 -> new Executed(readAttempt(in), in.u32(), readBytes(in));
          case 6 -> new Confirmed(readAttempt(in), in.u32(), readBytes(in));
          case 7 -> new Prepared(readAttempt(in), readPosition(in), readBytes(in));
          case 8 -> new Refused(readAttempt(in), readRefusal(in));
          case 9 -> new Working(readAttempt(in), in.u32());
          case 10 -> new Inquiry(readAttempt(in));
          case 11 -> new Finished(readPosition(in), in.list(TransactionFields::readAttempt));
          case 12 -> new Await(in.u32(), in.u32(), readBytes(in), in.u64());
          case 13 -> new Changed(in.u32(), readBytes(in), in.u64());
          case 14 -> new Delayed(readAttempt(in), in.u64());
          case 15 -> readExecute(in, readRulesId(in));
          default -> throw new MalformedTransactionException("unknown message type " + type);
        };
    in.requireEnd();
    return message;
  }

  private static long readRulesId(FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    long id = in.i64();
    if (id == PlacementRules.NONE.id()) {
      throw new MalformedTransactionException("message type 15 names no placement rules");
    }
    return id;
  }

  private static Execute readExecute(FieldReader<MalformedTransactionException> in, long rulesId)
      throws MalformedTransactionException {
    return new Execute(
        readAttempt(in),
        in.flag(),
        in.flag(),
        readSlots(in),
        rulesId,
        in.list(MessageCodec::readWatch),
        new Step(in.list(TransactionFields::readClaim), readBytes(in)),
        in.oneOf(ENDINGS));
  }

  private static SlotRange readSlots(FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    int first = in.u32();
    int last = in.u32();
    if (first > last || last >= SlotRange.SLOTS) {
      throw new MalformedTransactionException("invalid slot range " + first + "-" + last);
    }
    return new SlotRange(first, last);
  }

  private static Watch readWatch(FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    return new Watch(in.u32(), readBytes(in), in.u32(), readBytes(in));
  }

  private static Refusal readRefusal(FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    int type = in.u8();
    return switch (type) {
      case 1 -> new Refusal.Conflict();
      case 2 -> new Refusal.Unavailable(in.u32());
      case 3 -> new Outcome.WatchFailed();
      case 4 -> new Outcome.ShardDown(in.u32());
      case 5 -> new Outcome.TooLarge();
      case 6 -> new Outcome.TimedOut();
      case 7 -> new Outcome.Rejected(readBytes(in).toString());
      case 8 -> new Outcome.HeapShort();
      default -> throw new MalformedTransactionException("unknown refusal " + type);
    };
  }
}
