package io.trivet.cli.node;

import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/// Starts this program as the servers of some nodes, in a new session, so that Ctrl-C does not
/// reach them. They share the session, because Linux may schedule each one as a group, and a
/// thread's priority counts only within its group (ADR 0143).
final class NodeLaunch {
  private static final Path SETSID = Path.of("/usr/bin/setsid");
  private static final String TOOL_OPTIONS = "-Dtrivet.toolOptions=";

  /// Takes three files for each node, `--`, and the command. Without job control (`-m`), the nodes
  /// would ignore SIGINT.
  private static final String SCRIPT =
      """
      set -em
      files=()
      while [[ $1 != -- ]]; do files+=("$1"); shift; done
      shift
      for ((i = 0; i < ${#files[@]}; i += 3)); do
        "$@" "${files[i]}" </dev/null >>"${files[i + 1]}" 2>&1 &
        echo $! >"${files[i + 2]}"
      done
      """;

  private final List<String> files = new ArrayList<>();

  /// Adds a node.
  ///
  /// @throws IOException if its log cannot be written
  void add(Path config, Path log, Path pid) throws IOException {
    Files.write(log, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    files.addAll(List.of(config.toString(), log.toString(), pid.toString()));
  }

  /// Returns when the processes exist, and their ids are written.
  ///
  /// @param jvmOptions besides those of this process
  void start(List<String> jvmOptions) throws IOException {
    List<String> server = new ArrayList<>();
    server.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    server.addAll(inherited(ManagementFactory.getRuntimeMXBean().getInputArguments()));
    server.addAll(jvmOptions);
    server.addAll(
        List.of("-cp", System.getProperty("java.class.path"), LocalNode.MAIN_CLASS, "server"));
    run(server);
  }

  /// Runs a program for each node, with its configuration file as the last argument.
  void run(List<String> program) throws IOException {
    List<String> command = new ArrayList<>();
    if (Files.isExecutable(SETSID)) {
      command.add(SETSID.toString());
    }
    command.addAll(List.of("bash", "-c", SCRIPT, "kv"));
    command.addAll(files);
    command.add("--");
    command.addAll(program);
    Process shell = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (InputStream output = shell.getInputStream()) {
      String text = new String(output.readAllBytes(), StandardCharsets.UTF_8);
      if (shell.onExit().join().exitValue() != 0) {
        throw new IOException("cannot start the nodes: " + text.strip());
      }
    }
  }

  /// The JVM options of this command, without those that the launcher has added for it alone.
  static List<String> inherited(List<String> options) {
    List<String> kept = new ArrayList<>(options);
    for (String option : options) {
      if (option.startsWith(TOOL_OPTIONS)) {
        kept.remove(option);
        List.of(option.substring(TOOL_OPTIONS.length()).split(",")).forEach(kept::remove);
      }
    }
    return kept;
  }
}
