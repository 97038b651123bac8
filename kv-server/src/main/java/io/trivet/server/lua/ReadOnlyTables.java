package io.trivet.server.lua;

/// Tables that all scripts share and none can change.
///
/// Lua has no such thing, so a script gets an empty *view*, whose hidden metatable reads from the
/// real table and refuses to write. Builtins that write past metatables ask [#requireWritable].
///
/// Threads: the interpreter's.
final class ReadOnlyTables {
  private static final String REFUSAL = "Attempt to modify a readonly table";

  private final LuaState state;
  private final LuaStack lua;
  private final int refuse;
  private final int reportMissing;

  /// A key that no script can make; the metatable of a view has it.
  private final long mark;

  ReadOnlyTables(LuaState state) {
    this.state = state;
    this.lua = state.stack();
    this.mark = state.arena().allocate(1).address();
    this.refuse = state.register(ReadOnlyTables::refuse);
    this.reportMissing = state.register(this::reportMissing);
  }

  /// Replaces the table on top by a view of it.
  void seal() {
    lua.pushTable(0);
    lua.pushTable(0);
    lua.pushCopy(-3);
    lua.set(-2, "__index");
    state.pushBuiltin(refuse, 0);
    lua.set(-2, "__newindex");
    lua.pushBoolean(false);
    lua.set(-2, "__metatable");
    lua.pushPointer(mark);
    lua.pushBoolean(true);
    lua.set(-3);
    lua.setMetatable(-2);
    lua.remove(-2);
  }

  /// Takes the top, a view, and has `getmetatable` show it as the `__index` of the value at
  /// `index`, which is positive.
  void showAsIndexOf(int index) {
    lua.pushTable(0);
    lua.insert(-2);
    lua.set(-2, "__index");
    seal();
    lua.pushMetatable(index);
    lua.insert(-2);
    lua.set(-2, "__metatable");
    lua.pop(1);
  }

  /// Makes it an error to read from the table on top what it does not have.
  void makeStrict() {
    lua.pushTable(0);
    state.pushBuiltin(reportMissing, 0);
    lua.set(-2, "__index");
    lua.setMetatable(-2);
  }

  /// Takes the top, a table, and makes it what the view at `index`, which is positive, shows.
  void redirect(int index) {
    lua.pushMetatable(index);
    lua.insert(-2);
    lua.set(-2, "__index");
    lua.pop(1);
  }

  void requireWritable(int index) {
    if (isView(index)) {
      throw LuaError.plain(REFUSAL);
    }
  }

  /// If the value at `index`, which is positive, is a view, puts a copy of what it shows there.
  void unveil(int index) {
    if (!isView(index)) {
      return;
    }
    lua.pushMetafield(index, "__index");
    pushCopyOfTop();
    lua.replace(index);
    lua.pop(1);
  }

  /// Pushes a new table with the fields of the one on top.
  void pushCopyOfTop() {
    lua.pushTable(0);
    lua.pushNil();
    while (lua.next(-3)) {
      lua.pushCopy(-2);
      lua.insert(-2);
      lua.set(-4);
    }
  }

  private boolean isView(int index) {
    if (!lua.pushMetatable(index)) {
      return false;
    }
    lua.pushPointer(mark);
    lua.get(-2);
    boolean isMarked = lua.isTrue(-1);
    lua.pop(2);
    return isMarked;
  }

  private static int refuse() {
    throw LuaError.of(REFUSAL);
  }

  private int reportMissing() {
    throw LuaError.of(
        lua.isText(2)
            ? "Script attempted to access nonexistent global variable '" + lua.string(2) + "'"
            : "Second argument to luaProtectedTableError must be a string or number");
  }
}
