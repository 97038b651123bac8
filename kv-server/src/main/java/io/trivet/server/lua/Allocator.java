package io.trivet.server.lua;

import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.memory.RequestMeter;

/// The memory of one Lua state, counted and limited. Garbage counts until it is collected.
///
/// Lua answers a refusal with a `longjmp`, so it is refused only while Lua is in control, inside a
/// protected call: only then does it allocate through [#reallocate]. What Java asks of the C API is
/// granted by Lua's own allocator, without a call back to Java, and Java looks at the limit itself.
/// All blocks come from that one, and Lua counts them: the `realloc` that Java finds by its name is
/// not Lua's where `LD_PRELOAD` brings another.
///
/// Threads: the interpreter's; [#lastSeenBytes] any.

final class Allocator {

  /// With less, no string's length overflows an `int`, and no table gets to the size at which Lua
  /// raises "table overflow".
  private static final long HIGHEST_LIMIT_BYTES = Integer.MAX_VALUE;

  /// Whoever needs a block of this size is about to spend time on it.
  private static final long LARGE_BYTES = 256 << 10;

  private final long global;
  private final long granting;
  private final long refusing;
  private final long limitBytes;
  private final long heapLimitBytes;
  private final Pace pace;
  private final Runnable onLargeBlock;

  /// Others read it for statistics only, so a late value will do.
  private long lastSeenBytes;

  private long heapBytes;
  private boolean isExhausted;

  /// @param main a new state with Lua's own allocator
  /// @param refusing a function of C that calls [#reallocate]
  Allocator(long main, long refusing, long limitBytes, Pace pace, Runnable onLargeBlock) {
    this.global = Structures.global(main);
    this.granting = Structures.allocator(global);
    this.refusing = refusing;
    this.limitBytes = Math.min(limitBytes, HIGHEST_LIMIT_BYTES);
    this.heapLimitBytes = Math.min(this.limitBytes, RequestBudget.REPLY_BYTES);
    this.pace = pace;
    this.onLargeBlock = onLargeBlock;
  }

  /// Lua's `lua_Alloc`.
  long reallocate(long block, long oldBytes, long newBytes) {
    long growth = newBytes - oldBytes;
    if (newBytes < 0 || (growth > 0 && growth > limitBytes - usedBytes())) {
      isExhausted = true;
      return 0;
    }
    if (newBytes > Pace.SHORT_BYTES) {
      // A string that is no part of a longer one has been concatenated just now; a table has not.
      pace.noteString(Math.min(newBytes, Structures.bufferBytes(global)));
    }
    if (growth >= LARGE_BYTES) {
      onLargeBlock.run();
    }
    long moved = CFunction.allocate(granting, block, oldBytes, newBytes);
    if (moved == 0 && newBytes != 0) {
      // Ends the process, as everywhere when the system has no memory left.
      throw new OutOfMemoryError("no " + newBytes + " bytes for Lua");
    }
    return moved;
  }

  /// Tells whether control goes to Lua, or comes back to Java.
  void mayRefuse(boolean isLuaInControl) {
    Structures.allocator(global, isLuaInControl ? refusing : granting);
  }

  /// Stops the run unless Lua can take `bytes` more.
  void requireRoom(long bytes) {
    if (bytes > limitBytes - usedBytes()) {
      throw exhausted();
    }
  }

  /// Counts `bytes` of Java's heap that a script causes to be used, and stops the run if they are
  /// too many. One string can stand in a million places of a reply.
  void takeHeap(long bytes) {
    heapBytes += bytes;
    if (heapBytes > heapLimitBytes) {
      throw exhausted();
    }
    RequestMeter.reply(heapBytes);
  }

  private LuaError exhausted() {
    isExhausted = true;
    return LuaError.onTop();
  }

  long heapBytes() {
    return heapBytes;
  }

  /// Gives back what was taken since [#heapBytes] was `bytes`.
  void releaseHeapTo(long bytes) {
    heapBytes = bytes;
  }

  /// Whether the limit was ever hit. Such a state is good for nothing but to be closed.
  boolean isExhausted() {
    return isExhausted;
  }

  long usedBytes() {
    lastSeenBytes = Structures.usedBytes(global);
    return lastSeenBytes;
  }

  /// What [#usedBytes] was last; good also after the state is closed.
  long lastSeenBytes() {
    return lastSeenBytes;
  }

  long limitBytes() {
    return limitBytes;
  }
}
