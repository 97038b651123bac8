package io.trivet.server.command.hash;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.HASH;
import static io.trivet.server.command.KeyFlag.INSERT;
import static io.trivet.server.command.KeyFlag.RW;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.HashEditor;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;

/// HSETNX: sets a field that is not there yet.
public final class HSetNx {
  private static final KeyArg KEY = key("key", RW, INSERT);
  private static final BytesArg FIELD = bytes("field");
  private static final BytesArg VALUE = bytes("value");

  public static final CommandSpec SPEC =
      CommandSpec.named("HSETNX")
          .since("2.0.0")
          .group(HASH)
          .summary("Sets a field of a hash if there is no such field.")
          .complexity("O(1)")
          .flags(WRITE, DENY_OOM, FAST)
          .arguments(KEY, FIELD, VALUE)
          .handler(HSetNx::execute);

  private HSetNx() {}

  /// Replies with 1 if the field was set, else with 0.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(KEY);
    HashEditor hash = txn.edit(CollectionType.HASH, key);
    Bytes field = call.get(FIELD);
    if (hash.value().has(field)) {
      return Reply.integer(0);
    }
    hash.put(field, call.get(VALUE));
    txn.raise(KeyEvent.HSET, key);
    return Reply.integer(1);
  }
}
