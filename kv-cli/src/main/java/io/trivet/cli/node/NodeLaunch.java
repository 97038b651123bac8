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

  /// Takes for each node its log, its pid file, the length of its command, and that command.
  /// Without job control (`-m`), the nodes would ignore SIGINT.
  private static final String SCRIPT =
      """
      set -em
      while (($# > 0)); do
        "${@:4:$3}" </dev/null >>"$1" 2>&1 &
        echo $! >"$2"
        shift $((3 + $3))
      done
      """;

  private final List<String> arguments = new ArrayList<>();

  /// The command that runs this program as a server.
  ///
  /// @param jvmOptions besides those of this process
  static List<String> server(List<String> jvmOptions, Path config) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(inherited(ManagementFactory.getRuntimeMXBean().getInputArguments()));
    command.addAll(jvmOptions);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(LocalNode.MAIN_CLASS, "server", config.toString()));
    return command;
  }

  /// Adds a node.
  ///
  /// @throws IOException if its log cannot be written
  void add(List<String> command, Path log, Path pid) throws IOException {
    Files.write(log, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    arguments.addAll(List.of(log.toString(), pid.toString(), Integer.toString(command.size())));
    arguments.addAll(command);
  }

  /// Returns when the processes exist, and their ids are written.
  void start() throws IOException {
    List<String> command = new ArrayList<>();
    if (Files.isExecutable(SETSID)) {
      command.add(SETSID.toString());
    }
    command.addAll(List.of("bash", "-c", SCRIPT, "kv"));
    command.addAll(arguments);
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
