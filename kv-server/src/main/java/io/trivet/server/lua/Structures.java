package io.trivet.server.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;

/// Lua's own structures, where its C API has no word for something or a call would cost more than
/// the work. The offsets are those of `lstate.h` and `lobject.h` of Lua 5.1 with pointers of 64
/// bits.
///
/// ```
///  thread:   16 top | 24 base | 32 global        top and base point to values
///  value:     0 number, truth or pointer | 8 type                       16 bytes
///  string:    0 next in its bucket | 16 length | 24 bytes
///  table:    16 metatable | 24 array | 32 nodes | 56 length of the array
///  function: 10 whether it is one of C | 32 prototype, if not | 40 its own values, if so
///  prototype: 24 instructions | 32 children | 80 count of instructions | 88 of children
///           113 of parameters | 114 flags of `...`
///  global:    0 buckets of strings | 12 their count | 16 allocator
///           104 size of the buffer for concatenation | 112 bytes at which the collector goes on
///           120 bytes in use
/// ```
///
/// Nothing is checked, as little as in the C API. Objects are written to stacks only, which the
/// collector does not have to be told of.
///
/// Threads: the interpreter's.
final class Structures {
  static final int VALUE_BYTES = 16;

  private static final int TOP = 16;
  private static final int BASE = 24;
  private static final int GLOBAL = 32;
  private static final int TYPE = 8;
  private static final int STRING_LENGTH = 16;
  private static final int STRING_BYTES = 24;
  private static final int METATABLE = 16;
  private static final int ARRAY = 24;
  private static final int NODES = 32;
  private static final int ARRAY_LENGTH = 56;
  private static final int IS_OF_C = 10;
  private static final int PROTOTYPE = 32;
  private static final int UPVALUES = 40;
  private static final int INSTRUCTIONS = 24;
  private static final int CHILDREN = 32;
  private static final int INSTRUCTION_COUNT = 80;
  private static final int CHILD_COUNT = 88;
  private static final int PARAMETER_COUNT = 113;
  private static final int VARARG_FLAGS = 114;
  private static final int BUCKET_COUNT = 12;
  private static final int ALLOCATOR = 16;
  private static final int BUFFER_BYTES = 104;
  private static final int THRESHOLD_BYTES = 112;
  private static final int USED_BYTES = 120;

  private Structures() {}

  /// The first free value of a thread's stack.
  static long top(long thread) {
    return word(thread + TOP);
  }

  static void top(long thread, long value) {
    word(thread + TOP, value);
  }

  /// The first argument of the function that runs.
  static long base(long thread) {
    return word(thread + BASE);
  }

  /// The first own value of the function of C that runs, which lies just below the base.
  static long firstUpvalue(long thread) {
    return word(base(thread) - VALUE_BYTES) + UPVALUES;
  }

  /// The code of a function; 0 for one of C.
  static long prototype(long function) {
    return Text.MEMORY.get(JAVA_BYTE, function + IS_OF_C) != 0 ? 0 : word(function + PROTOTYPE);
  }

  static int parameterCount(long prototype) {
    return Text.MEMORY.get(JAVA_BYTE, prototype + PARAMETER_COUNT) & 0xff;
  }

  /// 0 for a function without `...`.
  static int varargFlags(long prototype) {
    return Text.MEMORY.get(JAVA_BYTE, prototype + VARARG_FLAGS);
  }

  static void varargFlags(long prototype, int flags) {
    Text.MEMORY.set(JAVA_BYTE, prototype + VARARG_FLAGS, (byte) flags);
  }

  /// Of the functions that are written inside.
  static int childCount(long prototype) {
    return Text.MEMORY.get(JAVA_INT_UNALIGNED, prototype + CHILD_COUNT);
  }

  static long child(long prototype, int index) {
    return word(word(prototype + CHILDREN) + (long) Long.BYTES * index);
  }

  static int instructionCount(long prototype) {
    return Text.MEMORY.get(JAVA_INT_UNALIGNED, prototype + INSTRUCTION_COUNT);
  }

  static int instruction(long prototype, int index) {
    long instructions = word(prototype + INSTRUCTIONS);
    return Text.MEMORY.get(JAVA_INT_UNALIGNED, instructions + (long) Integer.BYTES * index);
  }

  static LuaType type(long value) {
    return LuaType.of(Text.MEMORY.get(JAVA_INT_UNALIGNED, value + TYPE));
  }

  /// The bits of a value that is a number, or the address of one that is an object.
  static long content(long value) {
    return word(value);
  }

  /// The bytes of a value that is a string.
  static Text text(long value) {
    long string = word(value);
    return new Text(string + STRING_BYTES, (int) word(string + STRING_LENGTH));
  }

  /// Both platforms are little-endian, so a word stands for an `int` and the padding behind it.
  static void set(long value, LuaType type, long content) {
    word(value, content);
    word(value + TYPE, type.number());
  }

  static void copy(long source, long target) {
    word(target, word(source));
    word(target + TYPE, word(source + TYPE));
  }

  /// Where a table has all but its array. Tables that have never had anything there share one
  /// place.
  static long nodes(long table) {
    return word(table + NODES);
  }

  /// Sets all elements to nil, if a table is nothing but an array of `length`; else false.
  ///
  /// @param noNodes the [#nodes] of a new table
  static boolean emptyIfPlain(long table, int length, long noNodes) {
    if (word(table + METATABLE) != 0
        || nodes(table) != noNodes
        || Text.MEMORY.get(JAVA_INT_UNALIGNED, table + ARRAY_LENGTH) != length) {
      return false;
    }
    long array = word(table + ARRAY);
    for (int i = 0; i < length; i++) {
      set(array + (long) VALUE_BYTES * i, LuaType.NIL, 0);
    }
    return true;
  }

  /// What all threads of a state share.
  static long global(long thread) {
    return word(thread + GLOBAL);
  }

  static long allocator(long global) {
    return word(global + ALLOCATOR);
  }

  static void allocator(long global, long function) {
    word(global + ALLOCATOR, function);
  }

  static long usedBytes(long global) {
    return word(global + USED_BYTES);
  }

  /// Whether the collector will make a step at its next look.
  static boolean isStepDue(long global) {
    return Long.compareUnsigned(usedBytes(global), word(global + THRESHOLD_BYTES)) >= 0;
  }

  /// The room in which strings are concatenated before the result is allocated.
  static long bufferBytes(long global) {
    return word(global + BUFFER_BYTES);
  }

  /// The length of the longest string, garbage included; looks at each.
  static long longestString(long global) {
    long buckets = word(global);
    long longest = 0;
    for (int i = Text.MEMORY.get(JAVA_INT_UNALIGNED, global + BUCKET_COUNT) - 1; i >= 0; i--) {
      long bucket = buckets + (long) Long.BYTES * i;
      for (long string = word(bucket); string != 0; string = word(string)) {
        longest = Math.max(longest, word(string + STRING_LENGTH));
      }
    }
    return longest;
  }

  private static long word(long address) {
    return Text.MEMORY.get(JAVA_LONG_UNALIGNED, address);
  }

  private static void word(long address, long word) {
    Text.MEMORY.set(JAVA_LONG_UNALIGNED, address, word);
  }
}
