package io.trivet.server.thread;

import io.netty.util.internal.OutOfDirectMemoryError;

/// A lack of native memory for what goes in and out of sockets. Other clients may have used it up
/// and will give it back: unlike a lack of heap, it does not end the process.
public final class BufferShortage {
  private BufferShortage() {}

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
