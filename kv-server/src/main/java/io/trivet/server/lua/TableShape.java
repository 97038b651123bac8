package io.trivet.server.lua;

/// What tells an array from a map.
///
/// @param count how many keys a table has
/// @param highestIndex the highest of them if all are integers from 1 on, else -1; 0 without keys
record TableShape(int count, long highestIndex) {

  /// The shape of the table at `index`, which is positive.
  static TableShape of(LuaState state, int index) {
    LuaStack lua = state.stack();
    int count = 0;
    long highest = 0;
    for (lua.pushNil(); lua.next(index); lua.pop(1)) {
      count++;
      double key = highest >= 0 && lua.type(-2) == LuaType.NUMBER ? lua.number(-2) : 0;
      highest = key >= 1 && key == Math.rint(key) ? Math.max(highest, (long) key) : -1;
    }
    state.run().spend(10 + 10L * count);
    return new TableShape(count, highest);
  }
}
