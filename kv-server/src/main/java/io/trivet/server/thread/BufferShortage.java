package io.trivet.server.thread;

import io.netty.util.internal.OutOfDirectMemoryError;

/// A lack of native memory for what goes in and out of sockets. Other clients may have used it up
/// and will give it back: unlike a lack of heap, it does not end the process.
public final class BufferShortage {
  private static final String LIMIT = "io.netty.maxDirectMemory";

  /// This part of the JVM's direct memory is not for sockets.
  private static final int KEPT_PART = 16;

  private BufferShortage() {}

  /// Keeps some of that memory for the log, which cannot go on without. Small buffers are then
  /// refused by Netty, and not by the JDK, which sleeps for half a second each time. Takes effect
  /// only before Netty is used.
  ///
  /// @param directBytes the most that the JVM gives
  public static void keepBelow(long directBytes) {
    if (System.getProperty(LIMIT) == null) {
      System.setProperty(LIMIT, Long.toString(directBytes - directBytes / KEPT_PART));
    }
  }

  /// Whether a failure is that. Netty and the JDK each count that memory, and either may be the one
  /// that refuses; the JDK has no type for it.
  public static boolean isOne(Throwable cause) {
    return cause instanceof OutOfDirectMemoryError
        || (cause instanceof OutOfMemoryError
            && String.valueOf(cause.getMessage()).contains("direct buffer memory"));
  }

  /// Throws a lack of any other memory again.
  public static void require(OutOfMemoryError error) {
    if (!isOne(error)) {
      throw error;
    }
  }
}
