package io.trivet.cli.cluster;

import io.trivet.cli.node.NodeInfo;
import io.trivet.raft.map.MapNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Whether the nodes of a cluster have their ports for TLS alike. Each counts those of the others
/// from its own and cannot know better (ADR-0025), so the tools compare.
final class TlsPorts {
  private TlsPorts() {}

  /// How the nodes that answer differ, in a sentence; empty if they do not.
  ///
  /// @param infos of the nodes, in the same order
  static String difference(List<MapNode> nodes, List<NodeInfo> infos) {
    Set<String> distances = new HashSet<>();
    List<String> each = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      if (infos.get(i).isAnswer()) {
        String distance = infos.get(i).field(NodeInfo.TLS_DISTANCE);
        distances.add(distance);
        each.add(nodes.get(i).id() + " has " + ports(distance));
      }
    }
    return distances.size() < 2
        ? ""
        : "clients are sent to wrong ports unless tls-port is equally far from port on all nodes: "
            + String.join(", ", each);
  }

  private static String ports(String distance) {
    return switch (distance) {
      case "" -> "no tls-port";
      case "0" -> "only tls-port";
      default -> "a distance of " + distance;
    };
  }
}
