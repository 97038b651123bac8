package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// Chooses who should vote on the map as nodes come and go, by the rule of [Placement#keepers].
/// Present keepers stay where they can, and only a running node becomes one.
final class Keepers {
  private Keepers() {}

  /// The next wanted keepers.
  ///
  /// @param isLost whether a node has been missing for long enough to be replaced
  static List<NodeId> wanted(
      List<MapNode> nodes, List<NodeId> present, Observations seen, Predicate<NodeId> isLost) {
    List<MapNode> candidates =
        nodes.stream()
            .filter(node -> !node.isDraining())
            .filter(node -> present.contains(node.id()) || seen.isUp(node.id()))
            .sorted(
                Comparator.comparing((MapNode node) -> isLost.test(node.id()))
                    .thenComparing(node -> !present.contains(node.id()))
                    .thenComparing(node -> !seen.isUp(node.id())))
            .toList();
    if (!suffice(candidates)) {
      return present;
    }
    List<NodeId> ofAll = Placement.keepers(candidates);
    List<MapNode> healthy = candidates.stream().filter(node -> !isLost.test(node.id())).toList();
    return suffice(healthy) && Placement.keepers(healthy).size() == ofAll.size()
        ? Placement.keepers(healthy)
        : ofAll;
  }

  private static boolean suffice(List<MapNode> nodes) {
    return nodes.stream().map(MapNode::failureDomain).distinct().count() >= MapShard.MEMBERS;
  }
}
