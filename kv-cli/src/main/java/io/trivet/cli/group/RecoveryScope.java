package io.trivet.cli.group;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps a recovery within the deployment of the node that the operator has named (ADR 0150).
///
/// A restored or cloned node lists the addresses of the original deployment. Following them would
/// force promotions there, just when the original is degraded.
public final class RecoveryScope {
  /// Asks a node for its cluster map, which is null if it has none.
  @FunctionalInterface
  public interface MapReader {
    @Nullable ClusterMap read(ClientPort port) throws IOException;
  }

  /// Each port is checked once, when it first answers: the recovery restarts members and closes
  /// their connections.
  private final Set<ServerAddress> checked = new HashSet<>();

  private boolean isSourceListed;

  /// Checks the nodes that a cluster map has led to.
  ///
  /// @param source the port that gave the map
  /// @throws IOException unless the source is one of them, and all that answer are of one restore
  public void requireOneCluster(
      ClientPort source, ClusterMap map, Overview overview, MapReader maps) throws IOException {
    requireListed(source, overview);
    for (NodeView node : unchecked(overview)) {
      ClusterMap other = maps.read(node.port());
      if (other != null && !isSameDeployment(map, other)) {
        throw foreign(source, node);
      }
    }
  }

  /// The same for a standalone group, whose identity is its members' peer addresses.
  void requireOneGroup(ClientPort source, List<GroupMember> listed, Overview overview)
      throws IOException {
    requireListed(source, overview);
    for (NodeView node : unchecked(overview)) {
      if (!peers(listed).equals(peers(GroupSurvey.listedBy(node.port())))) {
        throw foreign(source, node);
      }
    }
  }

  /// The source may have another address, as through a tunnel, but must be a listed process.
  private void requireListed(ClientPort source, Overview overview) throws IOException {
    isSourceListed |=
        overview.nodes().stream().anyMatch(node -> node.port().address().equals(source.address()));
    if (isSourceListed) {
      return;
    }
    String run = NodeInfo.ask(source).field("run_id");
    Stream<NodeInfo> listed =
        Stream.concat(
            overview.nodes().stream().map(NodeView::info),
            overview.parts().stream()
                .flatMap(part -> part.copies().stream())
                .map(MemberView::info));
    if (run.isEmpty() || listed.noneMatch(info -> info.field("run_id").equals(run))) {
      throw new IOException(
          "%s answers at none of the addresses that it lists, so it may be a restored or cloned copy. Nothing has changed. To recover the nodes at %s, name one of them"
              .formatted(
                  source.address(),
                  overview.nodes().stream().map(node -> node.port().address()).toList()));
    }
    isSourceListed = true;
  }

  private List<NodeView> unchecked(Overview overview) {
    List<NodeView> found =
        overview.nodes().stream()
            .filter(node -> node.isUp() && !checked.contains(node.port().address()))
            .toList();
    found.forEach(node -> checked.add(node.port().address()));
    return found;
  }

  /// A node keeps its peer id until it is removed; only `kv restore --address` changes it.
  private static boolean isSameDeployment(ClusterMap map, ClusterMap other) {
    return map.isOfSameCluster(other)
        && map.nodes().stream()
            .allMatch(node -> {
              MapNode namesake = other.node(node.id());
              return namesake == null
                  || namesake.peer().equals(node.peer())
                  || hasRemoved(other, node)
                  || hasRemoved(map, namesake);
            });
  }

  private static boolean hasRemoved(ClusterMap map, MapNode node) {
    return map.removed().stream().anyMatch(each -> each.peer().equals(node.peer()));
  }

  private static Set<ServerAddress> peers(List<GroupMember> members) {
    return members.stream().map(GroupMember::peer).collect(Collectors.toSet());
  }

  private static IOException foreign(ClientPort source, NodeView node) {
    return new IOException(
        "%s lists %s at %s, but the node there belongs to another deployment or restore, so the recovery stops. Give every node of a trial copy its own address"
            .formatted(source.address(), node.id(), node.port().address()));
  }
}
