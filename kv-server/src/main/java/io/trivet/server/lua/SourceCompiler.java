package io.trivet.server.lua;

/// Makes functions of source text. All source passes here, and is kept from the known holes of Lua
/// 5.1.5's parser and loader.
///
/// Threads: the interpreter's.
final class SourceCompiler {

  /// A chunk that begins with it would be taken for byte code, which nothing verifies.
  private static final int ESCAPE = 0x1b;

  /// The lexer counts the `=` of a long bracket in an `int`, and doubles that (CVE-2025-46819).
  private static final int LONGEST_SOURCE_BYTES = 512 << 20;

  private static final int NEEDS_ARG = 4;

  private final LuaState state;
  private final LuaStack lua;
  private final Collector collector;

  SourceCompiler(LuaState state, Collector collector) {
    this.state = state;
    this.lua = state.stack();
    this.collector = collector;
  }

  /// Pushes the function that the string at `source` says, or else a message and is false.
  ///
  /// @param name the index of the string by which messages call it
  boolean compile(int source, int name) {
    Text text = lua.text(source);
    if (text.length() > LONGEST_SOURCE_BYTES) {
      lua.push("source is too long");
      return false;
    }
    if (text.at(0) == ESCAPE) {
      // Any other control character is the syntax error that this one is in Redis.
      lua.push("\1");
      boolean isCompiled = parse(lua.text(-1), lua.text(name));
      String message = lua.text(-1).toString().replace("char(1)", "char(27)");
      lua.pop(2);
      lua.push(message);
      return isCompiled;
    }
    boolean isCompiled = parse(text, lua.text(name));
    if (isCompiled) {
      guardVarargs(Structures.prototype(lua.pointer(-1)));
    }
    return isCompiled;
  }

  private boolean parse(Text source, Text name) {
    // The parser does not hold the chunk's name against the collector (CVE-2025-49844).
    collector.stop();
    state.allocator().mayRefuse(true);
    long status =
        CFunction.LOADBUFFER.call(lua.thread(), source.address(), source.length(), name.address());
    state.allocator().mayRefuse(false);
    collector.restart();
    if (state.allocator().isExhausted()) {
      throw LuaError.onTop();
    }
    return (int) status == 0;
  }

  /// A call of `function(a, b, ...)` with too few arguments fills them up without having made room
  /// on the stack (CVE-2014-5461). Lua does make room if the function wants the table `arg` of Lua
  /// 5.0, so all such functions are marked to want it. For one parameter there is always room.
  private static void guardVarargs(long prototype) {
    int flags = Structures.varargFlags(prototype);
    if (flags != 0 && Structures.parameterCount(prototype) > 1) {
      Structures.varargFlags(prototype, flags | NEEDS_ARG);
    }
    for (int i = 0; i < Structures.childCount(prototype); i++) {
      guardVarargs(Structures.child(prototype, i));
    }
  }
}
