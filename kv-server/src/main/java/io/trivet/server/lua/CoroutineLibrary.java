package io.trivet.server.lua;

/// `coroutine.resume` and `coroutine.wrap`. Lua's own would catch the end of a run, and grow the
/// stack of a coroutine outside of any protection.
///
/// Threads: the interpreter's.
final class CoroutineLibrary {
  private static final int YIELDED = 1;

  private final LuaState state;
  private final LuaStack lua;
  private final int wrapped;

  CoroutineLibrary(LuaState state) {
    this.state = state;
    this.lua = state.stack();
    this.wrapped = state.register(this::resumeWrapped);
  }

  /// Puts the functions into the table on top, which has Lua's own.
  void install() {
    state.define("resume", this::resume);
    state.define("wrap", this::wrap);
  }

  private int resume() {
    state.arguments().check(lua.type(1) == LuaType.THREAD, 1, "coroutine expected");
    lua.pushBoolean(transfer(coroutineAt(1), lua.top() - 1));
    lua.insert(2);
    return lua.top() - 1;
  }

  private int wrap() {
    boolean isLua = lua.type(1) == LuaType.FUNCTION && !lua.isNative(1);
    state.arguments().check(isLua, 1, "Lua function expected");
    state.allocator().requireRoom(0);
    long coroutine = CFunction.NEWTHREAD.call(lua.thread(), 0, 0, 0);
    lua.pushCopy(1);
    move(lua.thread(), coroutine, 1);
    state.pushBuiltin(wrapped, 1);
    return 1;
  }

  private int resumeWrapped() {
    if (transfer(coroutineAt(LuaStack.upvalue(1)), lua.top())) {
      return lua.top();
    }
    throw lua.isText(-1) ? LuaError.of(lua.string(-1)) : LuaError.onTop();
  }

  /// Replaces `count` arguments by what `coroutine` yields or returns, or else by its error and is
  /// false.
  private boolean transfer(long coroutine, int count) {
    String status = status(coroutine);
    if (!status.equals("suspended")) {
      lua.pop(count);
      lua.push("cannot resume " + status + " coroutine");
      return false;
    }
    if ((int) CFunction.CHECKSTACK.call(coroutine, count, 0, 0) == 0) {
      throw LuaError.of("too many arguments to resume");
    }
    move(lua.thread(), coroutine, count);
    boolean isWell = state.resume(coroutine, count);
    int results = isWell ? topOf(coroutine) : 1;
    if (!lua.hasRoom(results + 1)) {
      CFunction.SETTOP.quick(coroutine, -results - 1, 0, 0);
      throw LuaError.of("too many results to resume");
    }
    move(coroutine, lua.thread(), results);
    return isWell;
  }

  private String status(long coroutine) {
    int status = (int) CFunction.STATUS.quick(coroutine, 0, 0, 0);
    if (coroutine == lua.thread()) {
      return "running";
    }
    if (status != 0) {
      return status == YIELDED ? "suspended" : "dead";
    }
    if (state.frames().hasAny(coroutine)) {
      return "normal";
    }
    return topOf(coroutine) == 0 ? "dead" : "suspended";
  }

  private long coroutineAt(int index) {
    return CFunction.TOTHREAD.quick(lua.thread(), index, 0, 0);
  }

  private static int topOf(long coroutine) {
    return LuaStack.topOf(coroutine);
  }

  private static void move(long source, long target, int count) {
    CFunction.XMOVE.quick(source, target, count, 0);
  }
}
