package io.trivet.storage.key;

import io.trivet.storage.memory.Native;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// The hash slot of a key: CRC-16 of the key, or of its hash tag, modulo 16384 (Redis Cluster
/// specification, "Hash tags"; CRC-16/XMODEM: polynomial 0x1021, initial value 0).
///
/// A stored key may have another slot: see [PlacementRules#slotOf].
public final class Slot {

  /// Persistent: never change. Clients compute it too.
  public static final int COUNT = 16384;

  private static final long EACH_BYTE = 0x0101010101010101L;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /// At `256 * n + b` the sum of the byte b and n zeros behind it.
  private static final char[] CRC = crcTable();

  private Slot() {}

  /// The slot of the `length` bytes at `address`.
  public static int of(long address, int length) {
    if (length < Long.BYTES) {
      return ofAny(address, length);
    }
    int crc = 0;
    long word = head(Native.getLong(address), length);
    for (int next = headBytes(length); !hasBrace(word); next += Long.BYTES) {
      crc = nextEight(crc, word);
      if (next == length) {
        return crc & (COUNT - 1);
      }
      word = Native.getLong(address + next);
    }
    return ofAny(address, length);
  }

  private static int ofAny(long address, int length) {
    int open = indexOf('{', address, 0, length);
    int close = open < 0 ? open : indexOf('}', address, open + 1, length);
    int tagBytes = close - open - 1;
    if (tagBytes <= 0) {
      return crc(address, length) & (COUNT - 1);
    }
    long tag = address + open + 1;
    boolean isOneWord = tagBytes <= Long.BYTES && length - open > Long.BYTES;
    return (isOneWord ? nextEight(0, head(Native.getLong(tag), tagBytes)) : crc(tag, tagBytes))
        & (COUNT - 1);
  }

  /// The slot of a key on the heap.
  public static int of(byte[] key) {
    return of(key, 0, key.length);
  }

  /// The slot of the key in the bytes `[from, to)`.
  public static int of(byte[] bytes, int from, int to) {
    if (to - from < Long.BYTES) {
      return ofAny(bytes, from, to);
    }
    int crc = 0;
    long word = head((long) LONGS.get(bytes, from), to - from);
    for (int next = from + headBytes(to - from); !hasBrace(word); next += Long.BYTES) {
      crc = nextEight(crc, word);
      if (next == to) {
        return crc & (COUNT - 1);
      }
      word = (long) LONGS.get(bytes, next);
    }
    return ofAny(bytes, from, to);
  }

  private static int ofAny(byte[] bytes, int from, int to) {
    int open = indexOf('{', bytes, from, to);
    int close = open < 0 ? open : indexOf('}', bytes, open + 1, to);
    return (close > open + 1 ? crc(bytes, open + 1, close) : crc(bytes, from, to)) & (COUNT - 1);
  }

  /// Whether these bytes hold a hash tag, so that all keys that begin with them share their slot.
  public static boolean hasTag(byte[] prefix) {
    return hasTag(prefix, 0, prefix.length);
  }

  /// Whether the key in the bytes `[from, to)` has a hash tag.
  static boolean hasTag(byte[] bytes, int from, int to) {
    int open = indexOf('{', bytes, from, to);
    return open >= 0 && indexOf('}', bytes, open + 1, to) > open + 1;
  }

  /// Whether the `length` bytes at `address` have a hash tag.
  static boolean hasTag(long address, int length) {
    int open = indexOf('{', address, 0, length);
    return open >= 0 && indexOf('}', address, open + 1, length) > open + 1;
  }

  private static int crc(long address, int length) {
    int crc = 0;
    for (int i = 0; i < length; i++) {
      crc = next(crc, Native.getByte(address + i));
    }
    return crc;
  }

  private static int crc(byte[] key, int from, int to) {
    int crc = 0;
    for (int i = from; i < to; i++) {
      crc = next(crc, key[i]);
    }
    return crc;
  }

  private static int next(int crc, byte b) {
    return ((crc << 8) & 0xFFFF) ^ CRC[((crc >>> 8) ^ b) & 0xFF];
  }

  /// So many bytes go first, 1 to 8, that the rest are whole words.
  private static int headBytes(int length) {
    return (length - 1) % Long.BYTES + 1;
  }

  /// Those bytes of the first word, behind zeros, which leave a sum of zero as it is.
  private static long head(long firstWord, int length) {
    return firstWord << (Byte.SIZE * (Long.BYTES - headBytes(length)));
  }

  /// Slicing by eight: no look-up waits for the one before it. Unrolled, because only the
  /// optimizing compiler would do that.
  private static int nextEight(int crc, long word) {
    long bytes = word ^ Character.reverseBytes((char) crc);
    char[] table = CRC;
    return table[256 * 7 + ((int) bytes & 0xFF)]
        ^ table[256 * 6 + ((int) (bytes >>> 8) & 0xFF)]
        ^ table[256 * 5 + ((int) (bytes >>> 16) & 0xFF)]
        ^ table[256 * 4 + ((int) (bytes >>> 24) & 0xFF)]
        ^ table[256 * 3 + ((int) (bytes >>> 32) & 0xFF)]
        ^ table[256 * 2 + ((int) (bytes >>> 40) & 0xFF)]
        ^ table[256 + ((int) (bytes >>> 48) & 0xFF)]
        ^ table[(int) (bytes >>> 56)];
  }

  private static boolean hasBrace(long word) {
    return matches('{', word) != 0;
  }

  /// The lowest set bit, if any, is in the first byte that equals `wanted`. Such bytes become
  /// zeros, and only a zero gets its top bit from taking one away.
  private static long matches(char wanted, long word) {
    long bytes = word ^ (wanted * EACH_BYTE);
    return (bytes - EACH_BYTE) & ~bytes & (EACH_BYTE << 7);
  }

  /// Most hash tags are short, and at the start of their key. One word then finds each brace,
  /// without the setup of a compiled loop.
  private static int indexOf(char wanted, long address, int from, int to) {
    if (to - from >= Long.BYTES) {
      long found = matches(wanted, Native.getLong(address + from));
      if (found != 0) {
        return from + Long.numberOfTrailingZeros(found) / Byte.SIZE;
      }
    }
    for (int i = from; i < to; i++) {
      if (Native.getByte(address + i) == wanted) {
        return i;
      }
    }
    return -1;
  }

  private static int indexOf(char wanted, byte[] key, int from, int to) {
    for (int i = from; i < to; i++) {
      if (key[i] == wanted) {
        return i;
      }
    }
    return -1;
  }

  private static char[] crcTable() {
    char[] table = new char[256 * Long.BYTES];
    for (int i = 0; i < table.length; i++) {
      int crc = i < 256 ? i << 8 : table[i - 256];
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) != 0 ? (crc << 1) ^ 0x1021 : crc << 1;
      }
      table[i] = (char) crc;
    }
    return table;
  }
}
