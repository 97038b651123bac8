package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STREAM;
import static io.trivet.server.command.KeyFlag.DELETE;
import static io.trivet.server.command.KeyFlag.RW;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Repeated;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamId;
import java.util.List;

/// XDEL: removes entries of a stream by their ids.
final class XDel {
  private static final KeyArg KEY = key("key", RW, DELETE);
  private static final Repeated IDS = repeated("id", bytes("id"));

  static final CommandSpec SPEC =
      CommandSpec.named("XDEL")
          .since("5.0.0")
          .group(STREAM)
          .summary("Removes entries of a stream, which stays also without any.")
          .complexity("O(log N) for each id")
          .flags(WRITE, FAST)
          .arguments(KEY, IDS)
          .handler(XDel::remove);

  private XDel() {}

  /// Replies with the number of entries removed.
  private static Reply remove(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(KEY);
    StreamEditor stream = txn.edit(CollectionType.STREAM, key);
    if (!stream.exists()) {
      return Reply.integer(0);
    }
    List<StreamId> ids = IdText.ids(call.all(IDS));
    Removal removal = new Removal(stream, ids);
    ids.forEach(removal::remove);
    return Reply.integer(removal.finish(key, txn));
  }
}
