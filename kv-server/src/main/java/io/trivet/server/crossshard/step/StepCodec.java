package io.trivet.server.crossshard.step;

import static io.trivet.server.crossshard.protocol.TransactionFields.readBytes;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.TransactionFields;
import io.trivet.server.resp.Request;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.value.Bytes;
import java.util.List;

/// Converts the commands of a step to and from bytes, in the fields of [TransactionFields].
///
/// ```
///  step:     keepsAccessClock flag | isScript flag | allowsOom flag |
///            list of (type u8 | operation)
///  run:      database u32 | name bytes | list of bytes, at least one
///  1 Run           run
///  2 Savepoint
///  3 RollBack
///  4 Inspect       database u32 | key bytes
///  5 Export        database u32 | key bytes | withContent flag
///  6 RunBorrowing  run | list of bytes
///  7 Adopt         bytes
///  8 DryRun        run
///
///  From peer version 4 on:
///  9 AdvanceClock  microseconds u64
///  10 Search       rules bytes | isFirst flag
///  11 ListKeys     rules bytes
///  12 Relocate     rules bytes | list of (database u32 | key bytes) | list of bytes
///  13 HoldWatches  rules bytes
///  16 Describe     run
///  17 Read         database u32 | key bytes | from u64 | to u64 | chunkBytes u32
///  18 Probe        database u32 | key bytes | chunk bytes
///  19 Begin        run | chunkBytes u32
///  20 Write        source u32 | chunk bytes
///  21 Merge
///  22 Finish       run | expiresAtMs u64
/// ```
///
/// Persistent: never change, never reuse. A new type needs a new peer version.
public final class StepCodec {
  private static final int RUN = 1;
  private static final int SAVEPOINT = 2;
  private static final int ROLL_BACK = 3;
  private static final int INSPECT = 4;
  private static final int EXPORT = 5;
  private static final int RUN_BORROWING = 6;
  private static final int ADOPT = 7;
  private static final int DRY_RUN = 8;
  private static final int ADVANCE_CLOCK = 9;
  private static final int SEARCH = 10;
  private static final int LIST_KEYS = 11;
  private static final int RELOCATE = 12;
  private static final int HOLD_WATCHES = 13;
  private static final int DESCRIBE = 16;
  private static final int READ = 17;
  private static final int PROBE = 18;
  private static final int BEGIN = 19;
  private static final int WRITE = 20;
  private static final int MERGE = 21;
  private static final int FINISH = 22;

  /// What [Step#commands] holds.
  public record Content(Caller caller, List<Operation> operations) {}

  private StepCodec() {}

  static Bytes encode(Content content) {
    Caller caller = content.caller();
    return TransactionFields.encode(out ->
        out.flag(caller.keepsAccessClock())
            .flag(caller.isScript())
            .flag(caller.allowsOom())
            .list(content.operations(), StepCodec::write));
  }

  private static void write(FieldWriter out, Operation operation) {
    switch (operation) {
      case Operation.Run run -> write(out.u8(RUN), run);
      case Operation.DryRun(Operation.Run run) -> write(out.u8(DRY_RUN), run);
      case Operation.AdvanceClock(long timeUs) -> out.u8(ADVANCE_CLOCK).u64(timeUs);
      case Operation.Savepoint _ -> out.u8(SAVEPOINT);
      case Operation.RollBack _ -> out.u8(ROLL_BACK);
      case Operation.Inspect(int database, Bytes key) ->
          out.u8(INSPECT).u32(database).bytes(key.array());
      case Operation.Export(int database, Bytes key, boolean withContent) ->
          out.u8(EXPORT).u32(database).bytes(key.array()).flag(withContent);
      case Operation.RunBorrowing(Operation.Run run, List<Bytes> borrowed) -> {
        write(out.u8(RUN_BORROWING), run);
        out.list(borrowed, TransactionFields::writeBytes);
      }
      case Operation.Adopt(Bytes changes) -> out.u8(ADOPT).bytes(changes.array());
      case Operation.Chunked(ChunkOperation chunked) -> write(out, chunked);
      case RuleOperation ofRules -> write(out, ofRules);
    }
  }

  private static void write(FieldWriter out, RuleOperation operation) {
    Bytes rules = Bytes.utf8(operation.rules().toString());
    switch (operation) {
      case RuleOperation.Search search ->
          out.u8(SEARCH).bytes(rules.array()).flag(search.isFirst());
      case RuleOperation.HoldWatches _ -> out.u8(HOLD_WATCHES).bytes(rules.array());
      case RuleOperation.ListKeys _ -> out.u8(LIST_KEYS).bytes(rules.array());
      case RuleOperation.Relocate move ->
          out.u8(RELOCATE)
              .bytes(rules.array())
              .list(
                  move.leaving(),
                  (fields, key) -> fields.u32(key.database()).bytes(key.key().array()))
              .list(move.arriving(), TransactionFields::writeBytes);
    }
  }

  private static void write(FieldWriter out, ChunkOperation operation) {
    switch (operation) {
      case ChunkOperation.Describe(Operation.Run run) -> write(out.u8(DESCRIBE), run);
      case ChunkOperation.Read(int database, Bytes key, long from, long to, int chunkBytes) ->
          out.u8(READ).u32(database).bytes(key.array()).u64(from).u64(to).u32(chunkBytes);
      case ChunkOperation.Probe(int database, Bytes key, Bytes chunk) ->
          out.u8(PROBE).u32(database).bytes(key.array()).bytes(chunk.array());
      case ChunkOperation.Begin(Operation.Run run, int chunkBytes) -> {
        write(out.u8(BEGIN), run);
        out.u32(chunkBytes);
      }
      case ChunkOperation.Write(int source, Bytes chunk) ->
          out.u8(WRITE).u32(source).bytes(chunk.array());
      case ChunkOperation.Merge _ -> out.u8(MERGE);
      case ChunkOperation.Finish(Operation.Run run, long expiresAtMs) -> {
        write(out.u8(FINISH), run);
        out.u64(expiresAtMs);
      }
    }
  }

  private static void write(FieldWriter out, Operation.Run run) {
    Request request = run.request();
    out.u32(run.database()).bytes(ReplyCodec.latin(run.command()));
    out.list(request.words(0, request.count()), TransactionFields::writeBytes);
  }

  /// Reads [Step#commands].
  public static Content decode(Bytes commands) throws MalformedTransactionException {
    FieldReader<MalformedTransactionException> in = TransactionFields.reader(commands);
    Caller caller = new Caller(in.flag(), in.flag(), in.flag());
    Content content = new Content(caller, in.list(StepCodec::operation));
    in.requireEnd();
    return content;
  }

  private static Operation operation(FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    int type = in.u8();
    return switch (type) {
      case RUN -> run(in);
      case DRY_RUN -> new Operation.DryRun(run(in));
      case ADVANCE_CLOCK -> new Operation.AdvanceClock(in.i64());
      case SAVEPOINT -> new Operation.Savepoint();
      case ROLL_BACK -> new Operation.RollBack();
      case INSPECT -> new Operation.Inspect(in.u32(), readBytes(in));
      case EXPORT -> new Operation.Export(in.u32(), readBytes(in), in.flag());
      case RUN_BORROWING ->
          new Operation.RunBorrowing(run(in), in.list(TransactionFields::readBytes));
      case ADOPT -> new Operation.Adopt(readBytes(in));
      case SEARCH -> new RuleOperation.Search(rules(in), in.flag());
      case HOLD_WATCHES -> new RuleOperation.HoldWatches(rules(in));
      case LIST_KEYS -> new RuleOperation.ListKeys(rules(in));
      case RELOCATE ->
          new RuleOperation.Relocate(
              rules(in),
              in.list(fields -> new DatabaseKey(fields.u32(), readBytes(fields))),
              in.list(TransactionFields::readBytes));
      default -> new Operation.Chunked(chunkOperation(type, in));
    };
  }

  private static ChunkOperation chunkOperation(
      int type, FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    return switch (type) {
      case DESCRIBE -> new ChunkOperation.Describe(run(in));
      case READ -> new ChunkOperation.Read(in.u32(), readBytes(in), in.u64(), in.u64(), in.u32());
      case PROBE -> new ChunkOperation.Probe(in.u32(), readBytes(in), readBytes(in));
      case BEGIN -> new ChunkOperation.Begin(run(in), in.u32());
      case WRITE -> new ChunkOperation.Write(in.u32(), readBytes(in));
      case MERGE -> new ChunkOperation.Merge();
      case FINISH -> new ChunkOperation.Finish(run(in), in.u64());
      default -> throw new MalformedTransactionException("unknown operation " + type);
    };
  }

  private static PlacementRules rules(FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    try {
      return PlacementRules.parse(ReplyCodec.text(in));
    } catch (IllegalArgumentException e) {
      throw new MalformedTransactionException("invalid placement rules: " + e.getMessage());
    }
  }

  private static Operation.Run run(FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    int database = in.u32();
    String command = ReplyCodec.text(in);
    List<Bytes> words = in.list(TransactionFields::readBytes);
    if (words.isEmpty()) {
      throw new MalformedTransactionException("a command without a name");
    }
    return new Operation.Run(database, command, Request.of(words));
  }
}
