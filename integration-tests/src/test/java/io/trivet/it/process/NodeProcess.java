package io.trivet.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.peer.FreePort;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A node as a user runs it: `kv server` in a JVM of its own, on a free port, with its data in a
/// folder of the test.
///
/// Threads: one test thread, like all servers here.
public final class NodeProcess implements AutoCloseable {
  /// The tree of the packages, whose runtime, libraries and class cache processes have; empty if
  /// they have those of the tests.
  private static final String TRAINED = System.getProperty("trivet.trained", "");

  private static final List<String> JVM =
      List.of(
          (TRAINED.isEmpty() ? System.getProperty("java.home") : TRAINED + "/runtime")
              + "/bin/java",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-XX:+UseCompactObjectHeaders",
          "-XX:TieredStopAtLevel=" + Integer.getInteger("trivet.compilerLevel", 4),
          "-Djava.library.path="
              + (TRAINED.isEmpty()
                  ? System.getProperty("java.library.path")
                  : TRAINED + "/native"));

  private static final Pattern PRIVATE_KB = Pattern.compile("RssAnon:\\s*(\\d+) kB");
  private static final int HEAP_MB = 256;
  private static final int HEAP_PERCENT = 40;

  private final ServerProcess server;

  private NodeProcess(ServerProcess server) {
    this.server = server;
  }

  /// What ends at its start: the exit code and all it printed.
  public record Refusal(int exitCode, String log) {}

  /// The words with which a `kv` command is run, without what is behind `kv`.
  ///
  /// @param heapMb the most that its heap may take, and that of nodes which it starts, in MiB
  public static List<String> kv(int heapMb) {
    List<String> command = new ArrayList<>(JVM);
    if (!TRAINED.isEmpty()) {
      command.addAll(List.of("-XX:AOTCache=" + TRAINED + "/kv.aot", "-Xlog:disable"));
      // Most nodes of a test run too briefly to gain from compiling early.
      command.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTReplayTraining"));
    }
    command.addAll(List.of("-Xmx" + heapMb + "m", "-cp", classPath(), "io.trivet.cli.Main"));
    return command;
  }

  /// The words with which a node is started, without its configuration.
  ///
  /// @param heapMb the most that its heap may take, in MiB
  public static List<String> command(int heapMb) {
    List<String> command = kv(heapMb);
    command.add("server");
    return command;
  }

  /// Starts a node on an empty or used folder and returns when it answers.
  ///
  /// @param folder takes the data and the log
  /// @param directives of the configuration, as words: `--appendfsync`, `always`
  public static NodeProcess start(Path folder, String... directives) {
    NodeProcess node = new NodeProcess(on(folder));
    node.restart(directives);
    return node;
  }

  /// Starts a node with the default action for SIGINT, as in a terminal's foreground. A background
  /// job of a shell ignores that signal, and so would every process that its tests start.
  public static NodeProcess startInterruptible(Path folder) {
    return startThrough(List.of("env", "--default-signal=INT"), folder);
  }

  /// Starts a node through a program that executes its arguments.
  public static NodeProcess startThrough(List<String> wrapper, Path folder) {
    List<String> command = new ArrayList<>(wrapper);
    command.addAll(command(HEAP_MB));
    NodeProcess node = new NodeProcess(on(folder, command));
    node.restart();
    return node;
  }

  /// Starts a node that has little to serve clients with.
  ///
  /// @param openFiles of which it may have so many, sockets included
  /// @param bufferMb of memory for what comes from clients and goes to them, in MiB
  public static NodeProcess startPoor(
      Path folder, int openFiles, int bufferMb, String... directives) {
    NodeProcess node = new NodeProcess(on(folder, poor(openFiles, bufferMb)));
    node.restart(directives);
    return node;
  }

  /// Starts a node that takes the machine for so small, in MiB, with the launcher's share of heap.
  public static NodeProcess startSmall(Path folder, int machineMb, String... directives) {
    NodeProcess node = new NodeProcess(on(folder, smallCommand(machineMb)));
    node.restart(directives);
    return node;
  }

  /// Like [#command], for a machine with this much memory, in MiB.
  public static List<String> smallCommand(int machineMb) {
    List<String> command = command(machineMb * HEAP_PERCENT / 100);
    command.add(command.indexOf("-cp"), "-XX:MaxRAM=" + machineMb + "m");
    command.add(command.indexOf("-cp"), "-XX:+UseSerialGC"); // as Java chooses there
    command.addAll( // as in the launcher
        command.indexOf("-cp"),
        List.of(
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:ArchiveRelocationMode=0",
            "-XX:-ShrinkHeapInSteps"));
    return command;
  }

  /// As [#refused], with few files.
  public static Refusal refusedPoor(Path folder, int openFiles, String... directives) {
    try (ServerProcess server = on(folder, poor(openFiles, HEAP_MB))) {
      return new Refusal(server.fail(List.of(directives)), server.log());
    }
  }

  private static List<String> poor(int openFiles, int bufferMb) {
    List<String> command = new ArrayList<>();
    command.addAll(List.of("bash", "-c", "ulimit -n " + openFiles + "; exec \"$@\"", "node"));
    command.addAll(command(HEAP_MB));
    command.add(command.indexOf("-cp"), "-XX:MaxDirectMemorySize=" + bufferMb + "m");
    return command;
  }

  /// Starts a node that cannot start, and returns when it has ended.
  ///
  /// @throws IllegalStateException if it runs
  public static Refusal refused(Path folder, String... directives) {
    try (ServerProcess server = on(folder)) {
      return new Refusal(server.fail(List.of(directives)), server.log());
    }
  }

  /// Starts it again, on the same port and data, and returns when it answers.
  ///
  /// @param directives of the configuration of this run, in the place of those before
  public void restart(String... directives) {
    try {
      server.start(List.of(directives));
    } catch (IllegalStateException e) {
      server.close();
      throw e;
    }
  }

  /// kill -9. Returns when the process is gone.
  public void kill() {
    server.kill();
  }

  /// SIGTERM. Returns the exit code.
  public int terminate() {
    return server.terminate();
  }

  /// Sends a signal, by its name without SIG.
  public void signal(String name) throws IOException {
    List<String> kill = List.of("sh", "-c", "kill -" + name + " " + server.pid());
    new ProcessBuilder(kill).inheritIO().start().onExit().join();
  }

  /// The exit code of a node that has ended although nobody killed it.
  public int exitCode() {
    return server.endedWith().orElseThrow();
  }

  /// Waits while the node runs, at most this long. Says whether it ended by itself.
  public boolean endsWithin(long ms) {
    return server.endsWithin(ms);
  }

  /// The exit code with which it ended by itself; empty if it did not.
  public OptionalInt endedWith() {
    return server.endedWith();
  }

  /// Where it serves clients, on the loopback.
  public int port() {
    return server.port();
  }

  /// Memory of the process that no file backs, in MiB.
  public int privateMb() throws IOException {
    String status = Files.readString(Path.of("/proc", Long.toString(server.pid()), "status"));
    Matcher matcher = PRIVATE_KB.matcher(status);
    assertThat(matcher.find()).isTrue();
    return Integer.parseInt(matcher.group(1)) / 1024;
  }

  /// All it printed since its first start.
  public String log() {
    return server.log();
  }

  @Override
  public void close() {
    server.close();
  }

  private static ServerProcess on(Path folder) {
    return on(folder, command(HEAP_MB));
  }

  private static ServerProcess on(Path folder, List<String> process) {
    int port = FreePort.any();
    List<String> command = new ArrayList<>(process);
    command.addAll(List.of("--port", Integer.toString(port), "--bind", "127.0.0.1"));
    command.addAll(List.of("--metrics-port", "0", "--dir", folder.resolve("data").toString()));
    return new ServerProcess("node", command, port, folder.resolve("node.log"));
  }

  /// The class path of these tests without the tests: folders before packaging, jars after it.
  private static String classPath() {
    if (!TRAINED.isEmpty()) {
      return TRAINED + "/lib/trivet.jar";
    }
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !entry.endsWith("test-classes") && !entry.endsWith("-tests.jar"))
        .collect(Collectors.joining(File.pathSeparator));
  }
}
