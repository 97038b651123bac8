package io.trivet.cli.cluster;

import io.trivet.cli.node.NodeInfo;
import io.trivet.raft.map.MapNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Compares the `tier-to` of nodes. A node cannot take over a copy whose values are in another
/// store.
final class TierLocations {
  private TierLocations() {}

  /// Fails if the nodes that answer have different settings.
  ///
  /// @param infos of the nodes, in the same order
  static void requireEqual(List<MapNode> nodes, List<NodeInfo> infos) throws IOException {
    Set<String> locations = new HashSet<>();
    List<String> each = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      if (infos.get(i).isAnswer()) {
        String location = infos.get(i).field("trivet_tier_to");
        locations.add(location);
        each.add(nodes.get(i).id() + " has " + (location.isEmpty() ? "none" : location));
      }
    }
    if (locations.size() > 1) {
      throw new IOException("tier-to must be equal on all nodes, but " + String.join(", ", each));
    }
  }
}
