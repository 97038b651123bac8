package io.trivet.server.command.set;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.SET;
import static io.trivet.server.command.KeyFlag.INSERT;
import static io.trivet.server.command.KeyFlag.RW;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.MemberPages;
import io.trivet.server.command.Repeated;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.SetEditor;
import io.trivet.storage.value.Bytes;
import java.util.List;

/// SADD: adds members.
public final class SAdd {
  private static final KeyArg KEY = key("key", RW, INSERT);
  private static final Repeated MEMBERS = repeated("member", bytes("member"));

  public static final CommandSpec SPEC =
      CommandSpec.named("SADD")
          .since("1.0.0")
          .group(SET)
          .summary("Adds members to a set; a missing set is created.")
          .complexity("O(1) per member")
          .flags(WRITE, DENY_OOM, FAST)
          .arguments(KEY, MEMBERS)
          .history("2.4.0", "Takes several members.")
          .handler(SAdd::execute);

  private SAdd() {}

  /// Replies with the number of new members.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(KEY);
    SetEditor set = txn.edit(CollectionType.SET, key);
    List<Bytes> members = call.all(MEMBERS);
    MemberPages.require(txn, set.value(), members);
    int added = 0;
    for (Bytes member : members) {
      if (set.add(member)) {
        added++;
      }
    }
    if (added > 0) {
      txn.raise(KeyEvent.SADD, key);
    }
    return Reply.integer(added);
  }
}
