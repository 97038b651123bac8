package io.trivet.server.command.hyperloglog;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.ADMIN;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.HYPERLOGLOG;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RW;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.KeyspaceTxn;
import java.util.stream.IntStream;

/// PFDEBUG: the inside of a sketch, for tests.
final class PfDebug {
  private static final BytesArg SUBCOMMAND = bytes("subcommand");
  private static final KeyArg KEY = key("key", RW, ACCESS);

  static final CommandSpec SPEC =
      CommandSpec.named("PFDEBUG")
          .since("2.8.9")
          .group(HYPERLOGLOG)
          .summary("Shows how a HyperLogLog is kept: ENCODING, DECODE, GETREG, TODENSE.")
          .complexity("O(1)")
          .flags(WRITE, DENY_OOM, ADMIN)
          .arguments(SUBCOMMAND, KEY)
          .handler(PfDebug::execute);

  private PfDebug() {}

  private static Reply execute(Call call, KeyspaceTxn txn) {
    SketchKey target = new SketchKey(call.get(KEY), txn);
    if (!target.exists()) {
      throw new CommandError(ErrorText.HLL_NO_KEY);
    }
    CallWords words = call.words();
    if (words.take("ENCODING")) {
      return Reply.simple(target.isDense() ? "dense" : "sparse");
    }
    if (words.take("DECODE")) {
      return switch (target.read().body()) {
        case SparseRegisters sparse -> Reply.bulk(sparse.describe());
        case DenseRegisters _ -> throw new CommandError(ErrorText.HLL_NOT_SPARSE);
      };
    }
    if (words.take("TODENSE")) {
      boolean wasSparse = !target.isDense();
      makeDense(target);
      return Reply.oneIf(wasSparse);
    }
    if (words.take("GETREG")) {
      Registers registers = makeDense(target).registers();
      return Reply.array(
          IntStream.range(0, Observation.REGISTERS)
              .mapToObj(register -> Reply.integer(registers.rank(register)))
              .toList());
    }
    throw new CommandError(ErrorText.HLL_SUBCOMMAND, call.get(SUBCOMMAND));
  }

  private static Sketch makeDense(SketchKey target) {
    Sketch sketch = target.read();
    sketch.makeDense();
    target.write(sketch);
    return sketch;
  }
}
