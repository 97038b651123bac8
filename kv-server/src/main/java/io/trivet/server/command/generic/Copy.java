package io.trivet.server.command.generic;

import static io.trivet.server.command.Arguments.int32;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.GENERIC;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.OW;
import static io.trivet.server.command.KeyFlag.RO;
import static io.trivet.server.command.KeyFlag.UPDATE;
import static io.trivet.server.command.ShardStrategy.Plain.BORROW;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Token;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// COPY: makes another key hold the same value, with the same expiry.
public final class Copy {
  private static final KeyArg SOURCE = key("source", RO, ACCESS);
  private static final KeyArg TARGET = key("destination", OW, UPDATE);
  private static final Int64Arg DATABASE = int32("destination-db").after("DB").optional();
  private static final Token REPLACE = token("REPLACE");

  /// The declaration of COPY.
  public static final CommandSpec SPEC =
      CommandSpec.named("COPY")
          .since("6.2.0")
          .group(GENERIC)
          .summary("Makes another key hold a copy of a value.")
          .complexity("O(N), N being the size of the value")
          .flags(WRITE, DENY_OOM)
          .arguments(SOURCE, TARGET, DATABASE, REPLACE)
          .database(DATABASE)
          .acrossShards(BORROW)
          .handler(new ChunkedHandler(Copy::execute, Copy::chunked));

  private Copy() {}

  /// Replies with 1 if it was copied; with 0 if there is nothing to copy or the target exists.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    Bytes source = call.get(SOURCE);
    Bytes target = call.get(TARGET);
    int home = txn.database();
    int database = targetDatabase(call, txn);
    if (database == home && source.equals(target)) {
      throw new CommandError(ErrorText.SAME_OBJECT);
    }
    txn.raiseMisses(false);
    DatabaseIndex.requireResident(source, target, database, txn);
    txn.raiseMisses(true);
    boolean isFound = txn.touch(source);
    txn.raiseMisses(false); // the target is not missed

    if (!isFound || (!call.has(REPLACE) && DatabaseIndex.exists(target, database, txn))) {
      return Reply.integer(0);
    }
    txn.copy(source, database, target);
    DatabaseIndex.raise(KeyEvent.NEW, target, database, txn);
    DatabaseIndex.raise(KeyEvent.COPY_TO, target, database, txn);
    return Reply.integer(1);
  }

  /// The last DB counts, but each must exist.
  private static int targetDatabase(Call call, KeyspaceTxn txn) {
    int database = txn.database();
    CallWords words = call.words();
    words.take(); // the source
    words.take(); // the target
    while (words.left() > 0) {
      if (words.take("DB")) {
        database = DatabaseIndex.check(words.takeInt64(), txn, ErrorText.DB_INDEX);
      } else {
        words.take();
      }
    }
    return database;
  }

  private static @Nullable ChunkedCommand chunked(Call call) {
    DatabaseKey source = new DatabaseKey(call.databaseIndex(), call.get(SOURCE));
    DatabaseKey target =
        new DatabaseKey((int) call.get(DATABASE, source.database()), call.get(TARGET));
    return source.equals(target)
        ? null
        : new ChunkedCommand.Transfer(
            source.key(),
            new ChunkedCommand.Store(target, KeyEvent.COPY_TO),
            call.has(REPLACE),
            null,
            Reply.integer(1));
  }
}
