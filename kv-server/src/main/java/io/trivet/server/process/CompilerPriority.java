package io.trivet.server.process;

import io.trivet.storage.platform.KernelFiles;
import io.trivet.storage.platform.SystemCalls;

/// Lets requests run ahead of the JVM's optimizing compiler (ADR 0143).
public final class CompilerPriority {
  /// A tenth of another thread's share. Any less, and a safepoint could wait long for the compiler.
  private static final int NICENESS = 10;

  private CompilerPriority() {}

  /// Lowers the priority of the compiler's present threads, on Linux.
  public static void lower() {
    for (int thread : KernelFiles.SYSTEM.threadsNamed("C2 Compiler")) {
      SystemCalls.niceThread(thread, NICENESS);
    }
  }
}
