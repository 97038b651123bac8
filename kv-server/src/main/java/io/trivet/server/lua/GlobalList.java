package io.trivet.server.lua;

import io.trivet.storage.value.Bytes;
import java.util.List;

/// `KEYS` or `ARGV` of the scripts of EVAL. Nothing of such a script outlives its run, so its
/// tables are [KeptLists].
///
/// Threads: the interpreter's. Invariants: between runs it holds nothing of any.
final class GlobalList {
  private final LuaStack lua;
  private final KeptLists lists;
  private final int globals;
  private final String name;

  /// The address of the table that the variable has; 0 if it has none.
  private long shown;

  /// @param globals the reference of the table that has the variable
  GlobalList(LuaState state, int globals, String name) {
    this.lua = state.stack();
    this.lists = new KeptLists(state);
    this.globals = globals;
    this.name = name;
  }

  /// Gives the variable these elements until [#clear], which follows also if this fails.
  void show(List<Bytes> elements) {
    lists.push(elements, true);
    long table = lua.pointer(-1);
    if (table == shown) {
      lua.pop(1);
    } else {
      assignTop();
      shown = table;
    }
  }

  /// Lets go of the elements, and of what the script has put there.
  void clear() {
    if (!lists.takeBack()) {
      lua.pushBoolean(false);
      assignTop();
      shown = 0;
    }
  }

  private void assignTop() {
    lua.pushKept(globals);
    lua.insert(-2);
    lua.set(-2, name);
    lua.pop(1);
  }
}
