package io.trivet.server.command.zset;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.SORTED_SET;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.OW;
import static io.trivet.server.command.KeyFlag.RO;
import static io.trivet.server.command.KeyFlag.UPDATE;
import static io.trivet.server.command.ShardStrategy.Plain.BORROW;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.GrowingResult;
import io.trivet.server.command.KeyArg;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import java.util.List;

/// ZRANGESTORE: keeps a range of a sorted set.
public final class ZRangeStore {
  private static final KeyArg DESTINATION = key("dst", OW, UPDATE);
  private static final KeyArg SOURCE = key("src", RO, ACCESS);
  private static final BytesArg MIN = bytes("min");
  private static final BytesArg MAX = bytes("max");
  private static final RangeOptions OPTIONS = new RangeOptions();

  public static final CommandSpec SPEC =
      CommandSpec.named("ZRANGESTORE")
          .since("6.2.0")
          .group(SORTED_SET)
          .summary("Stores the elements of a range of ranks, scores or members.")
          .complexity(
              "O(log(N)+M), N being the size of the source and M the number of elements stored")
          .flags(WRITE, DENY_OOM)
          .arguments(
              DESTINATION, SOURCE, MIN, MAX, OPTIONS.sortBy(), OPTIONS.rev(), OPTIONS.limit())
          .acrossShards(BORROW)
          .handler(new ChunkedHandler(ZRangeStore::execute, ZRangeStore::chunked));

  private ZRangeStore() {}

  /// Replies with the number of elements stored. Whatever the destination held is gone.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    ElementQuery query = OPTIONS.query(call, call.get(MIN), call.get(MAX));
    ZSetValue source = txn.view(CollectionType.ZSET, call.get(SOURCE));
    ZSetValue result = ZSetValue.create();
    if (source != null) {
      query.forEach(source, GrowingResult.into(result, txn));
    }
    int size = result.size();
    txn.putCollection(call.get(DESTINATION), result, KeyspaceTxn.NEVER);
    txn.raise(KeyEvent.ZRANGESTORE, call.get(DESTINATION));
    return Reply.integer(size);
  }

  private static ChunkedCommand chunked(Call call) {
    return new ChunkedCommand.Combination(
        ValueType.ZSET,
        List.of(call.get(SOURCE)),
        ChunkedCommand.Join.UNION,
        cells -> cells.getFirst().cell(),
        OPTIONS.query(call, call.get(MIN), call.get(MAX))::ranks,
        new ChunkedCommand.Store(call, DESTINATION, KeyEvent.ZRANGESTORE));
  }
}
