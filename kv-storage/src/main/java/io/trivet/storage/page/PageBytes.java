package io.trivet.storage.page;

import io.trivet.storage.memory.Native;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// Little-endian access to a block that is an array, or else native memory at an address.
///
/// A varint has 7 bits in each byte, the lowest first; the high bit says that more follow.
final class PageBytes {
  private static final VarHandle SHORTS = view(short[].class);
  private static final VarHandle INTS = view(int[].class);
  private static final VarHandle LONGS = view(long[].class);

  private PageBytes() {}

  private static VarHandle view(Class<?> type) {
    return MethodHandles.byteArrayViewVarHandle(type, ByteOrder.LITTLE_ENDIAN);
  }

  static byte getByte(byte @Nullable [] array, long address, int at) {
    return array == null ? Native.getByte(address + at) : array[at];
  }

  /// Unsigned.
  static int getShort(byte @Nullable [] array, long address, int at) {
    return (array == null ? Native.getShort(address + at) : (short) SHORTS.get(array, at)) & 0xFFFF;
  }

  static void putShort(byte @Nullable [] array, long address, int at, int value) {
    if (array == null) {
      Native.putShort(address + at, (short) value);
    } else {
      SHORTS.set(array, at, (short) value);
    }
  }

  static long getLong(byte @Nullable [] array, long address, int at) {
    return array == null ? Native.getLong(address + at) : (long) LONGS.get(array, at);
  }

  /// A number of 0, 4 or 8 bytes; one of 4 is unsigned.
  static long getFixed(byte @Nullable [] array, long address, int at, int bytes) {
    if (bytes == Integer.BYTES) {
      int value = array == null ? Native.getInt(address + at) : (int) INTS.get(array, at);
      return Integer.toUnsignedLong(value);
    }
    return bytes == 0 ? 0 : getLong(array, address, at);
  }

  static void putFixed(byte @Nullable [] array, long address, int at, int bytes, long value) {
    if (bytes == Integer.BYTES && array == null) {
      Native.putInt(address + at, (int) value);
    } else if (bytes == Integer.BYTES) {
      INTS.set(array, at, (int) value);
    } else if (bytes == Long.BYTES && array == null) {
      Native.putLong(address + at, value);
    } else if (bytes == Long.BYTES) {
      LONGS.set(array, at, value);
    }
  }

  static long getVarint(byte @Nullable [] array, long address, int at) {
    byte first = getByte(array, address, at);
    return first >= 0 ? first : getLongerVarint(array, address, at);
  }

  private static long getLongerVarint(byte @Nullable [] array, long address, int at) {
    long value = 0;
    for (int shift = 0, next = at; ; shift += 7, next++) {
      byte part = getByte(array, address, next);
      value |= (part & 0x7FL) << shift;
      if (part >= 0) {
        return value;
      }
    }
  }

  /// Returns the position behind it.
  static int putVarint(byte @Nullable [] array, long address, int at, long value) {
    long rest = value;
    int next = at;
    do {
      byte part = (byte) (rest >>> 7 == 0 ? rest : rest | 0x80);
      if (array == null) {
        Native.putByte(address + next, part);
      } else {
        array[next] = part;
      }
      next++;
      rest >>>= 7;
    } while (rest != 0);
    return next;
  }

  static int varintBytes(long value) {
    return value >>> 7 == 0 ? 1 : (70 - Long.numberOfLeadingZeros(value)) / 7;
  }

  /// The ranges may overlap.
  static void copy(
      byte @Nullable [] source,
      long sourceAddress,
      int from,
      byte @Nullable [] target,
      long targetAddress,
      int to,
      int bytes) {
    if (bytes == 0) {
      return;
    }
    if (source == null) {
      if (target == null) {
        Native.copy(sourceAddress + from, targetAddress + to, bytes);
      } else {
        Native.copyOut(sourceAddress + from, target, to, bytes);
      }
    } else if (target == null) {
      Native.copyIn(source, from, bytes, targetAddress + to);
    } else {
      System.arraycopy(source, from, target, to, bytes);
    }
  }

  /// Compares `length` bytes of a block with another array, as unsigned bytes.
  static int compare(byte @Nullable [] array, long address, int at, int length, byte[] other) {
    int common = Math.min(length, other.length);
    int i = 0;
    for (; i + Long.BYTES <= common; i += Long.BYTES) {
      long own = getLong(array, address, at + i);
      long others = (long) LONGS.get(other, i);
      if (own != others) {
        return Long.compareUnsigned(Long.reverseBytes(own), Long.reverseBytes(others));
      }
    }
    for (; i < common; i++) {
      int order = Byte.compareUnsigned(getByte(array, address, at + i), other[i]);
      if (order != 0) {
        return order;
      }
    }
    return length - other.length;
  }
}
