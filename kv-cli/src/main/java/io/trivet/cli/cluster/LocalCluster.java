package io.trivet.cli.cluster;

import io.trivet.cli.group.MemberView;
import io.trivet.cli.group.Shard;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.LocalNode;
import io.trivet.cli.node.LocalNodes;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.map.ClusterMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A cluster of this machine.
///
/// @param ports on which its nodes serve everybody
/// @param nodes their processes, in the same order; without nodes that the cluster has removed
public record LocalCluster(List<ClientPort> ports, LocalNodes nodes) {
  /// The folder of a cluster, unless another one is named.
  public static final String FOLDER = "kv-cluster";

  public LocalCluster {
    ports = List.copyOf(ports);
  }

  /// Whether a folder has a cluster.
  public static boolean exists(Path folder) throws IOException {
    return ClusterFiles.exist(LocalNodes.full(folder));
  }

  /// The cluster of a folder, some of whose nodes run.
  ///
  /// @throws IOException if there is none, or none does
  public static LocalCluster openRunning(Path folder, LoginOptions login) throws IOException {
    LocalCluster cluster = open(folder, login);
    if (!cluster.nodes().isAnyRunning()) {
      throw new IOException("no node of the cluster runs: kv cluster start --dir " + folder);
    }
    return cluster;
  }

  /// The cluster of a folder.
  ///
  /// @param login with what its nodes are asked, if that was given; else with the passwords of
  ///   their files
  /// @throws IOException if there is none
  public static LocalCluster open(Path folder, LoginOptions login) throws IOException {
    Path full = LocalNodes.full(folder);
    if (!ClusterFiles.exist(full)) {
      String advice =
          LocalNodes.areIn(full)
              ? "n1.conf lacks the line cluster-enabled yes; for a standalone group, use kv group"
              : "kv cluster start --dir " + folder + " creates one";
      throw new IOException("no cluster in " + full + ": " + advice);
    }
    List<ServerAddress> addresses = ClusterFiles.read(full);
    List<ClientPort> ports = new ArrayList<>();
    List<LocalNode> nodes = new ArrayList<>();
    List<String> memory = LocalNodes.memoryShare(addresses.size());
    ClusterMap newest = ClusterFiles.newestMap(full);
    for (int i = 0; i < addresses.size(); i++) {
      LocalNode node = new LocalNode(full, LocalNodes.id(i), memory);
      if (!ClusterFiles.isRemoved(full, node.id(), newest) || node.process() != null) {
        nodes.add(node);
        ports.add(new ClientPort(addresses.get(i), node.login(login.login())));
      }
    }
    return new LocalCluster(ports, new LocalNodes(nodes));
  }

  /// Its shards, for work that needs them to stay as they are.
  ///
  /// @throws IOException if no node tells, or if shards are being moved, split or repaired
  public List<Shard> shards() throws IOException {
    ClusterSurvey survey = lookout().look();
    if (survey.isChanging()) {
      throw new IOException(
          "shards are being moved, split or repaired. Try again when kv cluster status shows none");
    }
    return survey.shards().stream()
        .map(view ->
            new Shard(
                "shard " + view.shard().number(),
                view.shard().slots(),
                view.group().members().stream().map(MemberView::member).toList()))
        .toList();
  }

  /// From where it is looked at.
  public Lookout lookout() {
    Map<String, Login> logins = new HashMap<>();
    for (int i = 0; i < ports.size(); i++) {
      logins.put(nodes.all().get(i).id(), ports.get(i).login());
    }
    Login ofAddedNodes = ports.getFirst().login();
    return new Lookout(ports, id -> logins.getOrDefault(id.text(), ofAddedNodes));
  }
}
