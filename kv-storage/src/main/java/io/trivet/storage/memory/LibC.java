package io.trivet.storage.memory;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.trivet.storage.platform.Platform;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/// The C library's functions for memory. Where it has none to give they throw [OutOfMemoryError].
///
/// Threads: any.
final class LibC {

  /// Every address, unchecked.
  static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  private static final int PROT_READ_WRITE = 3;
  private static final long MAP_FAILED = -1;
  private static final int MAP_FLAGS = Platform.CURRENT.privateAnonymousMapping();

  /// Parameters of glibc's mallopt.
  private static final int M_TRIM_THRESHOLD = -1;

  private static final int M_MMAP_THRESHOLD = -3;
  private static final int M_MMAP_MAX = -4;

  private static final int LARGE_BLOCK_BYTES = 2 << 20;
  private static final int MOST_LARGE_BLOCKS = 1 << 15; // half of what Linux lets a process map
  private static final int KEPT_BYTES = 8 << 20;

  private static final MethodHandle MALLOC;
  private static final MethodHandle FREE;
  private static final MethodHandle REALLOC;
  private static final MethodHandle MMAP;
  private static final MethodHandle MUNMAP;
  private static final MethodHandle MADVISE;
  private static final @Nullable MethodHandle TRIM; // glibc has it, others have no need
  private static final @Nullable MethodHandle MALLOPT;

  static {
    Linker linker = Linker.nativeLinker();
    SymbolLookup libc = linker.defaultLookup();
    // Not critical calls: they can wait for malloc_trim, and no safepoint would begin meanwhile.
    MALLOC =
        linker.downcallHandle(
            libc.findOrThrow("malloc"), FunctionDescriptor.of(JAVA_LONG, JAVA_LONG));
    FREE = linker.downcallHandle(libc.findOrThrow("free"), FunctionDescriptor.ofVoid(JAVA_LONG));
    REALLOC =
        linker.downcallHandle(
            libc.findOrThrow("realloc"), FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG));
    MMAP =
        linker.downcallHandle(
            libc.findOrThrow("mmap"),
            FunctionDescriptor.of(
                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG));
    MUNMAP =
        linker.downcallHandle(
            libc.findOrThrow("munmap"), FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG));
    MADVISE =
        linker.downcallHandle(
            libc.findOrThrow("madvise"),
            FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
    TRIM =
        libc.find("malloc_trim")
            .map(trim -> linker.downcallHandle(trim, FunctionDescriptor.of(JAVA_INT, JAVA_LONG)))
            .orElse(null);
    MALLOPT =
        libc.find("mallopt")
            .map(mallopt ->
                linker.downcallHandle(mallopt, FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT)))
            .orElse(null);
    tune();
    if (ADDRESS.byteSize() != Long.BYTES) {
      throw new ExceptionInInitializerError("Trivet needs a 64-bit platform");
    }
  }

  private LibC() {}

  /// Has large blocks come from the system and go back to it one by one, of RocksDB as well. Left
  /// to itself glibc keeps them once the first was freed, for each thread that had one.
  private static void tune() {
    setOption(M_MMAP_THRESHOLD, LARGE_BLOCK_BYTES);
    setOption(M_MMAP_MAX, MOST_LARGE_BLOCKS);
    limitArenaSlack(KEPT_BYTES);
  }

  /// Limits the free space at the end of each arena, from its next large `free` on. glibc has eight
  /// arenas per processor, and [#trim] shortens only the first.
  static void limitArenaSlack(long bytes) {
    setOption(M_TRIM_THRESHOLD, (int) Math.min(bytes, KEPT_BYTES));
  }

  private static void setOption(int option, int value) {
    if (MALLOPT == null) {
      return;
    }
    try {
      int _ = (int) MALLOPT.invokeExact(option, value);
    } catch (Throwable e) {
      throw new AssertionError("mallopt downcall", e);
    }
  }

  static long malloc(long bytes) {
    long address;
    try {
      address = (long) MALLOC.invokeExact(bytes);
    } catch (Throwable e) {
      throw new AssertionError("malloc downcall", e);
    }
    return given(address, bytes);
  }

  /// Memory for good that begins at a multiple of its size, a power of two. From aligned_alloc it
  /// would count twice against limits of address space.
  static long mapAligned(long bytes) {
    try {
      long start = (long) MMAP.invokeExact(0L, 2 * bytes, PROT_READ_WRITE, MAP_FLAGS, -1, 0L);
      long aligned = (given(start == MAP_FAILED ? 0 : start, bytes) + bytes) & -bytes;
      int _ = (int) MUNMAP.invokeExact(start, aligned - start);
      int _ = (int) MUNMAP.invokeExact(aligned + bytes, start + bytes - aligned); // may be nothing
      return aligned;
    } catch (OutOfMemoryError e) {
      throw e;
    } catch (Throwable e) {
      throw new AssertionError("mmap downcall", e);
    }
  }

  static long realloc(long address, long bytes) {
    long moved;
    try {
      moved = (long) REALLOC.invokeExact(address, bytes);
    } catch (Throwable e) {
      throw new AssertionError("realloc downcall", e);
    }
    return given(moved, bytes);
  }

  static void free(long address) {
    try {
      FREE.invokeExact(address);
    } catch (Throwable e) {
      throw new AssertionError("free downcall", e);
    }
  }

  /// @param advice from [Platform]
  static void advise(long address, long bytes, int advice) {
    try {
      int _ = (int) MADVISE.invokeExact(address, bytes, advice);
    } catch (Throwable e) {
      throw new AssertionError("madvise downcall", e);
    }
  }

  static void trim() {
    if (TRIM == null) {
      return;
    }
    try {
      int _ = (int) TRIM.invokeExact(0L);
    } catch (Throwable e) {
      throw new AssertionError("malloc_trim downcall", e);
    }
  }

  private static long given(long address, long bytes) {
    if (address == 0) {
      throw new OutOfMemoryError("an allocation of " + bytes + " bytes failed");
    }
    return address;
  }
}
