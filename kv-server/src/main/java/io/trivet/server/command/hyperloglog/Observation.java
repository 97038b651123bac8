package io.trivet.server.command.hyperloglog;

import io.trivet.storage.value.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// What a sketch learns from an element.
///
/// @param register chosen by the lowest 14 bits of the element's hash
/// @param rank the place of the first 1 in the other bits, from 1 to [#MOST_RANK]
record Observation(int register, int rank) {
  private static final int REGISTER_BITS = 14;

  static final int REGISTERS = 1 << REGISTER_BITS;
  static final int MOST_RANK = Long.SIZE - REGISTER_BITS + 1;

  /// Of MurmurHash64A (Austin Appleby, public domain). Persistent: never change.
  private static final long MULTIPLIER = 0xC6A4A7935BD1E995L;

  private static final long SEED = 0xADC83B19L;
  private static final int SHIFT = 47;

  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  static Observation of(Bytes element) {
    long hash = hash(element.array());
    int zeros = Long.numberOfTrailingZeros(hash >>> REGISTER_BITS);
    return new Observation((int) hash & (REGISTERS - 1), Math.min(zeros + 1, MOST_RANK));
  }

  private static long hash(byte[] bytes) {
    long hash = SEED ^ (bytes.length * MULTIPLIER);
    int at = 0;
    for (; bytes.length - at >= Long.BYTES; at += Long.BYTES) {
      long word = (long) WORDS.get(bytes, at);
      hash = (hash ^ (folded(word * MULTIPLIER) * MULTIPLIER)) * MULTIPLIER;
    }
    if (at < bytes.length) {
      for (int i = at; i < bytes.length; i++) {
        hash ^= (bytes[i] & 0xFFL) << ((i - at) * Byte.SIZE);
      }
      hash *= MULTIPLIER;
    }
    return folded(folded(hash) * MULTIPLIER);
  }

  private static long folded(long word) {
    return word ^ (word >>> SHIFT);
  }
}
