package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a proposed map becomes when the keepers have committed it to their log: the next one, or a
/// refusal. A function of its arguments alone, so every keeper comes to the same result.
public final class MapMachine {

  private MapMachine() {}

  /// Why a map cannot follow another one; null if it can.
  ///
  /// A map in format 2 may skip versions. It then stems from maps that were committed before these
  /// keepers lost their disks, and the steps that led to it were checked then (ADR 0058).
  ///
  /// @param current null before the cluster's first map
  public static @Nullable String refusal(@Nullable ClusterMap current, ClusterMap proposed) {
    if (current != null && !proposed.clusterId().equals(current.clusterId())) {
      return "it is the map of another cluster, " + proposed.clusterId();
    }
    long expected = current == null ? 1 : current.version() + 1;
    if (proposed.version() < expected || (proposed.version() > expected && !proposed.isElastic())) {
      return "the map has changed meanwhile: " + expected + " is next, not " + proposed.version();
    }
    String problem = MapRules.problem(proposed);
    if (problem != null || current == null) {
      return problem;
    }
    if (proposed.peerVersion() < current.peerVersion()) {
      return "the peer version cannot fall below " + current.peerVersion();
    }
    if (proposed.isElastic()) {
      return proposed.version() == expected ? LegalMapStep.problem(current, proposed) : null;
    }
    if (current.isElastic()) {
      return "the map cannot return to format 1";
    }
    return keepers(proposed).equals(keepers(current))
        ? null
        : "the metadata voters and their peer addresses cannot change: " + keepers(current);
  }

  /// Who votes on a map in format 1, whose quorum cannot change its members.
  private static SortedMap<NodeId, NodeAddress> keepers(ClusterMap map) {
    SortedMap<NodeId, NodeAddress> keepers = new TreeMap<>();
    for (MapNode node : map.nodes()) {
      if (map.keepers().contains(node.id())) {
        keepers.put(node.id(), node.peer());
      }
    }
    return keepers;
  }
}
