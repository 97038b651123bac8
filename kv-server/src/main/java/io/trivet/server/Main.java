package io.trivet.server;

import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.ConfigSource;
import io.trivet.server.config.ProcessOptions;
import io.trivet.server.node.Server;
import io.trivet.server.process.CompilerPriority;
import io.trivet.server.process.DescriptorLimit;
import io.trivet.server.process.FatalError;
import io.trivet.server.process.GcWatchdog;
import io.trivet.server.process.Machine;
import io.trivet.server.process.ProcessLog;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.web.OwnNode;
import io.trivet.server.web.Site;
import io.trivet.storage.platform.SystemCalls;
import io.trivet.storage.time.SystemClock;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Runs one node until it is told to stop: `[FILE] [--directive value]...`, as redis-server takes
/// it.
public final class Main {
  /// Set in the container image. A restart policy that survives a reboot restarts a process
  /// whatever its exit code, so a removed node must not exit there.
  private static final String IDLE_IF_REMOVED = "KV_IDLE_IF_REMOVED";

  private Main() {}

  /// Whether a process whose work is over must not exit.
  public static boolean mustIdleWhenFinished() {
    return "yes".equals(System.getenv(IDLE_IF_REMOVED));
  }

  /// Starts a node and returns when it has stopped. SIGTERM and SIGINT stop it and end the process
  /// with 0 if all went well; SIGHUP does nothing.
  ///
  /// @param console makes the web console when a browser first asks for it
  /// @throws IOException if the configuration is wrong, with a line for each problem, or if the
  ///   data or an address is not to be had, in which case the message says what to do; or if it did
  ///   not stop well
  public static void run(List<String> arguments, Function<OwnNode, Site> console)
      throws IOException {
    DescriptorLimit.requireEnough(); // before the log is opened, which would fail without a word
    FatalError.catchUncaught();
    SystemCalls.ignoreHangUp();
    CompilerPriority.lower();
    BufferShortage.keepBelow(Machine.directBytes());
    ConfigSource source = ConfigSource.of(arguments, System.in);
    AtomicReference<@Nullable Server> running = new AtomicReference<>();
    Thread stopper = Server.THREADS.newThread(() -> stopBySignal(running.get()));
    stopper.setName("stop");
    Runtime.getRuntime().addShutdownHook(stopper);
    CountDownLatch stopped = new CountDownLatch(1);
    Server.THREADS
        .daemons("gc-watchdog")
        .newThread(() -> GcWatchdog.run(new SystemClock()::monotonicNs, stopped))
        .start();
    try {
      Server server = start(source, console);
      running.set(server);
      // Redis's words, for which Testcontainers and other tools wait.
      LoggerFactory.getLogger(Main.class).info("Ready to accept connections");
      server.awaitStop();
      if (server.isRemoved() && mustIdleWhenFinished()) {
        idle();
      }
      if (!server.isStoppedWell()) {
        throw new IOException("the server did not stop cleanly; see its log");
      }
    } finally {
      stopped.countDown();
      forget(stopper);
    }
  }

  /// Waits for the signal that ends the process.
  private static void idle() {
    LoggerFactory.getLogger(Main.class)
        .warn("this removed node stays idle, with all ports closed; remove its container");
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// The JVM would end with 128 and the number of the signal, which service managers take for a
  /// failure. Before a server runs there is nothing to stop: a start may be cut off anywhere.
  private static void stopBySignal(@Nullable Server server) {
    if (server != null) {
      server.stop(
          isSigint() ? ProcessOptions.SHUTDOWN_ON_SIGINT : ProcessOptions.SHUTDOWN_ON_SIGTERM);
      server.awaitStop();
    }
    boolean isWell = server == null || server.isStoppedWell();
    Runtime.getRuntime().halt(isWell ? 0 : 1);
  }

  /// No supported API tells a shutdown hook its signal. The JVM waits for the hooks on a thread
  /// that it names after the signal.
  private static boolean isSigint() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().equals("SIGINT handler"));
  }

  private static void forget(Thread stopper) {
    try {
      Runtime.getRuntime().removeShutdownHook(stopper);
    } catch (IllegalStateException stopping) {
      return; // by a signal, and the hook ends the process
    }
  }

  /// Starts a node. To close it is to stop it, and to wait until it has stopped.
  ///
  /// @throws IOException as [#run] does
  public static Closeable start(List<String> arguments) throws IOException {
    Server server = start(ConfigSource.of(arguments, System.in), null);
    return () -> {
      server.stop();
      server.awaitStop();
    };
  }

  private static Server start(ConfigSource source, @Nullable Function<OwnNode, Site> console)
      throws IOException {
    Config config = load(source);
    ProcessLog.begin(config);
    return Server.start(config, console);
  }

  private static Config load(ConfigSource source) throws IOException {
    try {
      return ConfigLoader.load(source);
    } catch (ConfigException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
