package io.trivet.server.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.MemorySegment;
import java.util.Objects;

/// Bytes of a Lua string, where they lie. Valid while that string is on a stack or in a table.
record Text(long address, int length) {

  /// All of the address space.
  static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  /// The string of C at `address`, or its first `longest` bytes.
  static Text ofC(long address, int longest) {
    int length = 0;
    while (length < longest && MEMORY.get(JAVA_BYTE, address + length) != 0) {
      length++;
    }
    return new Text(address, length);
  }

  /// The byte at `index`, 0 to 255; past the end 0, which ends a string of C.
  int at(int index) {
    return index >= 0 && index < length ? MEMORY.get(JAVA_BYTE, address + index) & 0xff : 0;
  }

  /// The low 64 bits of the unsigned integer in `count` bytes at `from`.
  long integer(int from, int count, boolean isBigEndian) {
    long value = 0;
    for (int i = 0; i < count; i++) {
      value = (value << Byte.SIZE) | at(from + (isBigEndian ? i : count - 1 - i));
    }
    return value;
  }

  /// The bytes `[from, to)`.
  Text slice(int from, int to) {
    Objects.checkFromToIndex(from, to, length);
    return new Text(address + from, to - from);
  }

  /// The bytes before the first zero, which is all that a function of C sees.
  Text untilZero() {
    return ofC(address, length);
  }

  void copyTo(byte[] target, int at) {
    MemorySegment.copy(MEMORY, JAVA_BYTE, address, target, at, length);
  }

  /// One character a byte.
  @Override
  public String toString() {
    byte[] bytes = new byte[length];
    copyTo(bytes, 0);
    return new String(bytes, ISO_8859_1);
  }
}
