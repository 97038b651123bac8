package io.trivet.cli.node;

import io.trivet.storage.platform.MachineMemory;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Nodes of this machine that belong together, all of them in one folder:
///
///     n1.conf n2.conf n3.conf      configuration
///     n1/ n2/ n3/                  of each node: kv.log, kv.pid, data/
///
/// @param all in the order of their names' numbers
public record LocalNodes(List<LocalNode> all) {

  /// For a configuration file that may hold passwords.
  public static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  public LocalNodes {
    all = List.copyOf(all);
  }

  /// The name of a node that is made here.
  ///
  /// @param index from 0
  public static String id(int index) {
    return "n" + (index + 1);
  }

  /// What a JVM is told so that nodes of one machine share its memory: each would plan with all of
  /// it. Nothing if the user has set what each may take.
  ///
  /// @param nodes how many there are
  public static List<String> memoryShare(int nodes) {
    return MachineMemory.shareOptions(
        nodes,
        MachineMemory.totalBytes(),
        ManagementFactory.getRuntimeMXBean().getInputArguments());
  }

  /// The lines of a configuration file for the values of `--set`.
  public static List<String> lines(List<String> directives) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String directive : directives) {
      if (directive.indexOf('=') < 1) {
        throw new IOException("--set expects DIRECTIVE=VALUE, not '" + directive + "'");
      }
      lines.add(directive.replaceFirst("=", " "));
    }
    return lines;
  }

  /// The directive that names a data directory.
  public static String dirLine(Path data) {
    return "dir \"" + data.toString().replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
  }

  /// A path that does not depend on where a command runs, also not through a symbolic link.
  public static Path full(Path folder) {
    return folder.toAbsolutePath().normalize();
  }

  /// Whether a folder has the configuration file of a first node, of whatever kind.
  public static boolean areIn(Path folder) {
    return Files.exists(LocalNode.configFile(folder, id(0)));
  }

  /// Looks whether the configuration files of so many nodes can be made without the loss of one.
  ///
  /// @throws IOException if one is there
  public static void requireNoFiles(Path folder, int nodes) throws IOException {
    for (int i = 0; i < nodes; i++) {
      Path file = LocalNode.configFile(folder, id(i));
      if (Files.exists(file)) {
        throw new IOException(
            file + " already exists and will not be overwritten: choose another --dir");
      }
    }
  }

  /// The node with an id.
  ///
  /// @throws IOException if there is none
  public LocalNode node(String id) throws IOException {
    for (LocalNode node : all) {
      if (node.id().equals(id)) {
        return node;
      }
    }
    throw new IOException("there is no node " + id + " here");
  }

  /// Whether one of them runs.
  public boolean isAnyRunning() throws IOException {
    for (LocalNode node : all) {
      if (node.process() != null) {
        return true;
      }
    }
    return false;
  }

  /// Starts those that do not run, side by side.
  ///
  /// @return those that were started
  /// @throws IOException before any is started, if their folder was moved or copied
  public List<LocalNode> start() throws IOException {
    List<LocalNode> started = new ArrayList<>();
    for (LocalNode node : all) {
      if (node.process() == null) {
        node.requireOwnData();
        started.add(node);
      }
    }
    if (!started.isEmpty()) {
      LocalNode.launch(started);
    }
    return started;
  }

  /// Stops those that run, all at once, so that all copies are as far, and tells of each.
  ///
  /// @param waitSeconds for which it waits until they have ended
  /// @return whether none runs any more
  public boolean stop(PrintWriter out, int waitSeconds) throws IOException {
    Map<LocalNode, ProcessHandle> stopping = new LinkedHashMap<>();
    for (LocalNode node : all) {
      ProcessHandle process = node.stop();
      if (process == null) {
        out.println(node.id() + "  does not run");
      } else {
        stopping.put(node, process);
      }
    }
    boolean isDone = true;
    long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
    for (Map.Entry<LocalNode, ProcessHandle> each : stopping.entrySet()) {
      boolean hasEnded =
          LocalNode.awaitStop(each.getValue(), Math.max(0, deadlineNs - System.nanoTime()));
      isDone &= hasEnded;
      out.printf(
          "%s  %s  process %d%n",
          each.getKey().id(), hasEnded ? "stopped" : "still running", each.getValue().pid());
    }
    out.flush();
    return isDone;
  }
}
