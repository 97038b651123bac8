package io.trivet.cli.node;

import io.trivet.cli.resp.ServerAddress;
import io.trivet.server.ConfiguredDir;
import io.trivet.server.ConfiguredLogin;
import io.trivet.storage.platform.KernelFiles;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// A node of this machine as a process of its own, which outlives the command that started it. In
/// the node's folder are its log, `kv.log`, and the number of its process, `kv.pid`. A process is
/// taken for the node's only if it is a server whose command line names the node's configuration
/// file, because numbers come again; one that an operator started with that file is the node's too.
public final class LocalNode {
  private static final Path PROC = KernelFiles.SYSTEM.processes();
  static final String MAIN_CLASS = "io.trivet.cli.Main";
  private static final int LAST_LINES = 5;

  private final String id;
  private final List<String> jvmOptions;
  private final Path configFile;
  private final Path folder;

  /// @param home the folder of all nodes that belong together
  /// @param jvmOptions of its process, besides those of this one
  public LocalNode(Path home, String id, List<String> jvmOptions) {
    this.id = id;
    this.jvmOptions = List.copyOf(jvmOptions);
    this.configFile = configFile(home, id);
    this.folder = home.resolve(id);
  }

  /// Where the configuration of a node is.
  public static Path configFile(Path home, String id) {
    return home.resolve(id + ".conf");
  }

  /// Its name.
  public String id() {
    return id;
  }

  /// With what the tools log in: what was given, or else what its own file says, or the password of
  /// the environment.
  public Login login(Login given) {
    ConfiguredLogin own = ConfiguredLogin.of(configFile);
    Bytes password = given.user().isEmpty() ? own.password() : Bytes.EMPTY;
    return given.or(new Login("", password, own.renames())).or(Login.ofEnvironment());
  }

  /// Its process; null if it does not run.
  public @Nullable ProcessHandle process() throws IOException {
    return noted()
        .or(() -> ProcessHandle.allProcesses().filter(this::isOurs).findFirst())
        .orElse(null);
  }

  /// Looks whether its file still names the `dir` of the place from which the folder of the nodes
  /// was moved or copied: it would begin there without keys, or change those of the original.
  ///
  /// @throws IOException if so
  void requireOwnData() throws IOException {
    Path own = folder.resolve("data");
    Path named = ConfiguredDir.of(configFile);
    if (named == null || !named.endsWith(Path.of(id, "data")) || !Files.exists(own)) {
      return;
    }
    boolean isLeftBehind =
        !Files.exists(named)
            || (!Files.isSameFile(named, own)
                && Files.exists(configFile(named.resolve("../..").normalize(), id)));
    if (isLeftBehind) {
      throw new IOException(
          ("%s says dir %s, and there is data in %s: the directory was moved or copied. Correct dir in"
                  + " that file and in the other nodes' files, or move the unwanted data away")
              .formatted(configFile, named, own));
    }
  }

  /// Starts it, if it does not run.
  ///
  /// @return whether it was started
  public boolean start() throws IOException {
    if (process() != null) {
      return false;
    }
    launch(List.of(this));
    return true;
  }

  /// Asks it to stop; [#awaitStop] waits for it.
  ///
  /// @return its process, null if it did not run
  @Nullable ProcessHandle stop() throws IOException {
    ProcessHandle process = process();
    if (process != null) {
      process.destroy();
    }
    return process;
  }

  /// Waits until a process has ended.
  ///
  /// @return false if it has not in time
  static boolean awaitStop(ProcessHandle process, long timeoutNs) {
    try {
      process.onExit().get(timeoutNs, TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException | ExecutionException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// What it prints.
  public Path log() {
    return folder.resolve("kv.log");
  }

  /// What is told of it after a start.
  public String line(boolean isStarted, ServerAddress client) throws IOException {
    ProcessHandle process = process();
    return "%s  %s  process %s  %s  log %s"
        .formatted(
            id,
            isStarted ? "started" : "running",
            process == null ? "-" : Long.toString(process.pid()),
            client,
            log());
  }

  /// That it has ended, and what it said last.
  public String lastWords() throws IOException {
    StringBuilder text = new StringBuilder("has exited; its log ends with:");
    if (Files.exists(log())) {
      List<String> lines =
          new String(Files.readAllBytes(log()), StandardCharsets.UTF_8).lines().toList();
      lines
          .subList(Math.max(0, lines.size() - LAST_LINES), lines.size())
          .forEach(line -> text.append("\n    ").append(line));
    }
    return text.toString();
  }

  /// Starts nodes that do not run.
  static void launch(List<LocalNode> nodes) throws IOException {
    NodeLaunch launch = new NodeLaunch();
    for (LocalNode node : nodes) {
      Files.createDirectories(node.folder);
      launch.add(
          NodeLaunch.server(node.jvmOptions, node.configFile),
          node.log(),
          node.folder.resolve("kv.pid"));
    }
    launch.start();
  }

  private Optional<ProcessHandle> noted() throws IOException {
    Path file = folder.resolve("kv.pid");
    String text = Files.exists(file) ? Files.readString(file).strip() : "";
    return text.matches("\\d{1,10}")
        ? ProcessHandle.of(Long.parseLong(text)).filter(ProcessHandle::isAlive).filter(this::isOurs)
        : Optional.empty();
  }

  private boolean isOurs(ProcessHandle process) {
    Path proc = PROC.resolve(Long.toString(process.pid()));
    try {
      byte[] commandLine = Files.readAllBytes(proc.resolve("cmdline"));
      List<String> words = List.of(new String(commandLine, StandardCharsets.UTF_8).split("\0"));
      return words.contains(MAIN_CLASS) && words.stream().anyMatch(word -> isConfig(proc, word));
    } catch (IOException noProc) {
      return isOurs(process.info().commandLine().orElse(""));
    }
  }

  /// The check without `/proc`. An editor that has the file open is not the node.
  boolean isOurs(String commandLine) {
    return commandLine.contains(MAIN_CLASS + " server ")
        && (commandLine + " ").contains(" " + configFile + " ");
  }

  private boolean isConfig(Path proc, String word) {
    try {
      return word.endsWith(configFile.getFileName().toString())
          && Files.isSameFile(proc.resolve("cwd").toRealPath().resolve(word), configFile);
    } catch (IOException | InvalidPathException otherOrGone) {
      return false;
    }
  }
}
