package io.trivet.cli.cluster;

import io.trivet.cli.group.Overview;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.NodeInfo;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// From where a cluster is looked at, once or again and again: through all its nodes, as soon as
/// one of them has told who they are.
public final class Lookout {
  private final Function<NodeId, Login> login;

  /// Who is asked for the map, the one who answered last before the others.
  private List<ClientPort> ports;

  private @Nullable ClusterMap known;

  /// What the node that told the map says of itself; asked only where TLS is spoken.
  private NodeInfo teller = new NodeInfo(Map.of(), "");

  /// @param ports of some nodes
  /// @param login how the tools log in to each node
  public Lookout(List<ClientPort> ports, Function<NodeId, Login> login) {
    this.ports = ports;
    this.login = login;
  }

  /// Starts from one node, and logs in to all nodes in the same way.
  public static Lookout through(ClientPort node) {
    return new Lookout(List.of(node), _ -> node.login());
  }

  /// Asks all nodes.
  ///
  /// @throws IOException if no node has ever told who the nodes are, or only a clone has
  public ClusterSurvey look() throws IOException {
    ClusterMap map = map();
    return ClusterSurvey.of(map, ports.getFirst(), nodes(map), this::login);
  }

  /// The map of the first node that answers, or else the last one seen.
  ///
  /// @throws IOException as [#look] does
  ClusterMap map() throws IOException {
    String problem = "";
    for (ClientPort port : ports) {
      try {
        ClusterMap map = Founder.map(port);
        if (map != null && (known == null || known.clusterId().equals(map.clusterId()))) {
          if (port.login().tls() != null && !teller.isAnswer()) {
            teller = NodeInfo.ask(port);
          }
          if (known == null) {
            requireOriginal(port, map);
          }
          known = map;
          ports = Stream.concat(Stream.of(port), nodes(map).stream()).distinct().toList();
          break;
        }
        problem =
            port.address()
                + " is not in a cluster yet: run kv cluster create for a new, empty cluster, or kv cluster restore instead if all disks were lost."
                + " If another node has kept its disk, name that node";
      } catch (IOException e) {
        problem = String.valueOf(e.getMessage());
      }
    }
    ClusterMap map = known;
    if (map == null) {
      throw new IOException(problem);
    }
    return map;
  }

  /// The ports that it knows, beginning with the one that told the map.
  List<ClientPort> ports() {
    return ports;
  }

  /// The same, as what a cluster has in common with a group.
  public Overview overview() throws IOException {
    return overview(look());
  }

  /// One of its surveys, as what a cluster has in common with a group.
  public Overview overview(ClusterSurvey survey) {
    return survey.overview(this::login);
  }

  /// Refuses a restored or cloned node. Its map names the nodes of the original cluster, so a
  /// command that was meant for the copy would report on those nodes and change them.
  private void requireOriginal(ClientPort port, ClusterMap map) throws IOException {
    if (nodes(map).stream().anyMatch(node -> node.address().equals(port.address()))) {
      return;
    }
    MapNode node = listedAs(port, map);
    if (node == null) {
      return;
    }
    NodeInfo named = NodeInfo.ask(port);
    NodeInfo listed = NodeInfo.ask(ClusterSurvey.port(node, login(node.id())));
    // Asking again rules out a member that restarted between the first two questions.
    if (isOtherRun(named, listed)
        && NodeInfo.ask(port).field("run_id").equals(named.field("run_id"))) {
      throw new IOException(
          "%s is a restored or cloned copy of %s, which runs at %s. The copy serves nothing: stop it, or run it in a separate network"
              .formatted(port.address(), node.id(), node.client()));
    }
  }

  /// The map's entry for the node on a port; null if unknown, as for a user without CLUSTER SELF.
  private static @Nullable MapNode listedAs(ClientPort port, ClusterMap map) {
    try {
      return map.node(Founder.ask(port).node().id());
    } catch (IOException unknown) {
      return null;
    }
  }

  /// Whether a port and a node port are served by different runs of the same member. A node port
  /// reports no group until its member is admitted; a shard port always reports one.
  private static boolean isOtherRun(NodeInfo port, NodeInfo nodePort) {
    String group = port.field("group_id");
    return port.isAnswer()
        && nodePort.isAnswer()
        && (group.isEmpty() || group.equals(nodePort.field("group_id")))
        && !port.field("run_id").equals(nodePort.field("run_id"));
  }

  /// The node ports of a map, with their logins.
  List<ClientPort> nodes(ClusterMap map) {
    return map.nodes().stream().map(node -> ClusterSurvey.port(node, login(node.id()))).toList();
  }

  private Login login(NodeId node) {
    return login.apply(node).forAddressesOf(() -> teller);
  }
}
