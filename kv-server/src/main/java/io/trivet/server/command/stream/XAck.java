package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STREAM;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Repeated;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.value.ConsumerGroup;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamId;
import java.util.List;

/// XACK: acknowledges entries, which are pending no more.
final class XAck {
  private static final KeyArg KEY = key("key", RW, UPDATE);
  private static final BytesArg GROUP = bytes("group");
  private static final Repeated IDS = repeated("id", bytes("id"));

  static final CommandSpec SPEC =
      CommandSpec.named("XACK")
          .since("5.0.0")
          .group(STREAM)
          .summary("Acknowledges entries that are pending in a group.")
          .complexity("O(log N) for each id, N being the number of pending entries")
          .flags(WRITE, FAST)
          .arguments(KEY, GROUP, IDS)
          .handler(XAck::acknowledge);

  private XAck() {}

  /// Replies with the number of entries that were pending.
  private static Reply acknowledge(Call call, KeyspaceTxn txn) {
    txn.raiseMisses(true);
    if (!txn.exists(call.get(KEY))) {
      return Reply.integer(0);
    }
    StreamEditor stream = txn.edit(CollectionType.STREAM, call.get(KEY));
    ConsumerGroup group = stream.value().groups().get(call.get(GROUP));
    if (group == null) {
      return Reply.integer(0);
    }
    List<StreamId> ids = IdText.ids(call.all(IDS));
    ids.removeIf(id -> !group.owners().containsKey(id));
    int before = group.owners().size();
    if (!ids.isEmpty()) {
      stream.apply(new StreamChange.RemovePending(group.name(), ids));
    }
    return Reply.integer(before - group.owners().size());
  }
}
