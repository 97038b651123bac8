package io.trivet.server.lua;

import io.trivet.server.lua.ChunkCache.LibraryFunction;
import io.trivet.storage.value.Bytes;
import java.util.List;

/// All that scripts can reach: their global variables, none of which they can change.
///
/// There are three sets of them: for scripts of EVAL, for functions, and for a library while it is
/// loaded. Libraries see the last two through one view, so a callback has more than the code that
/// registered it.
///
/// Threads: the interpreter's.
final class Sandbox {

  /// Of Lua's base library. Userdata of `newproxy` could have `__gc`, which would run a script in
  /// the middle of anything.
  private static final List<String> WITHHELD = List.of("dofile", "loadfile", "print", "newproxy");

  private final LuaState state;
  private final LuaStack lua;
  private final ReadOnlyTables readOnly;
  private final Collector collector;
  private final SourceCompiler compiler;
  private final RandomLibrary random;
  private final JsonLibrary json;
  private final Registrations registrations;
  private final GlobalList keysOfScript;
  private final GlobalList argumentsOfScript;
  private final KeptLists keysOfFunction;
  private final KeptLists argumentsOfFunction;

  // References of kept tables.
  private final int scriptView;
  private final int functionGlobals;
  private final int loadingGlobals;
  private final int olderLoadingGlobals;
  private final int libraryView;

  /// What that view shows.
  private int shownToLibraries;

  Sandbox(LuaState state) {
    this.state = state;
    lua = state.stack();
    readOnly = new ReadOnlyTables(state);
    collector = new Collector(state);
    compiler = new SourceCompiler(state, collector);
    random = new RandomLibrary(state);
    json = new JsonLibrary(state);
    RedisLibrary redis = new RedisLibrary(state);
    registrations = new Registrations(state, redis);

    pushSharedGlobals();
    scriptView = keepViewOfCopy(redis::pushForScripts);
    int scriptGlobals = lua.keep();
    keysOfScript = new GlobalList(state, scriptGlobals, "KEYS");
    argumentsOfScript = new GlobalList(state, scriptGlobals, "ARGV");
    keysOfFunction = new KeptLists(state);
    argumentsOfFunction = new KeptLists(state);
    libraryView = keepViewOfCopy(redis::pushForFunctions);
    functionGlobals = lua.keep();

    lua.pushTable(0);
    redis.pushForLoading();
    state.define("register_function", registrations::register);
    readOnly.makeStrict();
    sealAs("redis");
    readOnly.pushCopyOfTop();
    addServerName();
    library("os", this::installClock);
    readOnly.makeStrict();
    loadingGlobals = lua.keep();
    readOnly.makeStrict();
    olderLoadingGlobals = lua.keep();
    lua.setTop(0);
  }

  /// Gives the table `redis` of the globals on top its second name.
  private void addServerName() {
    lua.get(-1, "redis");
    lua.set(-2, "server");
  }

  /// The clock is 0 while a library loads: every interpreter and every copy loads it anew, and all
  /// must register the same functions.
  private void installClock() {
    state.define(
        "clock",
        () -> {
          lua.pushNumber(registrations.isOpen() ? 0 : state.run().host().clockSeconds());
          return 1;
        });
  }

  private void pushSharedGlobals() {
    for (CFunction opener :
        List.of(
            CFunction.OPEN_BASE,
            CFunction.OPEN_TABLE,
            CFunction.OPEN_STRING,
            CFunction.OPEN_MATH)) {
      CFunction.PUSHCCLOSURE.call(lua.thread(), opener.address(), 0, 0);
      state.call(0, 0);
    }
    lua.pushCopy(LuaStack.GLOBALS);
    for (String name : WITHHELD) {
      lua.pushNil();
      lua.set(-2, name);
    }
    new BaseLibrary(state, readOnly, compiler).install();
    state.define("collectgarbage", collector::collectGarbage);
    library("coroutine", new CoroutineLibrary(state)::install);
    library("table", new TableLibrary(state, readOnly)::install);
    library("string", new StringLibrary(state)::install);
    library("math", random::install);
    library("bit", new BitLibrary(state)::install);
    library("struct", new StructLibrary(state)::install);
    library("cmsgpack", new MessagePackLibrary(state)::install);
    library("cjson", json::install);
    library("os", this::installClock);
    lua.push("");
    lua.get(1, "string");
    readOnly.showAsIndexOf(2);
    lua.pop(1);
  }

  private void library(String name, Runnable install) {
    if (lua.get(-1, name) == LuaType.NIL) {
      lua.pop(1);
      lua.pushTable(0);
    }
    install.run();
    sealAs(name);
  }

  private void sealAs(String name) {
    readOnly.seal();
    lua.set(-2, name);
  }

  /// Pushes a copy of the shared globals with a table `redis`, and keeps a view of that.
  private int keepViewOfCopy(Runnable pushRedis) {
    readOnly.pushCopyOfTop();
    pushRedis.run();
    sealAs("redis");
    addServerName();
    readOnly.makeStrict();
    lua.pushCopy(-1);
    readOnly.seal();
    lua.pushCopy(-1);
    readOnly.showAsIndexOf(lua.top() - 1);
    lua.pushCopy(-1);
    lua.set(-3, "_G");
    return lua.keep();
  }

  Collector collector() {
    return collector;
  }

  SourceCompiler compiler() {
    return compiler;
  }

  Registrations registrations() {
    return registrations;
  }

  /// Gives the script on top of the stack its globals, whatever `setfenv` did in its last run.
  void enterScript(List<Bytes> keys, List<Bytes> arguments) {
    enter(scriptView);
    setGlobalsOfTop();
    keysOfScript.show(keys);
    argumentsOfScript.show(arguments);
  }

  /// Lets go of what the script has put into `KEYS` and `ARGV`.
  void leaveScript() {
    keysOfScript.clear();
    argumentsOfScript.clear();
  }

  /// Gives the code of a library, on top of the stack, its globals.
  void enterLibrary() {
    showToLibraries(state.run().host().allowsNewerGlobals() ? loadingGlobals : olderLoadingGlobals);
    setGlobalsOfTop();
  }

  /// Pushes the two arguments of a function, and lets it have its globals.
  void enterFunction(LibraryFunction callback, List<Bytes> keys, List<Bytes> arguments) {
    showToLibraries(functionGlobals);
    keysOfFunction.push(keys, callback.onlyReadsKeys());
    argumentsOfFunction.push(arguments, callback.onlyReadsArguments());
  }

  /// Takes back what was only lent to the function.
  void leaveFunction() {
    var _ = keysOfFunction.takeBack();
    var _ = argumentsOfFunction.takeBack();
  }

  private void showToLibraries(int globals) {
    enter(libraryView);
    if (globals != shownToLibraries) {
      lua.pushKept(libraryView);
      lua.pushKept(globals);
      readOnly.redirect(lua.top() - 1);
      lua.pop(1);
      shownToLibraries = globals;
    }
  }

  private void enter(int view) {
    random.beforeRun();
    json.beforeRun();
    lua.pushKept(view);
    lua.replace(LuaStack.GLOBALS);
  }

  private void setGlobalsOfTop() {
    lua.pushCopy(LuaStack.GLOBALS);
    CFunction.SETFENV.quick(lua.thread(), -2, 0, 0);
  }
}
