package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.WholeKeyspaceHandler;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.key.Slot;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// CLUSTER KEYSLOT, COUNTKEYSINSLOT and GETKEYSINSLOT: which slot a key is in, and which keys this
/// member has in a slot.
final class SlotKeys {
  static final BytesArg KEY = bytes("key");
  static final Int64Arg SLOT = int64("slot").calledText();
  static final Int64Arg COUNT = int64("count").calledText();

  private SlotKeys() {}

  static final WholeKeyspaceHandler COUNT_KEYS =
      new ShardHandler((call, _, txn) -> count(call, txn));
  static final WholeKeyspaceHandler GET_KEYS = new ShardHandler((call, _, txn) -> get(call, txn));

  static Reply slot(Call call, ServerAccess server) {
    ClusterAccess cluster = Cluster.cluster(server);
    return Reply.integer(cluster.facts().rules().slotOf(call.get(KEY)));
  }

  private static Reply count(Call call, KeyspaceTxn txn) {
    return Reply.integer(txn.scan().size(slot(call.get(SLOT), ErrorText.INVALID_SLOT)));
  }

  private static Reply get(Call call, KeyspaceTxn txn) {
    long most = call.get(COUNT);
    int slot = slot(most < 0 ? most : call.get(SLOT), ErrorText.INVALID_SLOT_OR_COUNT);
    List<Bytes> found = new ArrayList<>();
    ReplySize size = new ReplySize();
    txn.scan()
        .scanSlot(
            slot,
            most,
            (key, _, _) -> {
              if (found.size() < most) {
                size.add(key);
                found.add(key);
              }
            });
    return Reply.bulks(found);
  }

  private static int slot(long number, ErrorText otherwise) {
    if (number < 0 || number >= Slot.COUNT) {
      throw new CommandError(otherwise);
    }
    return (int) number;
  }
}
