package io.trivet.server.cluster;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.raft.peer.PeerPulse.State;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Tells from their beats which nodes are there ([PeerPulse]).
///
/// Silence is counted in beats of this node, not in time: so a pause of its own is nobody else's. A
/// node that has warned of pauses may be silent for longer, while its machine is reachable (ADR
/// 0123).
///
/// Threads: the event loop of the peer port; [#expectsPauses] is for any.
final class NodeBeats {
  /// Between two beats. It divides the periods of the other routines of a node at rest.
  static final int BEAT_MS = 125;

  /// Own beats without one of the other node, after which it is gone.
  private static final int SILENT_BEATS = 3;

  /// The same for a node that does not beat, but sends its state each second.
  private static final int SILENT_STATE_BEATS = ClusterTable.FRESH_MS / BEAT_MS;

  /// Own beats for which a warning holds. After that the node's state is stale anyway.
  static final int WARNING_BEATS = ClusterTable.FRESH_MS / BEAT_MS;

  private final PeerPulse pulse;
  private final Predicate<NodeAddress> isReachable;

  /// Own beats for which each warning still holds.
  private final Map<NodeAddress, Integer> warnings = new HashMap<>();

  /// Own beats for which each node that was heard may yet be silent; negative once it is gone.
  private final Map<NodeAddress, Integer> patience = new HashMap<>();

  private int beatsSinceFailure = WARNING_BEATS;
  private volatile boolean expectsPauses;

  /// @param isReachable whether a node's machine responds, even if its process does not
  NodeBeats(PeerPulse pulse, Predicate<NodeAddress> isReachable) {
    this.isReachable = isReachable;
    this.pulse = pulse;
    pulse.keep();
  }

  /// The nodes for which one node beats: from peer version 3 on those with which it shares a
  /// quorum, because only Raft members and leases need to notice a failure that soon.
  static Set<NodeId> partners(ClusterMap map, NodeId self) {
    Set<NodeId> partners = new HashSet<>();
    for (MapNode node : map.nodes()) {
      if (map.peerVersion() < PeerVersions.WITH_ROSTER
          || (map.runsKeeper(self) && map.runsKeeper(node.id()))) {
        partners.add(node.id());
      }
    }
    map.shardsOf(self).forEach(shard -> partners.addAll(shard.members()));
    return partners;
  }

  /// This node beats. Others that should have been heard by now are gone.
  ///
  /// @param isWarning whether this node warns of pauses itself
  void beat(boolean isWarning) {
    beatsSinceFailure = Math.min(WARNING_BEATS, beatsSinceFailure + 1);
    warnings.replaceAll((_, beats) -> beats - 1);
    warnings.values().removeIf(beats -> beats < 0);
    patience.replaceAll(this::countSilence);
    pulse.warning(warnings.keySet(), isWarning);
    expectsPauses = (isWarning || !warnings.isEmpty()) && beatsSinceFailure == WARNING_BEATS;
  }

  private int countSilence(NodeAddress node, int beatsLeft) {
    if (beatsLeft == 0) {
      if (warnings.containsKey(node) && isReachable.test(node)) {
        return 0;
      }
      markGone(node);
    }
    return Math.max(-1, beatsLeft - 1);
  }

  private void markGone(NodeAddress node) {
    warnings.remove(node);
    beatsSinceFailure = 0;
    pulse.set(node, State.GONE);
  }

  /// A node has renewed or withdrawn its warning of pauses.
  void warned(NodeAddress node, boolean isActive) {
    if (isActive) {
      warnings.put(node, WARNING_BEATS);
    } else {
      warnings.remove(node);
    }
  }

  /// Whether silence more likely means work than a failure: a node warns, and none has just failed.
  boolean expectsPauses() {
    return expectsPauses;
  }

  /// Whether a node beats.
  boolean isThere(NodeAddress node) {
    return pulse.of(node) == State.BEATS;
  }

  /// A node was heard.
  ///
  /// @param isPartner whether it beats for this one
  void heard(NodeAddress node, boolean isPartner) {
    int extraBeats = pulse.roundTrip().allowanceMs() / BEAT_MS;
    patience.put(node, isPartner ? SILENT_BEATS + extraBeats : SILENT_STATE_BEATS);
    pulse.set(node, State.BEATS);
  }

  /// The connection over which a node beat has ended.
  void lost(NodeAddress node) {
    if (patience.remove(node) != null) {
      markGone(node);
    }
  }
}
