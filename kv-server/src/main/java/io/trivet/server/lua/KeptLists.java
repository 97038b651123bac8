package io.trivet.server.lua;

import io.trivet.storage.value.Bytes;
import java.util.List;

/// Tables for the keys, or for the arguments, of runs that cannot hold on to them.
///
/// Making and collecting these tables would be much of a short script's time. So one whose shape a
/// run has left alone is emptied and used again, for a list of the same length: no script can tell
/// it from a new one.
///
/// Threads: the interpreter's. Invariants: between runs it holds nothing of any.
final class KeptLists {
  private static final int LONGEST_KEPT = 32;
  private static final int NONE = -1;

  private final LuaState state;
  private final LuaStack lua;
  private final long noNodes;

  /// The references of the tables by their length; 0 where there is none.
  private final int[] kept = new int[LONGEST_KEPT + 1];

  /// The length of the kept table that is in use.
  private int lent = NONE;

  KeptLists(LuaState state) {
    this.state = state;
    this.lua = state.stack();
    lua.pushTable(0);
    this.noNodes = Structures.nodes(lua.pointer(-1));
    lua.pop(1);
  }

  /// Pushes a table of these elements. [#takeBack] follows, also if this fails.
  ///
  /// @param isLent false if the run may hold on to it
  void push(List<Bytes> elements, boolean isLent) {
    int length = elements.size();
    if (isLent && length <= LONGEST_KEPT) {
      if (kept[length] == 0) {
        lua.pushTable(length);
        kept[length] = lua.keep();
      }
      lua.pushKept(kept[length]);
      lent = length;
    } else {
      lua.pushTable(length);
    }
    for (int i = 0; i < length; i++) {
      state.run().spend(Run.STEPS_PER_ELEMENT);
      lua.push(elements.get(i));
      lua.set(-2, i + 1);
    }
  }

  /// Lets go of the elements, and of what the run has put there; tells whether the table stays.
  boolean takeBack() {
    int length = lent;
    lent = NONE;
    if (length == NONE) {
      return false;
    }
    lua.pushKept(kept[length]);
    boolean isEmptied = Structures.emptyIfPlain(lua.pointer(-1), length, noNodes);
    lua.pop(1);
    if (!isEmptied) {
      lua.release(kept[length]);
      kept[length] = 0;
    }
    return isEmptied;
  }
}
