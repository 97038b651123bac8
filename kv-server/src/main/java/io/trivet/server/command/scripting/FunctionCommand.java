package io.trivet.server.command.scripting;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandGroup.SCRIPTING;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Help;
import io.trivet.server.command.ScriptScope;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.script.Catalog;
import io.trivet.server.script.Library;
import io.trivet.storage.value.Bytes;

/// FUNCTION, the container, with the subcommands that add and remove libraries.
final class FunctionCommand {
  private static final BytesArg NAME = bytes("library-name");

  private static final CommandSpec DELETE =
      FunctionSubcommand.changing("DELETE")
          .summary("Deletes a library with its functions.")
          .arguments(NAME)
          .scriptHandler(FunctionCommand::delete);

  private static final CommandSpec FLUSH =
      FunctionSubcommand.changing("FLUSH")
          .summary("Deletes all libraries.")
          .arguments(oneOf("flush-type", FlushMode.class))
          .freeWords()
          .scriptHandler(FunctionCommand::flush);

  private static final CommandSpec LOAD =
      FunctionSubcommand.changing("LOAD")
          .summary("Adds a library, and replies with its name.")
          .flags(DENY_OOM)
          .arguments(token("REPLACE"), bytes("function-code"))
          .freeWords()
          .scriptHandler(FunctionCommand::load);

  static final CommandSpec SPEC =
      CommandSpec.named("FUNCTION")
          .since("7.0.0")
          .group(SCRIPTING)
          .summary("The commands about libraries of functions.")
          .subcommands(
              DELETE,
              FunctionDump.DUMP,
              FLUSH,
              Help.of("FUNCTION", "7.0.0", SCRIPTING),
              Kill.FUNCTION,
              FunctionList.LIST,
              LOAD,
              FunctionDump.RESTORE,
              FunctionList.STATS)
          .container();

  private FunctionCommand() {}

  private static Reply delete(Call call, ScriptScope scope) {
    Catalog catalog = scope.catalog();
    if (catalog.library(call.get(NAME)) == null) {
      throw new CommandError(ErrorText.LIBRARY_NOT_FOUND);
    }
    scope.store(catalog.without(call.get(NAME)));
    return Reply.OK;
  }

  private static Reply flush(Call call, ScriptScope scope) {
    if (call.words().left() > 1) {
      throw FunctionSubcommand.surplus(call);
    }
    if (!FlushMode.isAllOf(call.words())) {
      throw new CommandError(ErrorText.FUNCTION_FLUSH_MODE);
    }
    scope.store(Catalog.EMPTY);
    return Reply.OK;
  }

  private static Reply load(Call call, ScriptScope scope) {
    CallWords words = call.words();
    boolean replaces = words.left() > 1;
    while (words.left() > 1) {
      if (!words.take("REPLACE")) {
        throw new CommandError(ErrorText.FUNCTION_LOAD_OPTION, words.take());
      }
    }
    Bytes text = words.take();
    Bytes name = Library.nameOf(text);
    Catalog catalog = scope.catalog();
    if (!replaces && catalog.library(name) != null) {
      throw new CommandError(ErrorText.LIBRARY_EXISTS, name);
    }
    scope.store(catalog.with(scope.load(text)));
    return Reply.bulk(name);
  }
}
