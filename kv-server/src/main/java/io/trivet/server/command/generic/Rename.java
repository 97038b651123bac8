package io.trivet.server.command.generic;

import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.GENERIC;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.DELETE;
import static io.trivet.server.command.KeyFlag.INSERT;
import static io.trivet.server.command.KeyFlag.OW;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;
import static io.trivet.server.command.ShardStrategy.Plain.BORROW;

import io.trivet.server.command.Call;
import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// RENAME and RENAMENX: give a value another key.
public final class Rename {
  private static final KeyArg KEY = key("key", RW, ACCESS, DELETE);
  private static final KeyArg TARGET = key("newkey", OW, UPDATE);
  private static final KeyArg NEW_TARGET = key("newkey", OW, INSERT);

  /// The declaration of RENAME.
  public static final CommandSpec RENAME =
      CommandSpec.named("RENAME")
          .since("1.0.0")
          .group(GENERIC)
          .summary("Gives a value another key; what that key held is gone.")
          .complexity("O(1) for a large collection; else O(N), N being the size of the value")
          .flags(WRITE)
          .arguments(KEY, TARGET)
          .acrossShards(BORROW)
          .handler(new ChunkedHandler(Rename::rename, call -> chunked(call, TARGET, true)));

  /// The declaration of RENAMENX.
  public static final CommandSpec RENAMENX =
      CommandSpec.named("RENAMENX")
          .since("1.0.0")
          .group(GENERIC)
          .summary("Gives a value another key if that key does not exist.")
          .complexity("O(1) for a large collection; else O(N), N being the size of the value")
          .history("3.2.0", "Source and target may be the same.")
          .flags(WRITE, FAST)
          .arguments(KEY, NEW_TARGET)
          .acrossShards(BORROW)
          .handler(
              new ChunkedHandler(Rename::renameIfNew, call -> chunked(call, NEW_TARGET, false)));

  private Rename() {}

  private static Reply rename(Call call, KeyspaceTxn txn) {
    Bytes key = existing(call, txn);
    Bytes target = call.get(TARGET);
    if (!key.equals(target)) {
      move(key, target, txn);
    }
    return Reply.OK;
  }

  /// Replies with 1 if it was renamed, else with 0.
  private static Reply renameIfNew(Call call, KeyspaceTxn txn) {
    Bytes key = existing(call, txn);
    Bytes target = call.get(NEW_TARGET);
    if (txn.exists(target)) {
      return Reply.integer(0);
    }
    move(key, target, txn);
    return Reply.integer(1);
  }

  private static void move(Bytes key, Bytes target, KeyspaceTxn txn) {
    txn.move(key, txn.database(), target);
    txn.raise(KeyEvent.NEW, target);
    txn.raise(KeyEvent.RENAME_FROM, key);
    txn.raise(KeyEvent.RENAME_TO, target);
  }

  private static Bytes existing(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(KEY);
    if (!txn.touch(key)) {
      throw new CommandError(ErrorText.NO_SUCH_KEY);
    }
    return key;
  }

  private static @Nullable ChunkedCommand chunked(Call call, KeyArg target, boolean replaces) {
    return call.get(KEY).equals(call.get(target))
        ? null
        : new ChunkedCommand.Transfer(
            call.get(KEY),
            new ChunkedCommand.Store(call, target, KeyEvent.RENAME_TO),
            replaces,
            KeyEvent.RENAME_FROM,
            replaces ? Reply.OK : Reply.integer(1));
  }
}
