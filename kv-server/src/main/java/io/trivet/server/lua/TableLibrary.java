package io.trivet.server.lua;

/// The functions of `table` that write past metatables, or whose loops no hook would interrupt: the
/// length of a table of thirty elements can be a billion.
///
/// Threads: the interpreter's.
final class TableLibrary {
  private final LuaState state;
  private final LuaStack lua;
  private final Arguments arguments;
  private final ReadOnlyTables readOnly;
  private final int lessThan;
  private final int relay;

  TableLibrary(LuaState state, ReadOnlyTables readOnly) {
    this.state = state;
    this.lua = state.stack();
    this.arguments = state.arguments();
    this.readOnly = readOnly;
    this.lessThan = state.register(this::lessThan);
    this.relay = state.register(this::callUpvalue);
  }

  /// Puts the functions into the table on top, which has Lua's own.
  void install() {
    state.define("insert", this::insert);
    state.define("remove", this::remove);
    wrap("sort", this::sort);
    wrap("foreach", this::iterate);
    wrap("foreachi", this::iterate);
  }

  private void wrap(String name, Builtin wrapper) {
    lua.get(-1, name);
    state.pushBuiltin(state.register(wrapper), 1);
    lua.set(-2, name);
  }

  private int insert() {
    arguments.require(1, LuaType.TABLE);
    int count = lua.top();
    if (count != 2 && count != 3) {
      throw LuaError.of("wrong number of arguments to 'insert'");
    }
    readOnly.requireWritable(1);
    int end = lua.length(1) + 1;
    int position = count == 2 ? end : (int) arguments.integer(2);
    for (int i = end; i > position; i--) {
      move(i - 1, i);
    }
    lua.set(1, position);
    return 0;
  }

  private int remove() {
    arguments.require(1, LuaType.TABLE);
    int last = lua.length(1);
    int position = (int) arguments.integerOr(2, last);
    if (position < 1 || position > last) {
      return 0;
    }
    lua.get(1, position);
    for (int i = position; i < last; i++) {
      move(i + 1, i);
    }
    lua.pushNil();
    lua.set(1, last);
    return 1;
  }

  private void move(int source, int target) {
    state.run().spend(4);
    lua.get(1, source);
    lua.set(1, target);
  }

  /// Lua's own does the sorting, so equal elements end up as in Redis. A view is empty to it.
  private int sort() {
    arguments.require(1, LuaType.TABLE);
    if (lua.isNil(2)) {
      lua.setTop(1);
      state.pushBuiltin(lessThan, 0);
      callUpvalue();
    } else {
      iterate();
    }
    return 0;
  }

  /// Calls Lua's own function with a table and a callback, each call of which is seen by the count
  /// of instructions or of builtins.
  private int iterate() {
    arguments.require(1, LuaType.TABLE);
    arguments.require(2, LuaType.FUNCTION);
    lua.setTop(2);
    if (lua.isNative(2)) {
      state.pushBuiltin(relay, 1);
    }
    return callUpvalue();
  }

  private int callUpvalue() {
    lua.pushCopy(LuaStack.upvalue(1));
    lua.insert(1);
    state.call(lua.top() - 1, LuaState.ALL_RESULTS);
    return lua.top();
  }

  /// The operator `<`.
  private int lessThan() {
    LuaType left = lua.type(1);
    LuaType right = lua.type(2);
    if (left == right && lua.isText(1)) {
      state.run().spend(left == LuaType.STRING ? lua.length(1) / 16 : 0);
      lua.pushBoolean((int) CFunction.LESSTHAN.call(lua.thread(), 1, 2, 0) != 0);
      return 1;
    }
    if (left == right
        && lua.pushMetafield(1, "__lt")
        && lua.pushMetafield(2, "__lt")
        && (int) CFunction.RAWEQUAL.quick(lua.thread(), 3, 4, 0) != 0) {
      lua.pushCopy(1);
      lua.pushCopy(2);
      state.call(2, 1);
      return 1;
    }
    throw LuaError.plain(
        "attempt to compare "
            + (left == right ? "two " + left + " values" : left + " with " + right));
  }
}
