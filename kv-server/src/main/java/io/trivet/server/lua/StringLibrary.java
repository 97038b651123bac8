package io.trivet.server.lua;

import static io.trivet.server.lua.PatternMatch.NO_MATCH;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// The functions of `string` that, as Lua has them, could run for years past every hook or overflow
/// the thread's stack: those with patterns, and `rep`.
///
/// Threads: the interpreter's.
final class StringLibrary {
  private static final String SPECIALS = "^$*+?.([%-";
  private static final int LONGEST_INDEX_CHAIN = 100;

  private final LuaState state;
  private final LuaStack lua;
  private final Arguments arguments;
  private final int nextMatch;

  StringLibrary(LuaState state) {
    this.state = state;
    this.lua = state.stack();
    this.arguments = state.arguments();
    this.nextMatch = state.register(this::nextMatch);
  }

  /// Puts the functions into the table on top, which has Lua's own.
  void install() {
    state.define("find", () -> search(true));
    state.define("match", () -> search(false));
    state.define("gmatch", this::matchAll);
    state.define("gfind", this::matchAll);
    state.define("gsub", this::substitute);
    state.define("rep", this::repeat);
  }

  private int search(boolean wantsPlace) {
    Text subject = arguments.text(1);
    Text pattern = arguments.text(2);
    long position = arguments.integerOr(3, 1);
    int from =
        Math.clamp(position < 0 ? position + subject.length() : position - 1, 0, subject.length());
    if (wantsPlace && (lua.isTrue(4) || isPlain(pattern))) {
      return searchPlain(subject, from, pattern);
    }
    boolean isAnchored = pattern.at(0) == '^';
    PatternMatch match = prepare(subject, pattern);
    for (int at = from; at <= (isAnchored ? from : subject.length()); at++) {
      int end = match.matchAt(at);
      if (end != NO_MATCH) {
        return wantsPlace ? pushPlace(at, end) + pushCaptures(match, 0) : pushCaptures(match, 1);
      }
    }
    lua.pushNil();
    return 1;
  }

  private boolean isPlain(Text pattern) {
    state.run().spend(pattern.length());
    for (int i = 0; pattern.at(i) != 0; i++) {
      if (SPECIALS.indexOf(pattern.at(i)) >= 0) {
        return false;
      }
    }
    return true;
  }

  private int searchPlain(Text subject, int from, Text sought) {
    int length = subject.length() - from;
    long found =
        CFunction.MEMMEM.call(subject.address() + from, length, sought.address(), sought.length());
    int at = found == 0 ? subject.length() : (int) (found - subject.address());
    state.run().spend((at - from) / 16);
    if (found == 0) {
      lua.pushNil();
      return 1;
    }
    return pushPlace(at, at + sought.length());
  }

  private PatternMatch prepare(Text subject, Text pattern) {
    int first = pattern.at(0) == '^' ? 1 : 0;
    return new PatternMatch(state.run(), subject, pattern.slice(first, pattern.length()));
  }

  private int pushPlace(int from, int to) {
    lua.pushNumber(from + 1);
    lua.pushNumber(to);
    return 2;
  }

  private int pushCaptures(PatternMatch match, int atLeast) {
    int count = Math.max(match.captureCount(), atLeast);
    if (!lua.hasRoom(count)) {
      throw LuaError.of("stack overflow (too many captures)");
    }
    for (int i = 0; i < count; i++) {
      match.pushCapture(lua, i);
    }
    return count;
  }

  private int matchAll() {
    arguments.text(1);
    arguments.text(2);
    lua.setTop(2);
    lua.pushNumber(0);
    state.pushBuiltin(nextMatch, 3);
    return 1;
  }

  private int nextMatch() {
    Text subject = lua.text(LuaStack.upvalue(1));
    var match = new PatternMatch(state.run(), subject, lua.text(LuaStack.upvalue(2)));
    for (int at = (int) lua.number(LuaStack.upvalue(3)); at <= subject.length(); at++) {
      int end = match.matchAt(at);
      if (end != NO_MATCH) {
        lua.pushNumber(Math.max(end, at + 1));
        lua.replace(LuaStack.upvalue(3));
        return pushCaptures(match, 1);
      }
    }
    return 0;
  }

  private int substitute() {
    Text subject = arguments.text(1);
    Text pattern = arguments.text(2);
    int most = (int) arguments.integerOr(4, subject.length() + 1L);
    LuaType kind = lua.type(3);
    boolean isTemplate = lua.isText(3);
    arguments.check(
        isTemplate || kind == LuaType.FUNCTION || kind == LuaType.TABLE,
        3,
        "string/function/table expected");
    lua.setTop(3);
    PatternMatch match = prepare(subject, pattern);
    int lastStart = pattern.at(0) == '^' ? 0 : subject.length();
    Output result = new Output(state);
    int copied = 0;
    int count = 0;
    for (int at = 0; at <= lastStart && count < most; ) {
      int end = match.matchAt(at);
      if (end != NO_MATCH) {
        count++;
        result.add(subject.slice(copied, at));
        copied = end;
        if (isTemplate) {
          expand(lua.text(3), match, subject.slice(at, end), result);
        } else {
          replace(match, subject.slice(at, end), result);
        }
      }
      at = Math.max(end, at + 1);
    }
    result.add(subject.slice(copied, subject.length()));
    result.push();
    lua.pushNumber(count);
    return 2;
  }

  private void expand(Text template, PatternMatch match, Text whole, Output result) {
    state.run().spend(1L + template.length());
    int at = 0;
    while (at < template.length()) {
      boolean isEscaped = template.at(at) == '%';
      int value = template.at(isEscaped ? at + 1 : at);
      at += isEscaped ? 2 : 1;
      if (!isEscaped || !CharacterClass.isDigit(value)) {
        result.add(value);
      } else if (value == '0') {
        result.add(whole);
      } else {
        match.pushCapture(lua, value - '1');
        result.add(lua.text(-1));
        lua.pop(1);
      }
    }
  }

  private void replace(PatternMatch match, Text whole, Output result) {
    state.run().spend(50);
    lua.pushCopy(3);
    if (lua.type(3) == LuaType.FUNCTION) {
      state.call(pushCaptures(match, 1), 1);
    } else {
      match.pushCapture(lua, 0);
      index();
    }
    if (lua.isTrue(-1) && !lua.isText(-1)) {
      throw LuaError.of("invalid replacement value (a " + lua.type(-1) + ")");
    }
    result.add(lua.isTrue(-1) ? lua.text(-1) : whole);
    lua.setTop(3);
  }

  /// Pushes `table[key]` of the two on top, by way of `__index` if need be.
  private void index() {
    for (int i = 0; i < LONGEST_INDEX_CHAIN && lua.type(-2) == LuaType.TABLE; i++) {
      lua.pushCopy(-1);
      lua.get(-3);
      if (!lua.isNil(-1) || !lua.pushMetafield(-3, "__index")) {
        return;
      }
      lua.remove(-2);
      if (lua.type(-1) == LuaType.FUNCTION) {
        lua.insert(-3);
        state.call(2, 1);
        return;
      }
      lua.replace(-3);
    }
    throw LuaError.plain(
        lua.type(-2) == LuaType.TABLE
            ? "loop in gettable"
            : "attempt to index a " + lua.type(-2) + " value");
  }

  private int repeat() {
    Text unit = arguments.text(1);
    long length = (long) unit.length() * Math.max(0, (int) arguments.integer(2));
    state.allocator().requireRoom(length);
    state.run().spend(length / 16);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment result = arena.allocate(length);
      MemorySegment.copy(Text.MEMORY, unit.address(), result, 0, Math.min(unit.length(), length));
      for (long filled = unit.length(); filled < length; filled *= 2) {
        MemorySegment.copy(result, 0, result, filled, Math.min(filled, length - filled));
      }
      lua.push(new Text(result.address(), (int) length));
    }
    return 1;
  }
}
