package io.trivet.server.lua;

import io.trivet.server.bytes.Float64Text;
import io.trivet.server.config.CompatibleVersions;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// The table `redis`, which Valkey also calls `server`.
///
/// Threads: the interpreter's.
final class RedisLibrary {
  private static final List<String> LOG_LEVELS = List.of("DEBUG", "VERBOSE", "NOTICE", "WARNING");
  private static final int TO_LOG = 1;
  private static final int TO_REPLICAS = 2;

  private final LuaState state;
  private final LuaStack lua;
  private final ReplyToLua replies;

  RedisLibrary(LuaState state) {
    this.state = state;
    this.lua = state.stack();
    this.replies = new ReplyToLua(state);
  }

  /// Pushes a table with what a library has while it is loaded, but for `register_function`.
  void pushForLoading() {
    lua.pushTable(0);
    state.define("log", this::log);
    for (int level = 0; level < LOG_LEVELS.size(); level++) {
      constant("LOG_" + LOG_LEVELS.get(level), level);
    }
    version("REDIS_VERSION", CompatibleVersions.REDIS);
    version("VALKEY_VERSION", CompatibleVersions.VALKEY);
    lua.push("valkey");
    lua.set(-2, "SERVER_NAME");
  }

  private void version(String name, String text) {
    int number = 0;
    for (String part : text.split("\\.", -1)) {
      number = number << 8 | Integer.parseInt(part);
    }
    constant(name + "_NUM", number);
    lua.push(text);
    lua.set(-2, name);
  }

  /// Pushes the table that functions have.
  void pushForFunctions() {
    pushForLoading();
    state.define("call", () -> execute(true));
    state.define("pcall", () -> execute(false));
    state.define("error_reply", () -> reply(true));
    state.define("status_reply", () -> reply(false));
    state.define("sha1hex", this::sha1Hex);
    state.define("setresp", this::setResp);
    state.define("acl_check_cmd", this::checkPermission);
    state.define("set_repl", this::setReplication);
    constant("REPL_NONE", 0);
    constant("REPL_AOF", TO_LOG);
    constant("REPL_SLAVE", TO_REPLICAS);
    constant("REPL_REPLICA", TO_REPLICAS);
    constant("REPL_ALL", TO_LOG | TO_REPLICAS);
  }

  /// Pushes the table that scripts of EVAL have. What it has more answers as in a Redis that
  /// replicates effects and has no debugger attached.
  void pushForScripts() {
    pushForFunctions();
    state.define("replicate_commands", () -> answer(true));
    state.define("breakpoint", () -> answer(false));
    state.define("debug", () -> 0);
  }

  /// An error that is a table, as those of `redis` are.
  LuaError failure(String message) {
    replies.pushError("ERR " + message);
    return LuaError.onTop();
  }

  private void constant(String name, int value) {
    lua.pushNumber(value);
    lua.set(-2, name);
  }

  private int answer(boolean value) {
    lua.pushBoolean(value);
    return 1;
  }

  private int execute(boolean raises) {
    List<Bytes> command = takeCommand();
    boolean hasFailed = command.isEmpty();
    if (!hasFailed) {
      Run run = state.run();
      run.spend(1000);
      Reply reply = run.host().execute(command, run.protocol());
      replies.push(reply, run.protocol() == 3);
      hasFailed = reply instanceof Reply.Failure;
    }
    if (hasFailed && raises) {
      throw LuaError.onTop();
    }
    return 1;
  }

  /// Takes all arguments. If they are no command the result is empty, and an error is pushed.
  private List<Bytes> takeCommand() {
    int count = lua.top();
    List<Bytes> command = new ArrayList<>(count);
    for (int i = 1; i <= count; i++) {
      LuaType type = lua.type(i);
      if (type == LuaType.STRING) {
        command.add(lua.bytes(i));
      } else if (type == LuaType.NUMBER) {
        // With all its digits, of which Lua would write 14; and -0 is 0.
        command.add(Float64Text.formatBytes(lua.number(i) + 0.0));
      } else {
        replies.pushError("ERR Lua redis lib command arguments must be strings or integers");
        command.clear();
        return command;
      }
    }
    lua.setTop(0);
    if (count == 0) {
      replies.pushError("ERR Please specify at least one argument for this redis lib call");
    }
    return command;
  }

  private int reply(boolean isError) {
    if (lua.top() != 1 || lua.type(1) != LuaType.STRING) {
      replies.pushError("ERR wrong number or type of arguments");
    } else if (isError) {
      String line = lua.string(1);
      replies.pushError(line.startsWith("-") ? line.substring(1) : line);
    } else {
      replies.wrap("ok");
    }
    return 1;
  }

  private int sha1Hex() {
    if (lua.top() != 1) {
      throw failure("wrong number of arguments");
    }
    Bytes text = lua.bytes(1);
    state.run().spend(text.length());
    lua.push(Interpreter.sha1Hex(text));
    return 1;
  }

  private int setResp() {
    if (lua.top() != 1) {
      throw failure("redis.setresp() requires one argument.");
    }
    long version = lua.integer(1);
    if (version != 2 && version != 3) {
      throw failure("RESP version must be 2 or 3.");
    }
    state.run().protocol((int) version);
    return 0;
  }

  private int checkPermission() {
    List<Bytes> command = takeCommand();
    if (command.isEmpty()) {
      throw LuaError.onTop();
    }
    return switch (state.run().host().permission(command)) {
      case GRANTED -> answer(true);
      case DENIED -> answer(false);
      case UNKNOWN_COMMAND -> throw failure("Invalid command passed to redis.acl_check_cmd()");
    };
  }

  private int setReplication() {
    if (lua.top() != 1) {
      throw failure("redis.set_repl() requires one argument.");
    }
    long targets = lua.integer(1);
    if ((targets & ~(TO_LOG | TO_REPLICAS)) != 0) {
      throw failure(
          "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
    }
    String refusal = state.run().host().replicate((int) targets);
    if (refusal != null) {
      replies.pushError(refusal);
      throw LuaError.onTop();
    }
    return 0;
  }

  private int log() {
    int count = lua.top();
    if (count < 2) {
      throw failure("redis.log() requires two arguments or more.");
    }
    if (!lua.isNumeric(1)) {
      throw failure("First argument must be a number (log level).");
    }
    long level = lua.integer(1);
    if (level < 0 || level >= LOG_LEVELS.size()) {
      throw failure("Invalid debug level.");
    }
    Output message = new Output(state);
    for (int i = 2; i <= count; i++) {
      if (lua.isText(i)) {
        message.add(i > 2 ? " " : "");
        message.add(lua.text(i));
      }
    }
    message.push();
    state.run().host().log((int) level, lua.bytes(-1));
    return 0;
  }
}
