package io.trivet.server.lua;

/// A function that scripts call and Java implements.
@FunctionalInterface
interface Builtin {

  /// Finds its arguments on the stack, which has room for 20 more values, and leaves its results on
  /// top of it.
  ///
  /// @return how many results there are
  /// @throws LuaError to raise an error in the script; anything else ends the run
  int call();
}
