package io.trivet.server.command.hash;

import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.HASH;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.DELETE;
import static io.trivet.server.command.KeyFlag.RW;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.MemberPages;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.HashEditor;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// HGETDEL: returns the values of fields and deletes the fields.
final class HGetDel {

  static final CommandSpec SPEC =
      CommandSpec.named("HGETDEL")
          .since("8.0.0")
          .group(HASH)
          .summary("Returns the values of fields of a hash and deletes the fields.")
          .complexity("O(N), N being the number of fields asked for")
          .flags(WRITE, FAST)
          .arguments(key("key", RW, ACCESS, DELETE), FieldList.argument())
          .freeWords()
          .handler(HGetDel::execute);

  private HGetDel() {}

  private static Reply execute(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    Bytes key = words.take();
    return take(key, FieldList.read(words), txn);
  }

  /// Deletes fields and replies with their values; a repeated field is null the second time. All
  /// values are read first, because a reply that is too large must not change anything (I27).
  static Reply take(Bytes key, List<Bytes> fields, KeyspaceTxn txn) {
    HashEditor hash = txn.edit(CollectionType.HASH, key);
    MemberPages.require(txn, hash.value(), fields, HashValue.NEVER);
    List<@Nullable Bytes> values = HMGet.values(hash.value(), fields);
    boolean isChanged = false;
    for (int i = 0; i < fields.size(); i++) {
      if (hash.remove(fields.get(i))) {
        isChanged = true;
      } else {
        values.set(i, null);
      }
    }
    if (isChanged) {
      txn.raise(KeyEvent.HDEL, key);
    }
    return Reply.bulks(values);
  }
}
