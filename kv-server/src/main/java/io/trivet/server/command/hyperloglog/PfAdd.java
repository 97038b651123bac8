package io.trivet.server.command.hyperloglog;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.HYPERLOGLOG;
import static io.trivet.server.command.KeyFlag.INSERT;
import static io.trivet.server.command.KeyFlag.RW;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Repeated;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// PFADD: shows elements to a sketch.
final class PfAdd {
  private static final KeyArg KEY = key("key", RW, INSERT);
  private static final Repeated ELEMENTS = repeated("element", bytes("element")).optional();

  static final CommandSpec SPEC =
      CommandSpec.named("PFADD")
          .since("2.8.9")
          .group(HYPERLOGLOG)
          .summary("Adds elements to a HyperLogLog, which is made if it is missing.")
          .complexity("O(1) for each element")
          .flags(WRITE, DENY_OOM, FAST)
          .arguments(KEY, ELEMENTS)
          .handler(PfAdd::execute);

  private PfAdd() {}

  /// Replies with 1 if the key was made or a register has changed.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(KEY);
    SketchKey target = new SketchKey(key, txn);
    List<Observation> news = new ArrayList<>();
    for (Bytes element : call.all(ELEMENTS)) {
      Observation seen = Observation.of(element);
      if (!target.isKnown(seen)) {
        news.add(seen);
      }
    }
    if (target.exists() && news.isEmpty()) {
      return Reply.integer(0);
    }
    Sketch sketch = target.read();
    boolean isChanged = !target.exists();
    for (Observation seen : news) {
      isChanged |= sketch.add(seen, txn.keyspace().limits().hllSparseMaxBytes());
    }
    if (isChanged) {
      sketch.markStale();
      target.write(sketch);
      txn.raise(KeyEvent.PFADD, key);
    }
    return Reply.oneIf(isChanged);
  }
}
