package io.trivet.server.command.scripting;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.CommandFlag.BRINGS_SCRIPT;
import static io.trivet.server.command.CommandFlag.FORGETS_SCRIPTS;
import static io.trivet.server.command.CommandFlag.NAMES_SCRIPTS;
import static io.trivet.server.command.CommandFlag.NOSCRIPT;
import static io.trivet.server.command.CommandFlag.STALE;
import static io.trivet.server.command.CommandGroup.SCRIPTING;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Help;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.script.Script;
import io.trivet.server.script.ScriptCache;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.value.Bytes;

/// SCRIPT: the scripts that EVALSHA finds.
final class ScriptCommand {
  private static final BytesArg MODE = bytes("mode").shownAs("YES|SYNC|NO");
  private static final BytesArg ENGINE = bytes("engine").optional();
  private static final BytesArg SHA = bytes("sha1");
  private static final BytesArg TEXT = bytes("script");
  private static final Repeated SHAS = repeated("sha1", bytes("sha1"));

  private static final CommandSpec DEBUG =
      subcommand("DEBUG", "3.2.0")
          .summary("Takes NO; there is no debugger to switch on.")
          .complexity("O(1)")
          .arguments(MODE, ENGINE)
          .surplusError(ErrorText.UNKNOWN_SUBCOMMAND_OR_ARITY)
          .handler(ScriptCommand::debug);

  private static final CommandSpec EXISTS =
      subcommand("EXISTS", "2.6.0")
          .summary("Tells for each SHA-1 whether its script is known.")
          .complexity("O(N), N being the number of scripts asked for")
          .flags(NAMES_SCRIPTS)
          .hints("request_policy:all_shards", "response_policy:agg_logical_and")
          .routing(Routing.of(RequestPolicy.ALL_SHARDS, ResponsePolicy.MIN))
          .arguments(SHAS)
          .handler(ScriptCommand::exists);

  private static final CommandSpec FLUSH =
      subcommand("FLUSH", "2.6.0")
          .summary("Forgets all scripts.")
          .complexity("O(N), N being the number of scripts")
          .flags(FORGETS_SCRIPTS)
          .hints("request_policy:all_nodes", "response_policy:all_succeeded")
          .routing(Routing.of(RequestPolicy.ALL_SHARDS, ResponsePolicy.SAME))
          .history("6.2.0", "The options `ASYNC` and `SYNC`.")
          .arguments(oneOf("flush-type", FlushMode.class))
          .freeWords()
          .handler(ScriptCommand::flush);

  private static final CommandSpec LOAD =
      subcommand("LOAD", "2.6.0")
          .summary("Compiles a script for EVALSHA, and replies with its SHA-1.")
          .complexity("O(N), N being the length of the script")
          .flags(STALE, BRINGS_SCRIPT)
          .hints("request_policy:all_nodes", "response_policy:all_succeeded")
          .routing(Routing.of(RequestPolicy.ALL_SHARDS, ResponsePolicy.SAME))
          .arguments(TEXT)
          .handler(ScriptCommand::load);

  private static final CommandSpec SHOW =
      subcommand("SHOW", "8.0.0")
          .summary("Returns the source of a cached script.")
          .complexity("O(1)")
          .flags(STALE)
          .arguments(SHA)
          .handler(ScriptCommand::show);

  static final CommandSpec SPEC =
      CommandSpec.named("SCRIPT")
          .since("2.6.0")
          .group(SCRIPTING)
          .summary("The commands about Lua scripts.")
          .subcommands(
              DEBUG, EXISTS, FLUSH, Help.of("SCRIPT", "5.0.0", SCRIPTING), Kill.SCRIPT, LOAD, SHOW)
          .container();

  private ScriptCommand() {}

  private static CommandSpec.Builder subcommand(String name, String since) {
    return CommandSpec.named("SCRIPT|" + name).since(since).group(SCRIPTING).flags(NOSCRIPT);
  }

  private static Reply debug(Call call, ServerAccess server) {
    Bytes engine = call.find(ENGINE);
    if (engine != null && !engine.toString().equalsIgnoreCase("lua")) {
      throw new CommandError(ErrorText.SCRIPT_ENGINE, engine);
    }
    CallWords words = call.words();
    if (words.take("NO")) {
      return Reply.OK;
    }
    boolean isOn = words.take("YES") || words.take("SYNC");
    throw new CommandError(isOn ? ErrorText.SCRIPT_NO_DEBUGGER : ErrorText.SCRIPT_DEBUG_MODE);
  }

  private static Reply exists(Call call, ServerAccess server) {
    ScriptCache cache = server.scripts().cache();
    return Reply.array(
        call.all(SHAS).stream().map(sha -> Reply.oneIf(cache.find(sha) != null)).toList());
  }

  private static Reply flush(Call call, ServerAccess server) {
    if (!FlushMode.isAllOf(call.words())) {
      throw new CommandError(ErrorText.SCRIPT_FLUSH_MODE);
    }
    server.scripts().cache().flush();
    server.scripts().interpreters().trim();
    return Reply.OK;
  }

  private static Reply load(Call call, ServerAccess server) {
    return Reply.bulk(server.scripts().cache().load(call.get(TEXT)).name());
  }

  private static Reply show(Call call, ServerAccess server) {
    Script script = server.scripts().cache().find(call.get(SHA));
    if (script == null) {
      throw new CommandError(ErrorText.NO_SCRIPT_TO_SHOW);
    }
    return Reply.bulk(script.text());
  }
}
