package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.STREAM;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RO;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.KeyspaceHandler;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamView;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamId;

/// XRANGE and XREVRANGE: the entries of a stream between two ids.
final class XRange {
  private static final KeyArg KEY = key("key", RO, ACCESS);
  private static final BytesArg START = bytes("start");
  private static final BytesArg END = bytes("end");
  private static final Int64Arg COUNT = int64("count").after("COUNT").optional();

  static final CommandSpec XRANGE =
      named("XRANGE")
          .summary("Replies with the entries of a stream between two ids.")
          .arguments(KEY, START, END, COUNT)
          .handler((KeyspaceHandler) (call, txn) -> range(call, txn, false));

  static final CommandSpec XREVRANGE =
      named("XREVRANGE")
          .summary("Replies with the entries of a stream between two ids, the last first.")
          .arguments(KEY, END, START, COUNT)
          .handler((KeyspaceHandler) (call, txn) -> range(call, txn, true));

  private XRange() {}

  private static CommandSpec.Builder named(String name) {
    return CommandSpec.named(name)
        .since("5.0.0")
        .group(STREAM)
        .complexity("O(log N + M), M being the number of entries returned")
        .flags(READONLY)
        .freeWords()
        .history("6.2.0", "Takes ids that are left out of the range.");
  }

  private static Reply range(Call call, KeyspaceTxn txn, boolean isReverse) {
    CallWords words = call.words();
    Bytes key = words.take();
    Bytes from = words.take();
    Bytes to = words.take();
    StreamId first = IdText.first(isReverse ? to : from);
    StreamId last = IdText.last(isReverse ? from : to);
    long count = Long.MAX_VALUE;
    while (words.left() > 0) {
      if (words.left() < 2 || !words.take("COUNT")) {
        throw new CommandError(ErrorText.SYNTAX_ERROR);
      }
      count = words.takeInt64(ErrorText.NOT_AN_INTEGER);
    }
    StreamView stream = StreamView.of(txn, key);
    if (stream == null) {
      return Reply.emptyArray();
    }
    if (count <= 0) {
      return Reply.absentArray();
    }
    return EntryReplies.of(new EntryReplies().range(stream, first, last, count, isReverse));
  }
}
