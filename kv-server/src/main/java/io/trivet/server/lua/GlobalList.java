package io.trivet.server.lua;

import io.trivet.storage.value.Bytes;
import java.util.List;

/// `KEYS` or `ARGV` of the scripts of EVAL.
///
/// Making and collecting these tables would be much of a short script's time. Nothing of such a
/// script outlives its run, so a table whose shape it has left alone is emptied and used again, for
/// a list of the same length: no script can tell it from a new one.
///
/// Threads: the interpreter's. Invariants: between runs it holds nothing of any.
final class GlobalList {
  private static final int LONGEST_KEPT = 32;
  private static final int NONE = -1;

  private final LuaState state;
  private final LuaStack lua;
  private final int globals;
  private final String name;
  private final long noNodes;

  /// The references of the tables by their length; 0 where there is none.
  private final int[] kept = new int[LONGEST_KEPT + 1];

  /// The length of the kept table that the variable has.
  private int shown = NONE;

  /// @param globals the reference of the table that has the variable
  GlobalList(LuaState state, int globals, String name) {
    this.state = state;
    this.lua = state.stack();
    this.globals = globals;
    this.name = name;
    lua.pushTable(0);
    this.noNodes = Structures.nodes(lua.pointer(-1));
    lua.pop(1);
  }

  /// Gives the variable these elements until [#clear], which follows also if this fails.
  void show(List<Bytes> elements) {
    int length = elements.size();
    boolean isKept = length <= LONGEST_KEPT;
    if (isKept && kept[length] == 0) {
      lua.pushTable(length);
      kept[length] = lua.keep();
    }
    if (isKept) {
      lua.pushKept(kept[length]);
    } else {
      lua.pushTable(length);
    }
    if (length != shown) {
      lua.pushCopy(-1);
      assignTop();
      shown = isKept ? length : NONE;
    }
    fillTop(state, elements);
    lua.pop(1);
  }

  /// Puts `elements` into the table on top.
  static void fillTop(LuaState state, List<Bytes> elements) {
    for (int i = 0; i < elements.size(); i++) {
      state.run().spend(Run.STEPS_PER_ELEMENT);
      state.stack().push(elements.get(i));
      state.stack().set(-2, i + 1);
    }
  }

  /// Lets go of the elements, and of what the script has put there.
  void clear() {
    if (shown != NONE) {
      lua.pushKept(kept[shown]);
      boolean isEmptied = Structures.emptyIfPlain(lua.pointer(-1), shown, noNodes);
      lua.pop(1);
      if (isEmptied) {
        return;
      }
      lua.release(kept[shown]);
      kept[shown] = 0;
      shown = NONE;
    }
    lua.pushBoolean(false);
    assignTop();
  }

  private void assignTop() {
    lua.pushKept(globals);
    lua.insert(-2);
    lua.set(-2, name);
    lua.pop(1);
  }
}
