package io.trivet.it.process;

import io.trivet.raft.peer.FreePort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/// A [Reference], or Debian's redis-server 7.0, on a free port and without files.
///
/// A machine need not have 7.0: the tests that want it are then skipped with the reason, but fail
/// with `-Dtrivet.requireRedis=true`. Threads: one test thread, like all servers here.
public final class RedisProcess implements AutoCloseable {
  private static final String EXECUTABLE = "redis-server";
  private static final String VERSION = "v=7.0.";

  private final ServerProcess server;

  private RedisProcess(ServerProcess server) {
    this.server = server;
  }

  /// Starts Redis 7.0 and returns when it answers; skips or fails the test where there is none.
  ///
  /// @param folder takes the log
  /// @param directives of the configuration, as words: `--maxclients`, `10`
  public static RedisProcess start(Path folder, String... directives) {
    requireInstalled();
    return start(EXECUTABLE, folder, folder.resolve("redis.log"), directives);
  }

  /// Starts a reference and returns when it answers.
  public static RedisProcess start(Reference reference, Path folder, String... directives) {
    return start(reference.executable(), folder, folder.resolve(reference + ".log"), directives);
  }

  private static RedisProcess start(String executable, Path folder, Path log, String[] directives) {
    int port = FreePort.any();
    List<String> command =
        List.of(
            executable,
            "--port",
            Integer.toString(port),
            "--bind",
            "127.0.0.1",
            "--dir",
            folder.toString(),
            "--save",
            "",
            "--appendonly",
            "no",
            "--enable-debug-command",
            "local");
    ServerProcess server = new ServerProcess(executable, command, port, log);
    try {
      server.start(List.of(directives));
    } catch (IllegalStateException e) {
      server.close();
      throw e;
    }
    return new RedisProcess(server);
  }

  /// What redis-cli prints, run to its end; skips or fails the test where there is none.
  public static String cli(String... words) throws IOException {
    requireInstalled();
    List<String> command = new ArrayList<>(List.of("redis-cli"));
    command.addAll(List.of(words));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  /// Where it serves clients, on the loopback.
  public int port() {
    return server.port();
  }

  @Override
  public void close() {
    server.close();
  }

  private static void requireInstalled() {
    String version = version();
    boolean isThere = version.contains(VERSION);
    String reason = "redis-server 7.0 is needed for comparison; found: " + version;
    if (Boolean.getBoolean("trivet.requireRedis")) {
      Assertions.assertTrue(isThere, reason);
    }
    Assumptions.assumeTrue(isThere, reason);
  }

  private static String version() {
    try {
      Process process = new ProcessBuilder(EXECUTABLE, "--version").start();
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      return "none";
    }
  }
}
