package io.trivet.server.command.scripting;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.keys;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.CommandFlag.MAY_REPLICATE;
import static io.trivet.server.command.CommandFlag.NOSCRIPT;
import static io.trivet.server.command.CommandFlag.NO_MANDATORY_KEYS;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandFlag.SKIP_MONITOR;
import static io.trivet.server.command.CommandFlag.STALE;
import static io.trivet.server.command.CommandGroup.SCRIPTING;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RO;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;
import static io.trivet.server.command.ShardStrategy.Plain.SCRIPT;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.ScriptRunner;
import io.trivet.server.command.ScriptScope;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.script.Script;
import io.trivet.server.script.ScriptCache;
import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// EVAL, EVALSHA, FCALL and their read-only forms: they differ in how the script is named.
final class Eval {

  /// How the first argument names a script.
  private enum Naming {
    TEXT("script", "Runs a Lua script"),
    SHA("sha1", "Runs a Lua script that is known by its SHA-1"),
    FUNCTION("function", "Calls a function");

    private final String argument;
    private final String summary;

    Naming(String argument, String summary) {
      this.argument = argument;
      this.summary = summary;
    }
  }

  static final CommandSpec EVAL = declare("EVAL", "2.6.0", Naming.TEXT, true);
  static final CommandSpec EVAL_RO = declare("EVAL_RO", "7.0.0", Naming.TEXT, false);
  static final CommandSpec EVALSHA = declare("EVALSHA", "2.6.0", Naming.SHA, true);
  static final CommandSpec EVALSHA_RO = declare("EVALSHA_RO", "7.0.0", Naming.SHA, false);
  static final CommandSpec FCALL = declare("FCALL", "7.0.0", Naming.FUNCTION, true);
  static final CommandSpec FCALL_RO = declare("FCALL_RO", "7.0.0", Naming.FUNCTION, false);

  private Eval() {}

  private static CommandSpec declare(String name, String since, Naming naming, boolean mayWrite) {
    BytesArg script = bytes(naming.argument);
    Int64Arg count =
        int64("numkeys")
            .orError(
                naming == Naming.FUNCTION ? ErrorText.FUNCTION_KEY_COUNT : ErrorText.NOT_AN_INTEGER)
            .atLeast(0, ErrorText.SCRIPT_KEYS_NEGATIVE);
    Repeated keys =
        (mayWrite ? keys("key", RW, ACCESS, UPDATE) : keys("key", RO, ACCESS))
            .countedBy(count, ErrorText.SCRIPT_KEYS_TOO_MANY)
            .optional();
    Repeated arguments = repeated("arg", bytes("arg")).optional();
    CommandSpec.Builder builder = CommandSpec.named(name);
    builder.flags(
        switch (naming) {
          case TEXT -> CommandFlag.BRINGS_SCRIPT;
          case SHA -> CommandFlag.NAMES_SCRIPTS;
          case FUNCTION -> CommandFlag.USES_LIBRARIES;
        });
    return builder
        .since(since)
        .group(SCRIPTING)
        .summary(naming.summary + (mayWrite ? "." : ", which may only read."))
        .complexity("That of the script")
        .flags(
            NOSCRIPT, SKIP_MONITOR, NO_MANDATORY_KEYS, STALE, mayWrite ? MAY_REPLICATE : READONLY)
        .arguments(script, count, keys, arguments)
        .acrossShards(SCRIPT)
        .scriptHandler(new Runner(naming, script, keys, arguments));
  }

  private record Runner(Naming naming, BytesArg name, Repeated keys, Repeated arguments)
      implements ScriptRunner {
    @Override
    public Script script(Call call, ScriptScope scope) {
      return find(naming, call.get(name), scope);
    }

    @Override
    public Reply execute(Call call, ScriptScope scope) {
      return scope.run(script(call, scope), call.all(keys), call.all(arguments));
    }
  }

  private static Script find(Naming naming, Bytes word, ScriptScope scope) {
    ScriptCache cache = scope.server().scripts().cache();
    return switch (naming) {
      case TEXT -> cache.evaluated(word);
      case SHA -> found(cache.find(word), ErrorText.NO_SCRIPT);
      case FUNCTION -> found(scope.catalog().function(word), ErrorText.FUNCTION_NOT_FOUND);
    };
  }

  private static Script found(@Nullable Script script, ErrorText missing) {
    if (script == null) {
      throw new CommandError(missing);
    }
    return script;
  }
}
