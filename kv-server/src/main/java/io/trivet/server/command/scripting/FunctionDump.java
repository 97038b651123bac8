package io.trivet.server.command.scripting;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.CommandFlag.DENY_OOM;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ScriptScope;
import io.trivet.server.dump.Payload;
import io.trivet.server.rdb.RdbOpcode;
import io.trivet.server.rdb.RdbReader;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.script.Catalog;
import io.trivet.server.script.Library;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.Arrays;

/// FUNCTION DUMP and FUNCTION RESTORE, with the payload of Redis: for each library an opcode and
/// its text.
final class FunctionDump {
  private enum Policy {
    FLUSH,
    APPEND,
    REPLACE
  }

  /// The opcode of release candidates of Redis 7.0.
  private static final int EARLY_FUNCTION = 246;

  static final CommandSpec DUMP =
      FunctionSubcommand.reading("DUMP")
          .summary("Replies with all libraries as one payload.")
          .scriptHandler(FunctionDump::dump);

  static final CommandSpec RESTORE =
      FunctionSubcommand.changing("RESTORE")
          .summary("Adds the libraries of a payload, all or none.")
          .flags(DENY_OOM)
          .arguments(bytes("serialized-value"), oneOf("policy", Policy.class))
          .freeWords()
          .scriptHandler(FunctionDump::restore);

  private FunctionDump() {}

  private static Reply dump(Call call, ScriptScope scope) {
    Catalog catalog = scope.catalog();
    return Reply.bulk(
        Payload.seal(writer -> {
          for (Library library : catalog.libraries()) {
            writer.octet(RdbOpcode.LIBRARY);
            writer.string(library.text());
          }
        }));
  }

  private static Reply restore(Call call, ScriptScope scope) {
    CallWords words = call.words();
    Bytes payload = words.take();
    if (words.left() > 1) {
      throw FunctionSubcommand.surplus(call);
    }
    Policy policy = words.left() == 0 ? Policy.APPEND : policy(words);
    Catalog restored = Payload.read(payload, (body, _) -> read(body, scope));
    Catalog present = policy == Policy.FLUSH ? Catalog.EMPTY : scope.catalog();
    for (Library library : restored.libraries()) {
      if (policy == Policy.APPEND && present.library(library.name()) != null) {
        throw new CommandError(ErrorText.FUNCTION_RESTORE_EXISTS, library.name());
      }
    }
    scope.store(present.with(restored));
    return Reply.OK;
  }

  private static Policy policy(CallWords words) {
    return Arrays.stream(Policy.values())
        .filter(policy -> words.take(policy.name()))
        .findFirst()
        .orElseThrow(() -> new CommandError(ErrorText.FUNCTION_RESTORE_POLICY));
  }

  private static Catalog read(RdbReader reader, ScriptScope scope) throws IOException {
    Catalog catalog = Catalog.EMPTY;
    while (!reader.isAtEnd()) {
      int opcode = reader.octet();
      if (opcode != RdbOpcode.LIBRARY) {
        throw new CommandError(
            opcode == EARLY_FUNCTION
                ? ErrorText.FUNCTION_RESTORE_PRE_GA
                : ErrorText.FUNCTION_RESTORE_TYPE);
      }
      Library library = scope.load(reader.string());
      if (catalog.library(library.name()) != null) {
        throw new CommandError(ErrorText.LIBRARY_EXISTS, library.name());
      }
      catalog = catalog.with(library);
    }
    return catalog;
  }
}
