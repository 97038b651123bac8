package io.trivet.server.command.generic;

import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.GENERIC;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RO;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.dump.ValueWriter;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.KeyspaceTxn;

/// DUMP: a value in Redis's own serialization, without its expiry.
final class Dump {
  private static final KeyArg KEY = key("key", RO, ACCESS);

  static final CommandSpec SPEC =
      CommandSpec.named("DUMP")
          .since("2.6.0")
          .group(GENERIC)
          .summary("Returns a value as a payload that RESTORE takes, here or at a Redis.")
          .complexity("O(N), N being the size of the value")
          .hints("nondeterministic_output")
          .flags(READONLY)
          .arguments(KEY)
          .handler(Dump::execute);

  private Dump() {}

  private static Reply execute(Call call, KeyspaceTxn txn) {
    return Reply.bulkOrAbsent(ValueWriter.dump(call.get(KEY), txn));
  }
}
