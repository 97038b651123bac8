package io.trivet.server.command.generic;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.either;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.ASKING;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.GENERIC;
import static io.trivet.server.command.CommandGroup.SERVER;
import static io.trivet.server.command.KeyFlag.OW;
import static io.trivet.server.command.KeyFlag.UPDATE;

import io.trivet.server.command.AclCategory;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Token;
import io.trivet.server.dump.Restored;
import io.trivet.server.dump.ValueBuilder;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;

/// RESTORE, and RESTORE-ASKING as which a cluster's MIGRATE sends it: makes a key of a payload.
final class Restore {
  private static final long SECOND_MS = 1000;

  private static final KeyArg KEY = key("key", OW, UPDATE);
  private static final Int64Arg TTL = int64("ttl").atLeast(0, ErrorText.RESTORE_TTL);
  private static final BytesArg PAYLOAD = bytes("serialized-value");
  private static final Token REPLACE = token("REPLACE");
  private static final Token ABSTTL = token("ABSTTL");
  private static final Int64Arg IDLETIME =
      int64("seconds").atLeast(0, ErrorText.RESTORE_IDLETIME).after("IDLETIME");
  private static final Int64Arg FREQ =
      int64("frequency").between(0, 255, ErrorText.RESTORE_FREQ).after("FREQ");

  static final CommandSpec RESTORE =
      declaration("RESTORE")
          .since("2.6.0")
          .group(GENERIC)
          .summary("Makes a key of a payload that DUMP gave, here or at a Redis.")
          .handler(Restore::execute);

  static final CommandSpec RESTORE_ASKING =
      declaration("RESTORE-ASKING")
          .since("3.0.0")
          .group(SERVER)
          .summary("RESTORE, as the MIGRATE of a cluster's node sends it.")
          .flags(ASKING)
          .categories(AclCategory.KEYSPACE)
          .handler(Restore::execute);

  private Restore() {}

  private static CommandSpec.Builder declaration(String name) {
    return CommandSpec.named(name)
        .complexity("O(N), N being the size of the value; O(N log N) for a sorted set")
        .flags(WRITE, DENY_OOM)
        .categories(AclCategory.DANGEROUS)
        .arguments(KEY, TTL, PAYLOAD, REPLACE, ABSTTL, either("use", IDLETIME, FREQ).optional());
  }

  private static Reply execute(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(KEY);
    boolean replaces = txn.type(key) != null;
    if (replaces && !call.has(REPLACE)) {
      throw new CommandError(ErrorText.BUSY_KEY);
    }
    Restored value = ValueBuilder.read(call.get(PAYLOAD), txn);
    long ttl = call.get(TTL);
    long expiresAtMs = call.has(ABSTTL) ? ttl : txn.nowMs() + ttl; // an overflow has passed
    if (ttl != 0 && expiresAtMs <= txn.nowMs()) {
      txn.remove(key);
      txn.raise(KeyEvent.RESTORE, key);
      return Reply.OK;
    }
    value.put(key, ttl == 0 ? KeyspaceTxn.NEVER : expiresAtMs);
    if (replaces && txn.exists(key)) {
      txn.raise(KeyEvent.NEW, key); // Redis deletes the old one first
    }
    txn.raise(KeyEvent.RESTORE, key);
    if (txn.type(key) == null) {
      return Reply.OK; // a hash whose fields were all due
    }
    if (call.has(IDLETIME)) {
      txn.idleMs(key, Math.min(call.get(IDLETIME), Long.MAX_VALUE / SECOND_MS) * SECOND_MS);
    } else if (call.has(FREQ)) {
      txn.frequency(key, (int) call.get(FREQ));
    }
    return Reply.OK;
  }
}
