package io.trivet.cli.node;

import java.io.Closeable;
import java.io.IOException;

/// Clears something away should the process be told to end, by Ctrl-C or SIGTERM, before this is
/// closed.
public final class AtExit implements AutoCloseable {
  private static final long BRIEF_MS = 5_000;

  private final Thread hook;

  /// @param left is closed by a thread of the JVM
  public AtExit(Closeable left) {
    hook = new Thread(() -> clear(left), "at-exit");
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /// The same for some seconds at most: a store that hangs is a reason to press Ctrl-C.
  public static AtExit briefly(Closeable left) {
    return new AtExit(() -> {
      try {
        Thread.ofPlatform().daemon().start(() -> clear(left)).join(BRIEF_MS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    });
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The JVM began to end just now.
    }
  }

  private static void clear(Closeable left) {
    try {
      left.close();
    } catch (IOException _) {
      // It stays, as after a kill.
    }
  }
}
