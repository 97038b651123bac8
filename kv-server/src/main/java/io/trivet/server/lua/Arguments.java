package io.trivet.server.lua;

import java.util.List;

/// The arguments of the builtin that runs, checked with the errors of Lua's own libraries.
///
/// Threads: the interpreter's.
final class Arguments {
  private final LuaStack lua;
  private final Frames frames;

  Arguments(LuaStack lua, Frames frames) {
    this.lua = lua;
    this.frames = frames;
  }

  void check(boolean isRight, int number, String reason) {
    if (!isRight) {
      throw bad(number, reason);
    }
  }

  LuaError bad(int number, String reason) {
    return frames.badArgument(number, reason);
  }

  void requireAny(int number) {
    check(lua.type(number) != LuaType.NONE, number, "value expected");
  }

  void require(int number, LuaType type) {
    if (lua.type(number) != type) {
      throw expected(number, type);
    }
  }

  Text text(int number) {
    if (!lua.isText(number)) {
      throw expected(number, LuaType.STRING);
    }
    return lua.text(number);
  }

  double number(int number) {
    double value = lua.number(number);
    if (value == 0 && !lua.isNumeric(number)) {
      throw expected(number, LuaType.NUMBER);
    }
    return value;
  }

  long integer(int number) {
    long value = lua.integer(number);
    if (value == 0 && !lua.isNumeric(number)) {
      throw expected(number, LuaType.NUMBER);
    }
    return value;
  }

  long integerOr(int number, long otherwise) {
    return lua.isNil(number) ? otherwise : integer(number);
  }

  /// Which of `words` the argument is.
  int choice(int number, List<String> words) {
    text(number);
    String word = lua.string(number);
    check(words.contains(word), number, "invalid option '" + word + "'");
    return words.indexOf(word);
  }

  private LuaError expected(int number, LuaType type) {
    return bad(number, type + " expected, got " + lua.type(number));
  }
}
