package io.trivet.server.lua;

/// The types of Lua's values, in the order of their numbers in the C API, which begin at -1.
enum LuaType {
  NONE("no value"),
  NIL("nil"),
  BOOLEAN("boolean"),
  POINTER("userdata"),
  NUMBER("number"),
  STRING("string"),
  TABLE("table"),
  FUNCTION("function"),
  USERDATA("userdata"),
  THREAD("thread");

  private static final LuaType[] ALL = values();

  private final String word;

  LuaType(String word) {
    this.word = word;
  }

  static LuaType of(int number) {
    return ALL[number + 1];
  }

  @SuppressWarnings("EnumOrdinal") // see above
  int number() {
    return ordinal() - 1;
  }

  /// What error messages call it.
  @Override
  public String toString() {
    return word;
  }
}
