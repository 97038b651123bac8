package io.trivet.storage.memory;

import static io.trivet.storage.memory.LibC.ALL;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.LongAdder;

/// Native memory by address, with unaligned little-endian access. Small blocks come from [Slabs],
/// large ones from the C library.
///
/// Addresses are plain longs, so that an entry costs no Java object. The price is that nothing is
/// checked: a wrong address ends the process. The system property `trivet.memory.checked=true`
/// routes every access through [CheckedMemory], which knows all living blocks; the module's pom
/// names the tests that run so.
///
/// Threads: any; every method is safe to call concurrently on memory that the callers do not share.
public final class Native {

  /// What the C library adds to a block, and the step to which it rounds (glibc, 64 bit).
  private static final int BLOCK_HEADER_BYTES = 8;

  private static final int BLOCK_STEP_BYTES = 16;

  private static final boolean CHECKED = Boolean.getBoolean("trivet.memory.checked");

  private static final Accessors ACCESSORS = Accessors.fastest();
  private static final MethodHandle GET_BYTE = ACCESSORS.getter(JAVA_BYTE);
  private static final MethodHandle PUT_BYTE = ACCESSORS.setter(JAVA_BYTE);
  private static final MethodHandle GET_SHORT = ACCESSORS.getter(JAVA_SHORT);
  private static final MethodHandle PUT_SHORT = ACCESSORS.setter(JAVA_SHORT);
  private static final MethodHandle GET_INT = ACCESSORS.getter(JAVA_INT);
  private static final MethodHandle PUT_INT = ACCESSORS.setter(JAVA_INT);
  private static final MethodHandle GET_LONG = ACCESSORS.getter(JAVA_LONG);
  private static final MethodHandle PUT_LONG = ACCESSORS.setter(JAVA_LONG);
  private static final MethodHandle COPY = ACCESSORS.copier();

  /// Up to so many bytes are copied from and to an array without a call, as most keys are.
  private static final int FEW_BYTES = 32;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final Slabs SLABS =
      new Slabs(
          Slabs.setsFor(
              Runtime.getRuntime().availableProcessors(), Runtime.getRuntime().maxMemory()));
  private static final LongAdder ALLOCATED_BYTES = new LongAdder();

  private Native() {}

  /// Bytes that a block for `bytes` really takes.
  public static long blockBytes(long bytes) {
    return isSmall(bytes)
        ? Slabs.blockBytes((int) bytes)
        : (bytes + BLOCK_HEADER_BYTES + BLOCK_STEP_BYTES - 1) & -BLOCK_STEP_BYTES;
  }

  /// Allocates `bytes` of uninitialised memory. The caller owns it and gives it back with [#free].
  ///
  /// @throws OutOfMemoryError if the allocator has no more
  public static long allocate(long bytes) {
    long address = isSmall(bytes) ? SLABS.allocate((int) bytes) : LibC.malloc(bytes);
    ALLOCATED_BYTES.add(blockBytes(bytes));
    if (CHECKED) {
      CheckedMemory.allocated(address, bytes);
    }
    return address;
  }

  /// Gives a block another size, and returns where it lies then, with what it held as far as both
  /// sizes reach. A large block moves by its page table, without a copy.
  ///
  /// @param bytes the size it was allocated with
  /// @throws OutOfMemoryError if the allocator has no more; the block is as it was then
  public static long reallocate(long address, long bytes, long newBytes) {
    if (isSmall(bytes) || isSmall(newBytes)) {
      long other = allocate(newBytes);
      copy(address, other, Math.min(bytes, newBytes));
      free(address, bytes);
      return other;
    }
    long moved = LibC.realloc(address, newBytes);
    ALLOCATED_BYTES.add(blockBytes(newBytes) - blockBytes(bytes));
    if (CHECKED) {
      CheckedMemory.freed(address, bytes);
      CheckedMemory.allocated(moved, newBytes);
    }
    return moved;
  }

  /// Frees a block of [#allocate]; `bytes` is the size it was allocated with.
  public static void free(long address, long bytes) {
    if (CHECKED) {
      CheckedMemory.freed(address, bytes);
    }
    ALLOCATED_BYTES.add(-blockBytes(bytes));
    if (isSmall(bytes)) {
      SLABS.free(address);
    } else {
      LibC.free(address);
    }
  }

  /// Moves a block, if that helps to free the memory around it; returns where it lies then.
  public static long compact(long address) {
    if (!CHECKED) {
      return SLABS.compact(address);
    }
    long bytes = CheckedMemory.bytesOf(address);
    CheckedMemory.freed(address, bytes); // first: another thread may get the place at once
    long moved = SLABS.compact(address);
    CheckedMemory.allocated(moved, bytes);
    return moved;
  }

  /// What would be freed if all blocks were compacted.
  public static long fragmentedBytes() {
    return SLABS.spareBytes();
  }

  /// What compacting has freed so far.
  public static long compactedBytes() {
    return SLABS.compactedBytes();
  }

  /// Of empty slabs that stay in RAM because they share a huge page with others.
  public static long idleBytes() {
    return SLABS.idleBytes();
  }

  /// Gives those back to the system.
  public static void releaseIdle() {
    SLABS.trim();
  }

  /// Gives the pages of freed blocks back to the system, which the allocators keep else. Whoever
  /// allocates meanwhile may have to wait.
  static void trim() {
    SLABS.trim();
    LibC.trim();
  }

  /// Bytes of all living blocks as the allocator counts them.
  public static long allocatedBytes() {
    return ALLOCATED_BYTES.sum();
  }

  private static boolean isSmall(long bytes) {
    return bytes <= Slabs.MOST_BYTES;
  }

  public static byte getByte(long address) {
    check(address, 1);
    try {
      return (byte) GET_BYTE.invokeExact(address);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  public static void putByte(long address, byte value) {
    check(address, 1);
    try {
      PUT_BYTE.invokeExact(address, value);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  public static short getShort(long address) {
    check(address, Short.BYTES);
    try {
      return (short) GET_SHORT.invokeExact(address);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  public static void putShort(long address, short value) {
    check(address, Short.BYTES);
    try {
      PUT_SHORT.invokeExact(address, value);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  public static int getInt(long address) {
    check(address, Integer.BYTES);
    try {
      return (int) GET_INT.invokeExact(address);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  public static void putInt(long address, int value) {
    check(address, Integer.BYTES);
    try {
      PUT_INT.invokeExact(address, value);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  public static long getLong(long address) {
    check(address, Long.BYTES);
    try {
      return (long) GET_LONG.invokeExact(address);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  public static void putLong(long address, long value) {
    check(address, Long.BYTES);
    try {
      PUT_LONG.invokeExact(address, value);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  /// Copies between native blocks, which may overlap.
  public static void copy(long sourceAddress, long targetAddress, long bytes) {
    check(sourceAddress, bytes);
    check(targetAddress, bytes);
    try {
      COPY.invokeExact(sourceAddress, targetAddress, bytes);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  /// Copies `bytes` bytes of `source` from index `from` into native memory.
  public static void copyIn(byte[] source, int from, int bytes, long targetAddress) {
    check(targetAddress, bytes);
    if (bytes > FEW_BYTES || bytes < 0) {
      MemorySegment.copy(source, from, ALL, JAVA_BYTE, targetAddress, bytes);
    } else if (bytes >= Long.BYTES) {
      int last = bytes - Long.BYTES;
      for (int i = 0; i < last; i += Long.BYTES) {
        putLong(targetAddress + i, (long) LONGS.get(source, from + i));
      }
      putLong(targetAddress + last, (long) LONGS.get(source, from + last));
    } else {
      for (int i = 0; i < bytes; i++) {
        putByte(targetAddress + i, source[from + i]);
      }
    }
  }

  /// Copies `bytes` bytes of native memory into `target` from index `from`.
  public static void copyOut(long sourceAddress, byte[] target, int from, int bytes) {
    check(sourceAddress, bytes);
    if (bytes > FEW_BYTES || bytes < 0) {
      MemorySegment.copy(ALL, JAVA_BYTE, sourceAddress, target, from, bytes);
    } else if (bytes >= Long.BYTES) {
      int last = bytes - Long.BYTES;
      for (int i = 0; i < last; i += Long.BYTES) {
        LONGS.set(target, from + i, getLong(sourceAddress + i));
      }
      LONGS.set(target, from + last, getLong(sourceAddress + last));
    } else {
      for (int i = 0; i < bytes; i++) {
        target[from + i] = getByte(sourceAddress + i);
      }
    }
  }

  /// The bytes of a block to be read or written through a buffer, as long as the block lives.
  public static ByteBuffer view(long address, int bytes) {
    check(address, bytes);
    return MemorySegment.ofAddress(address).reinterpret(bytes).asByteBuffer();
  }

  public static void fill(long address, long bytes, byte value) {
    check(address, bytes);
    ALL.asSlice(address, bytes).fill(value);
  }

  /// True if the two blocks of `bytes` bytes are equal.
  public static boolean equal(long a, long b, int bytes) {
    check(a, bytes);
    check(b, bytes);
    int i = 0;
    for (; i + Long.BYTES <= bytes; i += Long.BYTES) {
      if (getLong(a + i) != getLong(b + i)) {
        return false;
      }
    }
    for (; i < bytes; i++) {
      if (getByte(a + i) != getByte(b + i)) {
        return false;
      }
    }
    return true;
  }

  /// True if the block at `address` begins with these bytes.
  public static boolean equal(byte[] bytes, long address) {
    check(address, bytes.length);
    int i = 0;
    for (; i + Long.BYTES <= bytes.length; i += Long.BYTES) {
      if ((long) LONGS.get(bytes, i) != getLong(address + i)) {
        return false;
      }
    }
    for (; i < bytes.length; i++) {
      if (bytes[i] != getByte(address + i)) {
        return false;
      }
    }
    return true;
  }

  /// What an accessor throws is passed on as it is.
  private static RuntimeException unchecked(Throwable thrown) {
    if (thrown instanceof Error error) {
      throw error;
    }
    return (RuntimeException) thrown;
  }

  private static void check(long address, long bytes) {
    if (CHECKED) {
      CheckedMemory.access(address, bytes);
    }
  }
}
