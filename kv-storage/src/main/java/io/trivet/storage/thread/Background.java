package io.trivet.storage.thread;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/// Work that gives way to clients where both want a processor, and then has about a tenth of it.
/// Not for work that holds a slot: whoever waits for that would wait for the processor too.
///
/// Only Linux has a niceness for each thread, and the JVM leaves it alone. Elsewhere, and where it
/// is refused, the work is as any other.
public final class Background {

  private static final int NICENESS = 10;
  private static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");
  private static final MethodHandle NICE =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("nice"),
              FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  private Background() {}

  /// The whole life of a thread, which cannot be taken back to the foreground.
  public static Runnable of(Runnable life) {
    return () -> {
      if (IS_LINUX) {
        enter();
      }
      life.run();
    };
  }

  private static void enter() {
    try {
      int _ = (int) NICE.invokeExact(NICENESS);
    } catch (Throwable e) {
      throw new AssertionError("nice downcall", e);
    }
  }
}
