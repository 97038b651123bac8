package io.trivet.server.cluster;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.raft.peer.PeerPulse.State;
import java.util.HashMap;
import java.util.Map;

/// Tells from their beats which nodes are there ([PeerPulse]).
///
/// Silence is counted in beats of this node, not in time: so a pause of its own is nobody else's.
///
/// Threads: the event loop of the peer port.
final class NodeBeats {
  /// Between two beats. It divides the periods of the other routines of a node at rest.
  static final int BEAT_MS = 125;

  /// Own beats without one of the other node, after which it is gone.
  private static final int SILENT_BEATS = 3;

  private final PeerPulse pulse;

  /// Own beats since the last one of each node that was heard.
  private final Map<NodeAddress, Integer> silence = new HashMap<>();

  NodeBeats(PeerPulse pulse) {
    this.pulse = pulse;
    pulse.keep();
  }

  /// This node beats. Others that should have been heard by now are gone.
  void beat() {
    silence.replaceAll((node, beats) -> {
      if (beats == SILENT_BEATS) {
        pulse.set(node, State.GONE);
      }
      return beats + 1;
    });
  }

  /// Whether a node beats.
  boolean isThere(NodeAddress node) {
    return pulse.of(node) == State.BEATS;
  }

  /// A node has beaten.
  void heard(NodeAddress node) {
    silence.put(node, 0);
    pulse.set(node, State.BEATS);
  }

  /// The connection over which a node beat has ended.
  void lost(NodeAddress node) {
    if (silence.remove(node) != null) {
      pulse.set(node, State.GONE);
    }
  }
}
