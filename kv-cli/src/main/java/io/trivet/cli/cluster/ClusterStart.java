package io.trivet.cli.cluster;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.LocalNode;
import io.trivet.cli.node.LocalNodes;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.Polling;
import io.trivet.cli.node.Printing;
import io.trivet.cli.node.SideBySide;
import io.trivet.cli.node.WaitOptions;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `kv cluster start`: makes the files of a cluster if there are none, starts the nodes that do not
/// run, makes them a cluster if they are none, and waits until all slots are served.
@Command(
    name = "start",
    mixinStandardHelpOptions = true,
    description = {
      "Starts a cluster on this machine, and waits until all slots are served.",
      "Each node is a separate process with its own directory under DIR. Run it again to"
          + " restart nodes that are down."
    })
final class ClusterStart implements Callable<Integer> {
  private static final int BASE_PORT = 7000;
  private static final int NODES = 3;
  private static final int ANSWER_TIMEOUT_MS = 1_000;

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--dir",
      defaultValue = LocalCluster.FOLDER,
      paramLabel = "DIR",
      description = "Directory of the cluster (default: ${DEFAULT-VALUE}).")
  private Path dir = Path.of("");

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description =
          "Node port of the first node. Its shard ports follow, and each further node adds 100"
              + " (default: "
              + BASE_PORT
              + ").")
  private @Nullable Integer basePort;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes (default: " + NODES + ").")
  private @Nullable Integer nodes;

  @Option(
      names = "--shards",
      paramLabel = "N",
      description = "Number of shards; one per node by default.")
  private @Nullable Integer shards;

  @Option(
      names = "--copies",
      paramLabel = "N",
      description = "Copies of each shard: 1, 2 or 3 (default: 2).")
  private @Nullable Integer copies;

  @Option(
      names = "--set",
      paramLabel = "DIRECTIVE=VALUE",
      description = "A directive for the new configuration files; may be repeated.")
  private List<String> directives = List.of();

  @Mixin private WaitOptions timeout = new WaitOptions(60);

  @Mixin private LoginOptions login = new LoginOptions();

  @Override
  public Integer call() throws IOException {
    PrintWriter out = Printing.out(spec);
    if (copies != null && (copies < 1 || copies > MapShard.MEMBERS)) {
      throw new IOException("a shard has from 1 to 3 copies, not " + copies);
    }
    makeFiles();
    LocalCluster cluster = LocalCluster.open(dir, login);
    List<LocalNode> started = cluster.nodes().start();
    for (int i = 0; i < cluster.ports().size(); i++) {
      LocalNode node = cluster.nodes().all().get(i);
      out.println(node.line(started.contains(node), cluster.ports().get(i).address()));
    }
    out.flush();
    awaitAnswers(cluster, started);
    List<ClientPort> members = members(cluster, out);
    Founding founding = Founding.of(members, shards, copies);
    founding.adopt();
    founding.awaitServed(timeout.seconds());
    int port = members.getFirst().address().port();
    int count = founding.map().shards().size();
    out.printf(
        "%d %s on %d nodes %s all slots. Connect with%n"
            + "  redis-cli -p %d       any client, any key%n"
            + "  redis-cli -c -p %d    Redis Cluster clients, which connect to each shard directly%n",
        count,
        count == 1 ? "shard" : "shards",
        founding.map().nodes().size(),
        count == 1 ? "serves" : "serve",
        port,
        port);
    return ExitCode.OK;
  }

  /// The nodes that the cluster has or is to be created from. Others must be added on purpose.
  private List<ClientPort> members(LocalCluster cluster, PrintWriter out) throws IOException {
    ClusterMap map = ClusterFiles.newestMap(LocalNodes.full(dir));
    List<ClientPort> members = new ArrayList<>();
    for (ClientPort port : cluster.ports()) {
      NodeId id = Founder.ask(port).node().id();
      if (map == null || map.node(id) != null) {
        members.add(port);
      } else {
        out.printf(
            "%s is not in the cluster. To add it: kv cluster add-node %s --dir %s%n",
            id, port.address(), dir);
      }
    }
    return members;
  }

  /// Makes the files if there are none; else what is asked for must be what they say. Files with
  /// which no node has ever come to data are made anew.
  private void makeFiles() throws IOException {
    Path folder = LocalNodes.full(dir);
    List<String> lines = LocalNodes.lines(directives);
    if (ClusterFiles.exist(folder)) {
      String difference = ClusterFiles.difference(folder, basePort, nodes, lines);
      if (difference == null) {
        return;
      }
      if (ClusterFiles.areUsed(folder) || LocalCluster.open(dir, login).nodes().isAnyRunning()) {
        throw new IOException(difference);
      }
    }
    int count = Objects.requireNonNullElse(nodes, NODES);
    ClusterFiles.write(
        folder,
        Objects.requireNonNullElse(basePort, BASE_PORT),
        count,
        Objects.requireNonNullElse(shards, count),
        lines);
  }

  /// Waits until all nodes say something on their ports.
  private void awaitAnswers(LocalCluster cluster, List<LocalNode> started) throws IOException {
    List<String> problems =
        Polling.await(
            () -> SideBySide.ask(cluster.ports(), ClusterStart::silence),
            now -> now.stream().allMatch(String::isEmpty) || ended(started) != null,
            timeout.ms());
    LocalNode ended = ended(started);
    if (ended != null) {
      throw new IOException(ended.id() + " " + ended.lastWords());
    }
    for (String problem : problems) {
      if (!problem.isEmpty()) {
        throw new IOException(problem);
      }
    }
  }

  /// Why a node says nothing; empty if it answers.
  private static String silence(ClientPort port) {
    try {
      port.call(ANSWER_TIMEOUT_MS, "PING");
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private static @Nullable LocalNode ended(List<LocalNode> started) throws IOException {
    for (LocalNode node : started) {
      if (node.process() == null) {
        return node;
      }
    }
    return null;
  }
}
