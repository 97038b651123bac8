package io.trivet.server.command.hyperloglog;

import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.keys;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.HYPERLOGLOG;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.INSERT;
import static io.trivet.server.command.KeyFlag.RO;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.ShardStrategy.Plain.BORROW;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Repeated;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;

/// PFMERGE: a sketch comes to have seen what others have.
final class PfMerge {
  private static final KeyArg TARGET = key("destkey", RW, ACCESS, INSERT);
  private static final Repeated SOURCES = keys("sourcekey", RO, ACCESS).optional();

  static final CommandSpec SPEC =
      CommandSpec.named("PFMERGE")
          .since("2.8.9")
          .group(HYPERLOGLOG)
          .summary("Adds to a HyperLogLog all that was added to others.")
          .complexity("O(N), N being the number of keys")
          .flags(WRITE, DENY_OOM)
          .arguments(TARGET, SOURCES)
          .acrossShards(BORROW)
          .handler(PfMerge::execute);

  private PfMerge() {}

  private static Reply execute(Call call, KeyspaceTxn txn) {
    SketchKey target = new SketchKey(call.get(TARGET), txn);
    Sketch sketch = target.read();
    Registers union = new Registers();
    for (Bytes key : call.all(SOURCES)) {
      SketchKey source = new SketchKey(key, txn);
      source.read().body().addTo(union);
      if (source.isDense()) {
        sketch.makeDense();
      }
    }
    int sparseMaxBytes = txn.keyspace().limits().hllSparseMaxBytes();
    for (int register = 0; register < Observation.REGISTERS; register++) {
      if (union.rank(register) > 0) {
        sketch.add(new Observation(register, union.rank(register)), sparseMaxBytes);
      }
    }
    sketch.markStale();
    target.write(sketch);
    txn.raise(KeyEvent.PFADD, call.get(TARGET));
    return Reply.OK;
  }
}
