package io.trivet.server.lua;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/// The calls in progress, for error messages. Level 0 is the function that runs, 1 its caller.
///
/// Threads: the interpreter's.
final class Frames {
  // Offsets in lua_Debug.
  private static final int NAME = 8;
  private static final int NAME_KIND = 16;
  private static final int LANGUAGE = 24;
  private static final int SOURCE = 32;
  private static final int LINE = 40;
  private static final int DEBUG_BYTES = 256;

  private static final int LONGEST_NAME = 1024;

  private final LuaStack lua;
  private final MemorySegment frame;
  private final MemorySegment wanted;

  Frames(LuaStack lua, Arena arena) {
    this.lua = lua;
    this.frame = arena.allocate(DEBUG_BYTES, 8);
    this.wanted = arena.allocateFrom("nSl");
  }

  /// Seen from an error handler, the source and line that have failed: `@user_script:3`.
  @Nullable String placeOfError() {
    boolean isKnown = read(1) && (!field(LANGUAGE).equals("C") || read(2));
    return isKnown ? field(SOURCE) + ":" + frame.get(JAVA_INT, LINE) : null;
  }

  /// What stands before a message of the function that runs: `user_script:3: `, or nothing.
  String placeOfCall() {
    CFunction.WHERE.call(lua.thread(), 1, 0, 0);
    String place = lua.text(-1).toString();
    lua.pop(1);
    return place;
  }

  /// The error for argument `number` of the function that runs, by the name it was called by.
  LuaError badArgument(int number, String reason) {
    String name = read(0) ? field(NAME) : "?";
    int shown = field(NAME_KIND).equals("method") ? number - 1 : number;
    return LuaError.of(
        shown == 0 && number == 1
            ? "calling '" + name + "' on bad self (" + reason + ")"
            : "bad argument #" + shown + " to '" + name + "' (" + reason + ")");
  }

  /// Whether `thread` has a call in progress.
  boolean hasAny(long thread) {
    return (int) CFunction.GETSTACK.quick(thread, 0, frame.address(), 0) != 0;
  }

  private boolean read(int level) {
    frame.fill((byte) 0);
    return (int) CFunction.GETSTACK.quick(lua.thread(), level, frame.address(), 0) != 0
        && (int) CFunction.GETINFO.call(lua.thread(), wanted.address(), frame.address(), 0) != 0;
  }

  private String field(int offset) {
    long address = frame.get(JAVA_LONG, offset);
    return address == 0 ? "?" : Text.ofC(address, LONGEST_NAME).toString();
  }
}
