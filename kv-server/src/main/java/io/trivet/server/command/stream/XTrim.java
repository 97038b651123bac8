package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STREAM;
import static io.trivet.server.command.KeyFlag.DELETE;
import static io.trivet.server.command.KeyFlag.RW;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.value.Bytes;

/// XTRIM: removes the oldest entries of a stream.
final class XTrim {
  static final CommandSpec SPEC =
      CommandSpec.named("XTRIM")
          .since("5.0.0")
          .group(STREAM)
          .summary("Removes the oldest entries of a stream.")
          .complexity("O(M log N), M being the number of blocks removed")
          .flags(WRITE)
          .hints("nondeterministic_output")
          .arguments(key("key", RW, DELETE), Trimming.SYNTAX, References.SYNTAX)
          .freeWords()
          .history("6.2.0", "Takes MINID and LIMIT.")
          .history("8.2.0", "Takes KEEPREF, DELREF and ACKED.")
          .handler(XTrim::trim);

  private XTrim() {}

  /// Replies with the number of entries removed.
  private static Reply trim(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    Bytes key = words.take();
    Trimming trimming = new Trimming();
    while (words.left() > 0) {
      if (!trimming.take(words)) {
        throw new CommandError(ErrorText.SYNTAX_ERROR);
      }
    }
    trimming.check(true);
    StreamEditor stream = txn.edit(CollectionType.STREAM, key);
    trimming.prepare(stream, 0, txn);
    return Reply.integer(trimming.apply(stream, key, txn));
  }
}
