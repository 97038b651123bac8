package io.trivet.storage.value;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// A 32-bit hash of byte strings, by folded multiplications whose factors follow from a seed.
///
/// Persistent: never change. It orders the members in the pages of a collection.
record SeededHash(long seed, long multiplier, long lastMultiplier) {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  static SeededHash of(long seed) {
    long multiplier = spread(seed) | 1;
    return new SeededHash(seed, multiplier, spread(multiplier) | 1);
  }

  /// The hash of `source[from, to)`; never 0.
  int of(byte[] source, int from, int to) {
    long state = seed ^ (to - from);
    int at = from;
    for (; to - at > 8; at += 8) {
      state = fold(state ^ (long) LONG.get(source, at), multiplier);
    }
    state = fold(state ^ lastBytes(source, at, to), lastMultiplier);
    int folded = (int) (state ^ (state >>> 32));
    return folded == 0 ? 1 : folded;
  }

  /// The last 0 to 8 bytes as one word; the length is mixed in elsewhere.
  private static long lastBytes(byte[] source, int at, int to) {
    int length = to - at;
    if (length == 8) {
      return (long) LONG.get(source, at);
    }
    if (length >= 4) {
      return ((long) (int) INT.get(source, at) << 32)
          | ((int) INT.get(source, to - 4) & 0xFFFFFFFFL);
    }
    if (length == 0) {
      return 0;
    }
    return (source[at] & 0xFFL)
        | (source[at + (length >> 1)] & 0xFFL) << 8
        | (source[to - 1] & 0xFFL) << 16;
  }

  private static long fold(long word, long multiplier) {
    return (word * multiplier) ^ Math.unsignedMultiplyHigh(word, multiplier);
  }

  private static long spread(long word) {
    long mixed = (word ^ (word >>> 32)) * 0x9E3779B97F4A7C15L;
    return mixed ^ (mixed >>> 29);
  }
}
