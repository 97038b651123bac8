package io.trivet.server.lua;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The table `cjson`, as Lua CJSON 2.1 defines it. What a script sets lasts for its run.
///
/// Threads: the interpreter's.
final class JsonLibrary {
  private static final List<String> SWITCH = List.of("off", "on");
  private static final List<String> SWITCH_OR_NULL = List.of("off", "on", "null");

  private final LuaState state;
  private final LuaStack lua;
  private final Arguments arguments;
  private final JsonWriter writer;
  private final Map<String, Integer> builtins = new LinkedHashMap<>();
  private long sharedSettings;

  JsonLibrary(LuaState state) {
    this.state = state;
    this.lua = state.stack();
    this.arguments = state.arguments();
    this.writer = new JsonWriter(state);
    builtins.put("encode", state.register(this::encode));
    builtins.put("decode", state.register(this::decode));
    builtins.put("new", state.register(this::create));
    builtins.put("encode_sparse_array", state.register(this::sparseArray));
    setter("encode_max_depth", JsonOption.ENCODE_DEPTH, o -> range(o, 1, 1, Integer.MAX_VALUE));
    setter("decode_max_depth", JsonOption.DECODE_DEPTH, o -> range(o, 1, 1, Integer.MAX_VALUE));
    setter("encode_number_precision", JsonOption.PRECISION, o -> range(o, 1, 1, 14));
    setter("encode_keep_buffer", JsonOption.KEEP_BUFFER, o -> choice(o, SWITCH));
    setter(
        "encode_invalid_numbers",
        JsonOption.ENCODE_INVALID_NUMBERS,
        o -> choice(o, SWITCH_OR_NULL));
    setter("decode_invalid_numbers", JsonOption.DECODE_INVALID_NUMBERS, o -> choice(o, SWITCH));
  }

  private void setter(String name, JsonOption option, Consumer<JsonOption> exchange) {
    Builtin builtin =
        () -> {
          expect(1);
          exchange.accept(option);
          return 1;
        };
    builtins.put(name, state.register(builtin));
  }

  /// Makes the table on top the `cjson` of all scripts.
  void install() {
    sharedSettings = fill();
  }

  void beforeRun() {
    JsonOption.reset(sharedSettings);
  }

  private int create() {
    lua.pushTable(0);
    fill();
    return 1;
  }

  /// Fills the table on top, and tells where its settings are.
  private long fill() {
    long settings = CFunction.NEWUSERDATA.call(lua.thread(), JsonOption.BYTES, 0, 0);
    JsonOption.reset(settings);
    builtins.forEach((name, identity) -> {
      lua.pushCopy(-1);
      state.pushBuiltin(identity, 1);
      lua.set(-3, name);
    });
    lua.pop(1);
    lua.pushPointer(0);
    lua.set(-2, "null");
    lua.push("cjson");
    lua.set(-2, "_NAME");
    lua.push("2.1.0");
    lua.set(-2, "_VERSION");
    return settings;
  }

  private int encode() {
    arguments.check(lua.top() == 1, 1, "expected 1 argument");
    writer.pushText(1, settings());
    return 1;
  }

  private int decode() {
    arguments.check(lua.top() == 1, 1, "expected 1 argument");
    new JsonReader(state, arguments.text(1), settings()).push();
    return 1;
  }

  private int sparseArray() {
    expect(3);
    choice(JsonOption.SPARSE_AS_OBJECT, SWITCH);
    range(JsonOption.SPARSE_RATIO, 2, 0, Integer.MAX_VALUE);
    range(JsonOption.SPARSE_SAFE, 3, 0, Integer.MAX_VALUE);
    return 3;
  }

  private void expect(int count) {
    arguments.check(lua.top() <= count, count + 1, "found too many arguments");
    lua.setTop(count);
  }

  /// Sets `option` if there is such an `argument`, and pushes its value.
  private void range(JsonOption option, int argument, int least, int most) {
    int value = (int) arguments.integerOr(argument, option.get(settings()));
    arguments.check(
        value >= least && value <= most, 1, "expected integer between " + least + " and " + most);
    option.set(settings(), value);
    lua.pushNumber(value);
  }

  /// Sets `option` if there is an argument, and pushes its value.
  private void choice(JsonOption option, List<String> words) {
    if (lua.type(1) == LuaType.BOOLEAN) {
      option.set(settings(), lua.isTrue(1) ? 1 : 0);
    } else if (!lua.isNil(1)) {
      option.set(settings(), arguments.choice(1, words));
    }
    int value = option.get(settings());
    if (value < SWITCH.size()) {
      lua.pushBoolean(value == 1);
    } else {
      lua.push(words.get(value));
    }
  }

  private long settings() {
    return lua.pointer(LuaStack.upvalue(1));
  }
}
