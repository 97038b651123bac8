package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.cluster.Cluster;
import io.trivet.it.group.Patience;
import io.trivet.it.nemesis.Command;
import io.trivet.it.process.KvCall;
import io.trivet.it.process.KvCommand;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.ServerProcess;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import io.trivet.raft.peer.PortLease;
import io.trivet.server.node.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The child-process launcher of a [TestCluster], with an operator's means: signals, logs and `kv
/// cluster`. In a command line, `@N` is the address of node N.
///
/// Settings apply to later starts. Nodes have no seeds, so an empty one waits to be given a map.
///
/// Threads: one configures the cluster; any may then use it, one at a time for each process.
public final class ProcessCluster implements AutoCloseable {
  /// The nodes that [#create] starts.
  public static final List<Integer> FIRST_NODES = List.of(1, 2, 3);

  /// The default heap limit of a node.
  public static final int HEAP_MB = 256;

  private static final Pattern NODE = Pattern.compile("@(\\d+)");

  private final Path root;
  private final TestCluster<ServerProcess> nodes;
  private final List<String> options =
      new ArrayList<>(
          List.of("--metrics-port=0", "--group-promise-ms=1500", "--wal-segment-size=1mb"));
  private IntFunction<List<String>> command = _ -> NodeProcess.command(HEAP_MB);
  private String password = "";
  private @Nullable ClusterCertificates certificates;

  /// Starts nothing yet.
  ///
  /// @param root an existing directory for the data and the logs
  public ProcessCluster(Path root) {
    this.root = root;
    this.nodes =
        new TestCluster<>(
            root, (_, node, directives) -> spawn(node, directives), ServerProcess::kill);
  }

  /// Adds arguments of `kv server` for all nodes. Later ones override earlier ones.
  public ProcessCluster options(String... more) {
    options.addAll(List.of(more));
    return this;
  }

  /// Drops the options so far, including the fixture's longer failover timeout and small segments.
  public ProcessCluster serverDefaults() {
    options.clear();
    return this;
  }

  /// Sets each node's command line up to `server`: another build, JVM options or a wrapper.
  public ProcessCluster command(IntFunction<List<String>> ofNode) {
    command = ofNode;
    return this;
  }

  /// Requires a password, which [#connect] and [#kv] then send.
  public ProcessCluster password(String required) {
    password = required;
    return this;
  }

  /// Enables TLS between the nodes and for [#connect]. The plain-text ports stay open.
  public ProcessCluster tls() {
    certificates = new ClusterCertificates(root);
    return this;
  }

  /// Starts three nodes, makes them a cluster, and returns when every standby is in sync.
  ///
  /// @param arguments of `kv cluster create`, such as `--copies=3`
  public void create(String... arguments) {
    start(1, 2, 3);
    done(("create @1 @2 @3 --yes " + String.join(" ", arguments)).strip());
    awaitWhole();
  }

  /// Starts or restarts nodes, and returns when they answer.
  public void start(int... numbers) {
    IntStream.of(numbers).forEach(this::launch);
    IntStream.of(numbers).forEach(this::awaitAnswer);
  }

  /// Starts or restarts a node without waiting for it.
  ///
  /// @param directives configuration lines for this run only
  public void launch(int node, String... directives) {
    try {
      nodes.start(node, directives);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Starts a node without `cluster-enabled`, and does not wait for it.
  public void launchSingle(int node) {
    try {
      nodes.startStandalone(node);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ServerProcess spawn(int node, List<String> directives) throws IOException {
    String id = "n" + node;
    List<String> line = new ArrayList<>(command.apply(node));
    line.addAll(
        List.of("--bind=" + TestCluster.HOST, "--port=" + port(node), "--dir=" + directory(node)));
    if (!password.isEmpty()) {
      line.add("--requirepass=" + password);
    }
    if (certificates != null) {
      line.addAll(certificates.issue(id, port(node) + TestCluster.TLS_OFFSET));
    }
    line.addAll(options);
    directives.forEach(directive -> line.add("--" + directive.replaceFirst(" ", "=")));
    ServerProcess process = new ServerProcess(id, line, port(node), root.resolve(id + ".log"));
    process.launch();
    return process;
  }

  /// Returns when a node answers, and fails at once if it exits.
  public void awaitAnswer(int node) {
    Patience.until(
        process(node)::log,
        () -> {
          assertThat(process(node).endedWith()).as(process(node)::log).isEmpty();
          return call(node, "PING").text().equals("PONG");
        });
  }

  /// Sends SIGKILL to nodes, and returns when they are gone.
  public void kill(int... numbers) {
    IntStream.of(numbers).parallel().forEach(nodes::stop);
  }

  /// Sends SIGSTOP.
  public void pause(int node) {
    Command.run("sh", "-c", "kill -STOP " + process(node).pid());
  }

  /// Sends SIGCONT.
  public void resume(int node) {
    Command.run("sh", "-c", "kill -CONT " + process(node).pid());
  }

  /// Waits for a node to exit, and returns its exit code.
  public int awaitExit(int node) {
    Patience.until(process(node)::log, () -> process(node).endedWith().isPresent());
    return process(node).endedWith().orElseThrow();
  }

  /// Promotes a shard's standby, and returns when the cluster is healthy again.
  public void failOver(int shard) {
    String line = "failover @" + firstRunning() + " --shard=" + shard;
    Patience.until(this::logs, () -> kv(line).exitCode() == 0);
    awaitWhole();
  }

  /// Returns when `kv cluster status` reports no problem.
  public void awaitWhole() {
    status(firstRunning());
  }

  private int firstRunning() {
    return nodes.started().stream()
        .filter(node -> process(node).isRunning())
        .findFirst()
        .orElseThrow(() -> new AssertionError("no node runs" + logs()));
  }

  /// The status according to a node, once it reports no problem.
  public String status(int node) {
    KvCommand[] last = new KvCommand[1];
    Patience.until(
        () -> last[0].output() + logs(),
        () -> {
          last[0] = kv("status @" + node);
          return last[0].exitCode() == 0;
        });
    return last[0].output();
  }

  /// Runs a subcommand of `kv cluster` in this JVM.
  public KvCommand kv(String line) {
    String addressed =
        NODE.matcher(line).replaceAll(node -> address(Integer.parseInt(node.group(1))));
    List<String> arguments = new ArrayList<>(List.of(addressed.split(" ")));
    if (!password.isEmpty()) {
      arguments.addAll(1, List.of("-a", password));
    }
    return KvCall.run(new Cluster(), arguments.toArray(String[]::new));
  }

  /// The output of a subcommand that must succeed within three minutes.
  public String done(String line) {
    KvCommand result = kv(line + " --timeout 180");
    assertThat(result.exitCode()).as(() -> line + ": " + result.output() + logs()).isZero();
    return result.output();
  }

  /// A connection to a node port, which logs in with its first request.
  public Wire connect(int node) throws IOException {
    Wire wire =
        certificates == null
            ? Wire.connect(port(node))
            : Wire.connect(certificates.socket(), port(node) + TestCluster.TLS_OFFSET);
    return wire.login(password);
  }

  /// Repeats a request to a node port until its reply is no error.
  public WireReply served(int node, String... request) {
    WireReply[] last = new WireReply[1];
    Patience.until(
        () -> request[0] + " is served: " + last[0] + logs(),
        () -> {
          last[0] = call(node, request);
          return !last[0].isError();
        });
    return last[0];
  }

  private WireReply call(int node, String... request) throws IOException {
    try (Wire wire = connect(node)) {
      return wire.call(request);
    }
  }

  /// The latest process of a node.
  public ServerProcess process(int node) {
    return nodes.node(node);
  }

  /// What a node has logged in all its runs.
  public String log(int node) {
    return process(node).log();
  }

  /// What all nodes have logged.
  public String logs() {
    return nodes.started().stream()
        .map(node -> "\nn" + node + ":\n" + log(node))
        .collect(Collectors.joining());
  }

  /// The plain-text node port. The shard ports follow it.
  public int port(int node) {
    return nodes.port(node);
  }

  /// The port for traffic between nodes.
  public int peerPort(int node) {
    return nodes.peerPort(node);
  }

  /// The port that `--metrics-port=auto` opens.
  public int metricsPort(int node) {
    return port(node) + PortLease.METRICS_OFFSET;
  }

  /// The node port as HOST:PORT.
  public String address(int node) {
    return TestCluster.HOST + ":" + port(node);
  }

  /// The data directory. Its parent holds nothing else, and can stand for the node's disk.
  public Path directory(int node) {
    return nodes.directory(node);
  }

  @Override
  public void close() {
    nodes.close();
  }
}
