package io.trivet.it.suite;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A child process and all that it starts, which end together.
///
/// The child leads a new process group. Daemons such as the nodes of `kv cluster start` leave that
/// group and outlive their parent, so descendants are also recorded while the child runs. Those
/// whose parent exits at once are found by an environment variable.
///
/// Threads: one, and a shutdown hook.
final class ProcessTree implements AutoCloseable {
  private static final long POLL_MS = 250;

  /// For shutdown hooks, which remove network namespaces and mounts.
  private static final long GRACE_SECONDS = 15;

  private final String marker = "TRIVET_TREE_" + UUID.randomUUID().toString().replace("-", "");
  private final Process root;
  private final Set<ProcessHandle> descendants = ConcurrentHashMap.newKeySet();
  private final Thread shutdownHook = new Thread(this::end);

  ProcessTree(ProcessBuilder builder) throws IOException {
    builder.environment().put(marker, "1");
    root =
        builder
            .command(Stream.concat(Stream.of("setsid"), builder.command().stream()).toList())
            .start();
    try {
      Runtime.getRuntime().addShutdownHook(shutdownHook);
    } catch (IllegalStateException shuttingDown) {
      root.destroyForcibly();
      throw shuttingDown;
    }
  }

  Process root() {
    return root;
  }

  /// Returns whether the child exited within the limit.
  boolean await(Duration limit) throws InterruptedException {
    long startNs = System.nanoTime();
    do {
      descendants.removeIf(process -> !process.isAlive());
      root.descendants().forEach(descendants::add);
    } while (System.nanoTime() - startNs < limit.toNanos()
        && !root.waitFor(POLL_MS, TimeUnit.MILLISECONDS));
    return !root.isAlive();
  }

  /// Makes a JVM print its threads.
  void dumpThreads() {
    signal("QUIT", root.pid());
  }

  /// @throws IllegalStateException if this JVM is shutting down, so that the end of the child is
  ///   not taken for its result
  @Override
  public void close() {
    end();
    Runtime.getRuntime().removeShutdownHook(shutdownHook);
  }

  private synchronized void end() {
    if (root.isAlive()) {
      root.descendants().forEach(descendants::add);
      root.toHandle().destroy();
      root.onExit().completeOnTimeout(root, GRACE_SECONDS, TimeUnit.SECONDS).join();
    }
    descendants.addAll(
        descendants.stream()
            .filter(ProcessHandle::isAlive)
            .flatMap(ProcessHandle::descendants)
            .toList());
    signal("KILL", -root.pid());
    ProcessHandle.allProcesses().filter(this::isMarked).forEach(descendants::add);
    descendants.forEach(ProcessHandle::destroyForcibly);
  }

  private boolean isMarked(ProcessHandle process) {
    try {
      return Files.readString(
              Path.of("/proc/" + process.pid() + "/environ"), StandardCharsets.ISO_8859_1)
          .contains(marker);
    } catch (IOException otherUserOrGone) {
      return false;
    }
  }

  private static void signal(String name, long target) {
    try {
      new ProcessBuilder("bash", "-c", "kill -s " + name + " -- " + target).start().onExit().join();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
