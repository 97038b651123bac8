package io.trivet.server.lua;

import java.util.List;

/// Lua's garbage collector, and `collectgarbage`, whose settings last for one run.
///
/// Threads: the interpreter's.
final class Collector {

  /// In the order of their numbers in `lua_gc`, which has one more that scripts cannot name.
  private static final List<String> REQUESTS =
      List.of("stop", "restart", "collect", "count", "\0", "step", "setpause", "setstepmul");

  private static final int STOP = 0;
  private static final int RESTART = 1;
  private static final int COLLECT = 2;
  private static final int COUNT = 3;
  private static final int STEP = 5;
  private static final int SET_PAUSE = 6;
  private static final int SET_STEP = 7;
  private static final int USUAL_PERCENT = 200;

  /// Less garbage than this is left to the collector's own pace.
  private static final long NEGLIGIBLE_BYTES = 4 << 20;

  private final LuaState state;
  private final LuaStack lua;
  private boolean isAdjusted;
  private long liveBytes;

  Collector(LuaState state) {
    this.state = state;
    this.lua = state.stack();
  }

  /// `collectgarbage`.
  int collectGarbage() {
    int request = lua.isNil(1) ? COLLECT : state.arguments().choice(1, REQUESTS);
    int value = (int) state.arguments().integerOr(2, 0);
    if (request == COUNT) {
      lua.pushNumber(state.allocator().usedBytes() / 1024.0);
      return 1;
    }
    isAdjusted = true;
    state.run().spend(state.allocator().usedBytes());
    int result = ask(request, value);
    if (request == STEP) {
      lua.pushBoolean(result != 0);
    } else {
      lua.pushNumber(result);
    }
    return 1;
  }

  /// Makes the step that keys and arguments have made due. Inside the run each block that it frees
  /// would be a call from C to Java.
  void beforeRun() {
    if (Structures.isStepDue(Structures.global(lua.thread()))) {
      ask(STEP, 0);
    }
  }

  /// Takes back what a run has set, and frees what a large one has left: the next would have to pay
  /// for it, and there may be no next.
  void afterRun() {
    if (isAdjusted) {
      isAdjusted = false;
      ask(SET_PAUSE, USUAL_PERCENT);
      ask(SET_STEP, USUAL_PERCENT);
      ask(RESTART, 0);
    }
    Allocator allocator = state.allocator();
    long tolerated = Math.min(NEGLIGIBLE_BYTES + liveBytes, allocator.limitBytes() / 4);
    long usedBytes = allocator.usedBytes();
    if (usedBytes - liveBytes > tolerated || state.pace().isWorthCollecting(usedBytes)) {
      ask(COLLECT, 0);
      liveBytes = allocator.usedBytes();
      state.pace().reset(Structures.longestString(Structures.global(lua.thread())));
    }
  }

  /// What the last collection of [#afterRun] has left.
  long liveBytes() {
    return liveBytes;
  }

  void stop() {
    ask(STOP, 0);
  }

  void restart() {
    ask(RESTART, 0);
  }

  private int ask(int request, int value) {
    return (int) CFunction.GC.call(lua.thread(), request, value, 0);
  }
}
