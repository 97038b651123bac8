package io.trivet.server.lua;

/// The global functions that cannot stay as Lua has them: those that catch errors, load code or
/// pass by metatables, and `unpack`.
///
/// Threads: the interpreter's.
final class BaseLibrary {
  private final LuaState state;
  private final LuaStack lua;
  private final Arguments arguments;
  private final ReadOnlyTables readOnly;
  private final SourceCompiler compiler;

  BaseLibrary(LuaState state, ReadOnlyTables readOnly, SourceCompiler compiler) {
    this.state = state;
    this.lua = state.stack();
    this.arguments = state.arguments();
    this.readOnly = readOnly;
    this.compiler = compiler;
  }

  /// Puts the functions into the table on top, which has Lua's own.
  void install() {
    state.define("pcall", this::pcall);
    state.define("xpcall", this::xpcall);
    state.define("loadstring", this::loadString);
    state.define("load", this::load);
    state.define("rawget", this::rawGet);
    state.define("rawset", this::rawSet);
    state.define("setmetatable", this::setMetatable);
    state.define("unpack", this::unpack);
    lua.get(-1, "next");
    state.pushBuiltin(state.register(this::pairs), 1);
    lua.set(-2, "pairs");
  }

  /// Of an error table it gives the text, as scripts from before Redis 7 expect.
  private int pcall() {
    arguments.requireAny(1);
    lua.pushBoolean(true);
    lua.insert(1);
    if (state.attempt(lua.top() - 2, LuaState.ALL_RESULTS)) {
      return lua.top();
    }
    if (lua.type(2) == LuaType.TABLE) {
      lua.get(2, "err");
      if (lua.isText(3)) {
        lua.replace(2);
      }
    }
    return failed();
  }

  /// The handler runs after the stack is unwound. Before, no hook could stop it, and without the
  /// library `debug` it has nothing to look at there.
  private int xpcall() {
    arguments.requireAny(2);
    lua.setTop(2);
    lua.pushBoolean(true);
    lua.pushCopy(1);
    if (state.attempt(0, LuaState.ALL_RESULTS)) {
      return lua.top() - 2;
    }
    lua.remove(3);
    if (!state.attempt(1, 1)) {
      lua.pop(1);
      lua.push("error in error handling");
    }
    return failed();
  }

  private int failed() {
    lua.pushBoolean(false);
    lua.replace(1);
    return lua.top();
  }

  private int loadString() {
    arguments.text(1);
    return compile(1, lua.isNil(2) ? 1 : 2);
  }

  /// Reads all pieces first, so that no script runs while the parser does.
  private int load() {
    arguments.require(1, LuaType.FUNCTION);
    lua.setTop(2);
    if (lua.isNil(2)) {
      lua.push("=(load)");
      lua.replace(2);
    }
    Output source = new Output(state);
    while (true) {
      state.run().spend(100);
      lua.pushCopy(1);
      if (!state.attempt(0, 1)) {
        return nilAndMessage();
      }
      if (!lua.isNil(3) && !lua.isText(3)) {
        lua.push(state.frames().placeOfCall() + "reader function must return a string");
        return nilAndMessage();
      }
      Text piece = lua.text(3);
      if (piece.length() == 0) {
        source.push();
        return compile(4, 2);
      }
      source.add(piece);
      lua.pop(1);
    }
  }

  private int compile(int source, int name) {
    arguments.text(name);
    state.run().spend(10L * lua.text(source).length());
    return compiler.compile(source, name) ? 1 : nilAndMessage();
  }

  private int nilAndMessage() {
    lua.pushNil();
    lua.insert(-2);
    return 2;
  }

  private int rawGet() {
    arguments.require(1, LuaType.TABLE);
    arguments.requireAny(2);
    lua.setTop(2);
    readOnly.unveil(1);
    lua.get(1);
    return 1;
  }

  private int rawSet() {
    arguments.require(1, LuaType.TABLE);
    arguments.requireAny(2);
    arguments.requireAny(3);
    readOnly.requireWritable(1);
    lua.setTop(3);
    lua.set(1);
    return 1;
  }

  private int setMetatable() {
    arguments.require(1, LuaType.TABLE);
    LuaType type = lua.type(2);
    arguments.check(type == LuaType.NIL || type == LuaType.TABLE, 2, "nil or table expected");
    readOnly.requireWritable(1);
    if (lua.pushMetafield(1, "__metatable")) {
      throw LuaError.of("cannot change a protected metatable");
    }
    lua.setTop(2);
    lua.setMetatable(1);
    return 1;
  }

  private int pairs() {
    arguments.require(1, LuaType.TABLE);
    readOnly.unveil(1);
    lua.pushCopy(LuaStack.upvalue(1));
    lua.pushCopy(1);
    lua.pushNil();
    return 3;
  }

  /// Lua's own counts the results in an `int` that overflows (CVE-2025-46817).
  private int unpack() {
    arguments.require(1, LuaType.TABLE);
    int first = (int) arguments.integerOr(2, 1);
    int last = (int) arguments.integerOr(3, lua.length(1));
    long count = Math.max(0, (long) last - first + 1);
    if (count > Integer.MAX_VALUE || !lua.hasRoom((int) count)) {
      throw LuaError.of("too many results to unpack");
    }
    for (int i = 0; i < count; i++) {
      lua.get(1, first + i);
    }
    return (int) count;
  }
}
