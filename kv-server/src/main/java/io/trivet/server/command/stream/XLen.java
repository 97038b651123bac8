package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.STREAM;
import static io.trivet.server.command.KeyFlag.RO;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.StreamValue;

/// XLEN: counts the entries of a stream.
final class XLen {
  private static final KeyArg KEY = key("key", RO);

  static final CommandSpec SPEC =
      CommandSpec.named("XLEN")
          .since("5.0.0")
          .group(STREAM)
          .summary("Replies with the number of entries of a stream; a missing one has none.")
          .complexity("O(1)")
          .flags(READONLY, FAST)
          .arguments(KEY)
          .handler(XLen::count);

  private XLen() {}

  private static Reply count(Call call, KeyspaceTxn txn) {
    StreamValue stream = txn.view(CollectionType.STREAM, call.get(KEY));
    return Reply.integer(stream == null ? 0 : stream.entries().length());
  }
}
