package io.trivet.cli.cluster;

import io.trivet.cli.group.GroupMember;
import io.trivet.cli.group.GroupSurvey;
import io.trivet.cli.group.MemberView;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.node.SideBySide;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All nodes of a conversion, at any stage of it. They alone say how far it has come, so an
/// interrupted command can be repeated.
///
/// @param sources the single node, or the members of the group
/// @param added the nodes that begin empty
/// @param group null unless the named node still runs as a member of a standalone group
record ConversionSurvey(
    List<ConversionNode> sources, List<ConversionNode> added, @Nullable GroupSurvey group) {

  /// Asks the nodes.
  ///
  /// @param others named beside `--from`; members of its group may be among them
  /// @throws IOException if one does not answer, or cannot have the part that it was given
  static ConversionSurvey of(ClientPort from, List<ClientPort> others) throws IOException {
    List<ConversionNode> named = askAll(others);
    ConversionNode first = ConversionNode.ask(from, freeId(named));
    ClusterMap map = first.map();
    GroupSurvey group =
        first.isGroupMember() ? GroupSurvey.around(from.address(), from.login()) : null;
    List<ConversionNode> sources;
    if (group != null) {
      sources = askAll(group.members().stream().map(ConversionSurvey::port).toList());
    } else if (map != null) {
      sources = sourcesOf(map, first);
    } else if (first.isClusterNode()) {
      throw new IOException(emptySource(first));
    } else {
      sources = List.of(first);
    }
    List<ConversionNode> added = new ArrayList<>();
    for (ConversionNode node : named) {
      if (sources.stream()
          .noneMatch(source -> source.field("run-id").equals(node.field("run-id")))) {
        added.add(requireClusterNode(node));
      }
    }
    return new ConversionSurvey(sources, added, group);
  }

  private static List<ConversionNode> askAll(List<ClientPort> ports) throws IOException {
    return SideBySide.require(ports, port -> ConversionNode.ask(port, new NodeId("unnamed")));
  }

  private static NodeId freeId(List<ConversionNode> taken) {
    return IntStream.iterate(1, number -> number + 1)
        .mapToObj(number -> new NodeId("n" + number))
        .filter(id -> taken.stream().noneMatch(node -> node.id().equals(id)))
        .findFirst()
        .orElseThrow();
  }

  private static ClientPort port(MemberView view) {
    GroupMember member = view.member();
    return new ClientPort(member.client(), member.login());
  }

  /// @param first is prepared as a single node, or converted
  private static List<ConversionNode> sourcesOf(ClusterMap map, ConversionNode first)
      throws IOException {
    List<NodeId> ids = ConvertedFrom.sources(map);
    if (first.isClusterNode() && !ids.contains(first.id())) {
      throw new IOException(
          "%s is in cluster %s, and was not converted: --from names the node that has the data"
              .formatted(first, map.clusterId()));
    }
    if (ids.size() == 1) {
      return List.of(ConversionNode.ask(first.port(), ids.getFirst()));
    }
    Login login = first.port().login().forAddressesOf(() -> NodeInfo.ask(first.port()));
    List<ClientPort> ports = new ArrayList<>();
    for (NodeId id : ids) {
      NodeAddress client = Objects.requireNonNull(map.node(id)).client();
      ports.add(new ClientPort(new ServerAddress(client.host(), client.port()), login));
    }
    return askAll(ports);
  }

  private static ConversionNode requireClusterNode(ConversionNode node) throws IOException {
    if (!node.isClusterNode()) {
      throw new IOException(
          ("%s is not a cluster node. Start each new node with cluster-enabled yes, a node-id and"
                  + " an empty dir; only the node after --from keeps its data")
              .formatted(node.port().address()));
    }
    return node;
  }

  /// What the operator is told of a source that runs as a cluster node without a map.
  static String emptySource(ConversionNode node) {
    return ("%s runs as an empty cluster node, so it has no data to convert. If it had data,"
            + " start it with its original dir")
        .formatted(node);
  }

  /// The sources, then the added nodes.
  List<ConversionNode> all() {
    return Stream.concat(sources.stream(), added.stream()).toList();
  }

  /// The map of a conversion that an earlier command has prepared; null if there is none.
  ///
  /// @throws IOException if a node belongs to another cluster
  @Nullable ClusterMap begun() throws IOException {
    ClusterMap begun =
        sources.stream().map(ConversionNode::map).filter(Objects::nonNull).findFirst().orElse(null);
    for (ConversionNode node : all()) {
      ClusterMap own = node.map();
      if (own != null && (begun == null || !own.clusterId().equals(begun.clusterId()))) {
        throw new IOException(
            ("%s belongs to another cluster, %s. If that is left from a cancelled conversion, stop"
                    + " the node, empty its dir and start it again")
                .formatted(node, own.clusterId()));
      }
    }
    return begun;
  }
}
