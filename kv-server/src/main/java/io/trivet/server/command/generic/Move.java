package io.trivet.server.command.generic;

import static io.trivet.server.command.Arguments.int32;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.GENERIC;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;

import io.trivet.server.command.Call;
import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.KeyArg;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// MOVE: takes a key into another database.
public final class Move {
  private static final KeyArg KEY = key("key", RW, ACCESS, UPDATE);
  private static final Int64Arg DATABASE = int32("db");

  /// The declaration of MOVE.
  public static final CommandSpec SPEC =
      CommandSpec.named("MOVE")
          .since("1.0.0")
          .group(GENERIC)
          .summary("Takes a key into another database.")
          .complexity("O(1) for a large collection; else O(N), N being the size of the value")
          .flags(WRITE, FAST)
          .arguments(KEY, DATABASE)
          .database(DATABASE)
          .handler(new ChunkedHandler(Move::execute, Move::chunked));

  private Move() {}

  /// Replies with 1 if it was moved; with 0 if there is nothing to move or the other database has
  /// the key.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(KEY);
    int database = DatabaseIndex.check(call.get(DATABASE), txn, ErrorText.DB_INDEX);
    if (database == txn.database()) {
      throw new CommandError(ErrorText.SAME_OBJECT);
    }
    DatabaseIndex.requireResident(key, key, database, txn);
    boolean isTaken = DatabaseIndex.exists(key, database, txn);
    if (isTaken || !txn.touch(key)) {
      return Reply.integer(0);
    }
    txn.move(key, database, key);
    DatabaseIndex.raise(KeyEvent.NEW, key, database, txn);
    txn.raise(KeyEvent.MOVE_FROM, key);
    DatabaseIndex.raise(KeyEvent.MOVE_TO, key, database, txn);
    return Reply.integer(1);
  }

  private static @Nullable ChunkedCommand chunked(Call call) {
    DatabaseKey target = new DatabaseKey((int) call.get(DATABASE), call.get(KEY));
    return target.database() == call.databaseIndex()
        ? null
        : new ChunkedCommand.Transfer(
            target.key(),
            new ChunkedCommand.Store(target, KeyEvent.MOVE_TO),
            false,
            KeyEvent.MOVE_FROM,
            Reply.integer(1));
  }
}
