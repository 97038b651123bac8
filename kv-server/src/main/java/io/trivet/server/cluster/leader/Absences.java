package io.trivet.server.cluster.leader;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// For how long this node has not heard each other node of the map. Only the time in which this
/// node ran counts, so that its own pause never starts a repair.
final class Absences {
  /// Twice the time between two looks.
  private static final long LONGEST_STEP_NS = TimeUnit.SECONDS.toNanos(2);

  private Map<NodeId, Long> absentNs = Map.of();
  private Set<NodeId> everHeard = Set.of();
  private long lookedNs;

  /// Counts the time since the last look; to be called each second.
  void look(ClusterMap map, Predicate<NodeId> isHeard, long nowNs) {
    long stepNs = Math.min(nowNs - lookedNs, LONGEST_STEP_NS);
    Map<NodeId, Long> next = new HashMap<>();
    Set<NodeId> heard = new HashSet<>();
    for (MapNode node : map.nodes()) {
      boolean isHeardNow = isHeard.test(node.id());
      if (isHeardNow || everHeard.contains(node.id())) {
        heard.add(node.id());
      }
      if (!isHeardNow) {
        Long before = absentNs.get(node.id());
        next.put(node.id(), before == null ? 0 : before + stepNs);
      }
    }
    absentNs = next;
    everHeard = heard;
    lookedNs = nowNs;
  }

  /// Whether a node has fallen silent. One that was never heard may still be starting.
  boolean isLost(NodeId node) {
    return everHeard.contains(node) && absentNs.containsKey(node);
  }

  /// Null if the node was heard at the last look.
  @Nullable Long ms(NodeId node) {
    Long ns = absentNs.get(node);
    return ns == null ? null : Long.valueOf(TimeUnit.NANOSECONDS.toMillis(ns));
  }
}
