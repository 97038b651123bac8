package io.trivet.server.command.hash;

import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.HASH;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;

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
import java.util.ArrayList;
import java.util.List;

/// HPERSIST: takes the times of fields away.
public final class HPersist {

  public static final CommandSpec SPEC =
      CommandSpec.named("HPERSIST")
          .since("7.4.0")
          .group(HASH)
          .summary("Lets fields of a hash not expire any more.")
          .complexity("O(log N) per field, N being the number of fields that expire")
          .flags(WRITE, FAST)
          .arguments(key("key", RW, UPDATE), FieldList.argument())
          .freeWords()
          .handler(HPersist::execute);

  private HPersist() {}

  /// Replies for each field with 1 if it had a time, -1 if not, -2 if it is not there.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    Bytes key = words.take();
    HashEditor hash = txn.edit(CollectionType.HASH, key);
    boolean isChanged = false;
    List<Reply> replies = new ArrayList<>();
    List<Bytes> fields = FieldList.read(words);
    MemberPages.require(txn, hash.value(), fields, HashValue.NEVER);
    for (Bytes field : fields) {
      if (hash.value().expiresAtMs(field) == HashValue.NEVER) {
        replies.add(hash.value().has(field) ? FieldList.NO_EXPIRY : FieldList.NO_FIELD);
      } else {
        hash.expireAt(field, HashValue.NEVER);
        replies.add(Reply.integer(1));
        isChanged = true;
      }
    }
    if (isChanged) {
      txn.raise(KeyEvent.HPERSIST, key);
    }
    return Reply.array(replies);
  }
}
