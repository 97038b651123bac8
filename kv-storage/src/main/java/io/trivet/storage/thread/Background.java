package io.trivet.storage.thread;

import io.trivet.storage.platform.SystemCalls;

/// Work that gives way to clients where both want a processor, and then has about a tenth of it.
/// Not for work that holds a slot: whoever waits for that would wait for the processor too.
///
/// Only Linux has a niceness for each thread, and the JVM leaves it alone. Elsewhere, and where it
/// is refused, the work is as any other.
public final class Background {

  private static final int NICENESS = 10;

  private Background() {}

  /// The whole life of a thread, which cannot be taken back to the foreground.
  public static Runnable of(Runnable life) {
    return () -> {
      SystemCalls.niceThread(SystemCalls.CALLING_THREAD, NICENESS);
      life.run();
    };
  }
}
