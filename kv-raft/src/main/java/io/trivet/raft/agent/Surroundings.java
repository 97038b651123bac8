package io.trivet.raft.agent;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// What an agent is given.
///
/// @param self this node as it now is
/// @param isThere whether another node is heard at this moment, whatever its part in the group does
record Surroundings(
    AgentSettings settings,
    Member self,
    ConfigQuorum quorum,
    LocalReplica replica,
    AgentListener listener,
    AgentScheduler scheduler,
    RandomGenerator random,
    Liveness isThere) {

  AgentTimes times() {
    return settings.times().get();
  }

  /// How long a standby may say nothing: one whose node is there has more to do than it can, and to
  /// do without it takes longer than to wait.
  int patienceMs(NodeId standby) {
    int usualMs = times().ackTimeoutMs();
    return isThere.test(standby)
        ? allowingPauses(standby, Math.max(usualMs, times().stallMs()))
        : usualMs;
  }

  /// A timeout for another member, extended while its node warns of pauses. Its connections and its
  /// lease may then time out although nothing has failed.
  int allowingPauses(@Nullable NodeId node, int usualMs) {
    return node != null && isThere.mayPause(node)
        ? Math.max(usualMs, AgentTimes.PAUSE_MS)
        : usualMs;
  }
}
