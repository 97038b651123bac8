package io.trivet.server.process;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An error after which nothing that the process says can be relied on.
///
/// Threads: any.
public final class FatalError {

  private static final Logger LOG = LoggerFactory.getLogger(FatalError.class);

  /// EX_IOERR of sysexits: the supervisor sees that it was the disk.
  private static final int EXIT_IO_ERROR = 74;

  /// EX_TEMPFAIL of sysexits: a restart helps.
  private static final int EXIT_FULL_HEAP = 75;

  private static final String FULL_HEAP =
      "the heap is full and the process only collects garbage; exiting. Restart the server,"
          + " with more memory or a larger heap (KV_JAVA_OPTS=-Xmx...) if this recurs";

  private FatalError() {}

  /// From now on what a thread does not catch ends the process. This also readies this class: with
  /// a full heap it could not be loaded, and the process would stay, without its threads.
  public static void catchUncaught() {
    Thread.setDefaultUncaughtExceptionHandler((_, thrown) -> halt(thrown));
  }

  /// A handler that calls [#halt], except during a stop, which still has data to write.
  public static Consumer<Throwable> haltUnless(BooleanSupplier isStopping) {
    return cause -> {
      if (isStopping.getAsBoolean()) {
        LOG.warn("error during shutdown; continuing", cause);
      } else {
        halt(cause);
      }
    };
  }

  /// Ends a process that only collects garbage.
  static void haltForFullHeap() {
    try {
      LOG.error(FULL_HEAP);
      System.err.println("kv: " + FULL_HEAP);
    } finally {
      Runtime.getRuntime().halt(EXIT_FULL_HEAP);
    }
  }

  /// Ends the process at once, before anything false is answered, also if there is no memory left
  /// to say why.
  public static void halt(Throwable cause) {
    try {
      LOG.error(
          "fatal error; exiting without acknowledging pending commands. Check the cause"
              + " below and the disk",
          cause);
      System.err.println(
          "kv: fatal error; exiting without acknowledging pending commands: " + cause);
    } finally {
      Runtime.getRuntime().halt(EXIT_IO_ERROR);
    }
  }
}
