package io.trivet.storage.platform;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Calls for files that the JDK does not offer, on Linux. Elsewhere they do nothing.
///
/// Threads: any.
public final class FileCalls {

  private static final int O_RDONLY = 0;
  private static final int O_WRONLY = 1;
  private static final int POSIX_FADV_DONTNEED = 4;
  private static final int SYNC_FILE_RANGE_WRITE = 2;

  private static final @Nullable MethodHandle OPEN =
      function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
  private static final @Nullable MethodHandle CLOSE =
      function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
  private static final @Nullable MethodHandle ADVISE =
      function(
          "posix_fadvise",
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
  private static final @Nullable MethodHandle ALLOCATE =
      function(
          "fallocate", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG));
  private static final @Nullable MethodHandle SYNC_RANGE =
      function(
          "sync_file_range",
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));

  /// A function of the C library with all its arguments but the descriptor.
  @FunctionalInterface
  private interface Call {
    int on(int descriptor) throws Throwable;
  }

  private FileCalls() {}

  /// Nobody will read a file soon that is synced: it need not push others out of memory.
  public static void dropFromCache(Path file) {
    if (ADVISE != null) {
      var _ =
          call(file, O_RDONLY, open -> (int) ADVISE.invokeExact(open, 0L, 0L, POSIX_FADV_DONTNEED));
    }
  }

  /// Starts to write a file's changed pages to the disk, and does not wait for them. An error is
  /// left for the next fsync to report.
  public static void startWriteback(Path file) {
    if (SYNC_RANGE != null) {
      var _ =
          call(
              file,
              O_RDONLY,
              open -> (int) SYNC_RANGE.invokeExact(open, 0L, 0L, SYNC_FILE_RANGE_WRITE));
    }
  }

  /// Has the file system set blocks aside for the first bytes of a file, which read as zeros.
  ///
  /// @return false if it has not, for whatever reason
  public static boolean allocate(Path file, long bytes) {
    return ALLOCATE != null
        && call(file, O_WRONLY, open -> (int) ALLOCATE.invokeExact(open, 0, 0L, bytes));
  }

  /// Returns whether it succeeded.
  private static boolean call(Path file, int flags, Call call) {
    if (OPEN == null || CLOSE == null) {
      return false;
    }
    try (Arena arena = Arena.ofConfined()) {
      int descriptor = (int) OPEN.invokeExact(arena.allocateFrom(file.toString()), flags);
      if (descriptor < 0) {
        return false;
      }
      int result = call.on(descriptor);
      int _ = (int) CLOSE.invokeExact(descriptor);
      return result == 0;
    } catch (Throwable e) {
      throw new AssertionError("downcall for a file", e);
    }
  }

  private static @Nullable MethodHandle function(String name, FunctionDescriptor descriptor) {
    if (Platform.CURRENT != Platform.LINUX) {
      return null;
    }
    Linker linker = Linker.nativeLinker();
    return linker
        .defaultLookup()
        .find(name)
        .map(address -> linker.downcallHandle(address, descriptor))
        .orElse(null);
  }
}
