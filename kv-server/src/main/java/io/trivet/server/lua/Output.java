package io.trivet.server.lua;

import java.util.Arrays;

/// A string that a builtin puts together, within the limits of memory and time.
///
/// Threads: the interpreter's.
final class Output {
  private static final int BYTES_PER_STEP = 16;

  private final LuaState state;
  private byte[] bytes = new byte[64];
  private int length;

  Output(LuaState state) {
    this.state = state;
  }

  int length() {
    return length;
  }

  /// Adds the low eight bits of `value`.
  void add(int value) {
    makeRoom(1);
    bytes[length++] = (byte) value;
  }

  void add(Text text) {
    makeRoom(text.length());
    text.copyTo(bytes, length);
    length += text.length();
  }

  void add(String ascii) {
    for (int i = 0; i < ascii.length(); i++) {
      add(ascii.charAt(i));
    }
  }

  /// Adds `value` in `count` bytes; those beyond its eight are zero.
  void addInteger(long value, int count, boolean isBigEndian) {
    for (int i = 0; i < count; i++) {
      int place = isBigEndian ? count - 1 - i : i;
      add(place < Long.BYTES ? (int) (value >>> (Byte.SIZE * place)) : 0);
    }
  }

  /// Pushes what has been added.
  void push() {
    state.stack().push(bytes, length);
  }

  private void makeRoom(int count) {
    if (count > bytes.length - length) {
      long capacity = Math.max((long) length + count, length * 3L / 2);
      // Twice, for the old array is there until the new one is filled.
      state.allocator().takeHeap(2 * (capacity - bytes.length));
      state.run().spend(capacity / BYTES_PER_STEP);
      bytes = Arrays.copyOf(bytes, (int) capacity);
    }
  }
}
