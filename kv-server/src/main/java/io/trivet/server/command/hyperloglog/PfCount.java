package io.trivet.server.command.hyperloglog;

import static io.trivet.server.command.Arguments.keys;
import static io.trivet.server.command.CommandFlag.MAY_REPLICATE;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.HYPERLOGLOG;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.ShardStrategy.Plain.BORROW;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Repeated;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.util.List;

/// PFCOUNT: how many different elements sketches have seen, about.
///
/// A read, although it leaves its result in the header of a single key as Redis does; a node that
/// may change nothing computes it each time.
final class PfCount {
  private static final Repeated KEYS = keys("key", RW, ACCESS);

  static final CommandSpec SPEC =
      CommandSpec.named("PFCOUNT")
          .since("2.8.9")
          .group(HYPERLOGLOG)
          .summary("Estimates how many different elements were added to any of several keys.")
          .complexity("O(N), N being the number of keys")
          .flags(READONLY, MAY_REPLICATE)
          .arguments(KEYS)
          .acrossShards(BORROW)
          .handler(PfCount::execute);

  private PfCount() {}

  private static Reply execute(Call call, KeyspaceTxn txn) {
    List<Bytes> keys = call.all(KEYS);
    if (keys.size() == 1) {
      return Reply.integer(new SketchKey(keys.getFirst(), txn).estimate());
    }
    Registers union = new Registers();
    for (Bytes key : keys) {
      new SketchKey(key, txn).read().body().addTo(union);
    }
    return Reply.integer(union.estimate());
  }
}
