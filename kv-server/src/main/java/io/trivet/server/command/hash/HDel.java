package io.trivet.server.command.hash;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.HASH;
import static io.trivet.server.command.KeyFlag.DELETE;
import static io.trivet.server.command.KeyFlag.RW;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.MemberPages;
import io.trivet.server.command.Repeated;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.HashEditor;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import java.util.List;

/// HDEL: removes fields.
public final class HDel {
  private static final KeyArg KEY = key("key", RW, DELETE);
  private static final Repeated FIELDS = repeated("field", bytes("field"));

  public static final CommandSpec SPEC =
      CommandSpec.named("HDEL")
          .since("2.0.0")
          .group(HASH)
          .summary("Removes fields of a hash; a hash without fields is deleted.")
          .complexity("O(N), N being the number of fields to remove")
          .flags(WRITE, FAST)
          .arguments(KEY, FIELDS)
          .history("2.4.0", "Takes several fields.")
          .handler(HDel::execute);

  private HDel() {}

  /// Replies with the number of fields removed.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(KEY);
    HashEditor hash = txn.edit(CollectionType.HASH, key);
    List<Bytes> fields = call.all(FIELDS);
    MemberPages.require(txn, hash.value(), fields, HashValue.NEVER);
    int removed = 0;
    for (Bytes field : fields) {
      if (hash.remove(field)) {
        removed++;
      }
    }
    if (removed > 0) {
      txn.raise(KeyEvent.HDEL, key);
    }
    return Reply.integer(removed);
  }
}
