package io.trivet.server.lua;

import org.jspecify.annotations.Nullable;

/// An error of a script, on its way out of a [Builtin]. [LuaState] raises it in Lua when no Java
/// frame is in the way any more.
final class LuaError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean hasPlace;

  private LuaError(@Nullable String message, boolean hasPlace) {
    super(message, null, false, false);
    this.hasPlace = hasPlace;
  }

  /// A message with the script's name and line before it, as Lua's libraries give them.
  static LuaError of(String message) {
    return new LuaError(message, true);
  }

  /// A message as it is.
  static LuaError plain(String message) {
    return new LuaError(message, false);
  }

  /// The value on top of the stack is the error, or the run has been stopped.
  static LuaError onTop() {
    return new LuaError(null, false);
  }

  boolean hasPlace() {
    return hasPlace;
  }
}
