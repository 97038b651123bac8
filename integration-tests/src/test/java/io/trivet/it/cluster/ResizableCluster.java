package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.cluster.Cluster;
import io.trivet.it.group.Patience;
import io.trivet.it.process.KvCall;
import io.trivet.it.process.KvCommand;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.ServerProcess;
import io.trivet.it.wire.Wire;
import io.trivet.raft.peer.FreePort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Nodes with a password that a test starts one by one, and the `kv cluster` commands that change
/// their cluster. In a command line, `@N` is the address of node N.
///
/// Threads: the test's; [#kv], [#connect] and [#port] are for any.
final class ResizableCluster implements AutoCloseable {
  static final String PASSWORD = "sesame";

  private static final int HEAP_MB = 256;
  private static final Pattern NODE = Pattern.compile("@(\\d)");

  private final int basePort = FreePort.any() - 10_000;
  private final Path folder;
  private final List<String> options;
  private final Map<Integer, ServerProcess> processes = new TreeMap<>();

  /// Starts nothing yet.
  ///
  /// @param folder takes the data directories and the logs
  /// @param options of every node
  ResizableCluster(Path folder, List<String> options) {
    this.folder = folder;
    this.options = options;
  }

  /// Starts cluster nodes, and returns when they answer.
  void start(Integer... nodes) {
    List.of(nodes).forEach(node -> launch(node, "--cluster-enabled=yes", "--node-id=n" + node));
    List.of(nodes).forEach(this::awaitAnswer);
  }

  /// Starts a node without a cluster, and does not wait for it.
  void launchSingle(int node) {
    launch(node);
  }

  private void launch(int node, String... more) {
    List<String> command = NodeProcess.command(HEAP_MB);
    command.addAll(List.of("--port=" + port(node), "--dir=" + directory(node), "--metrics-port=0"));
    command.addAll(List.of("--requirepass=" + PASSWORD, "--wal-segment-size=1mb"));
    command.addAll(options);
    command.addAll(List.of(more));
    Path log = folder.resolve("n" + node + ".log");
    processes.put(node, new ServerProcess("n" + node, command, port(node), log));
    process(node).launch();
  }

  /// Returns when a node answers, and fails at once if it exits.
  void awaitAnswer(int node) {
    Patience.until(
        process(node)::log,
        () -> {
          assertThat(process(node).endedWith()).as(process(node)::log).isEmpty();
          try (Wire wire = connect(node)) {
            return wire.call("PING").text().equals("PONG");
          }
        });
  }

  /// Runs a subcommand of `kv cluster`.
  KvCommand kv(String line) {
    String addressed =
        NODE.matcher(line).replaceAll(node -> "127.0.0.1:" + port(Integer.parseInt(node.group(1))));
    return KvCall.run(new Cluster(), (addressed + " -a " + PASSWORD).split(" "));
  }

  /// The output of a subcommand that must succeed.
  String done(String line) {
    KvCommand command = kv(line + " --timeout 180");
    assertThat(command.exitCode()).as(() -> line + ": " + command.output() + logs()).isZero();
    return command.output();
  }

  /// The status, once it reports no problem.
  String status(int node) {
    String line = "status @" + node;
    Patience.until(() -> kv(line).output() + logs(), () -> kv(line).exitCode() == 0);
    return kv(line).output();
  }

  /// A connection to a node port, which logs in with its first request.
  Wire connect(int node) throws IOException {
    return Wire.connect(port(node)).login(PASSWORD);
  }

  /// The node port.
  int port(int node) {
    return basePort + 20 * node;
  }

  /// The data directory.
  Path directory(int node) {
    return folder.resolve("n" + node);
  }

  /// The newest process of a node.
  ServerProcess process(int node) {
    return processes.get(node);
  }

  /// What all nodes have logged.
  String logs() {
    return processes.entrySet().stream()
        .map(node -> "\nn" + node.getKey() + ":\n" + node.getValue().log())
        .collect(Collectors.joining());
  }

  @Override
  public void close() {
    processes.values().forEach(ServerProcess::close);
  }
}
