package io.trivet.server.failover;

import io.trivet.raft.Member;
import io.trivet.raft.agent.AgentStatus;
import io.trivet.raft.agent.GroupAgent;
import io.trivet.server.view.ServingState;

/// Whether a copy has caught up with its group, so that another copy could be lost now.
///
/// Threads: any.
///
/// @param self the copy's incarnation; the in-sync set may still name an earlier one of its node
record CatchUp(Member self, GroupAgent agent, Following following, SpoolReplay spool) {
  /// The copy must have applied all that the primary had this long ago.
  private static final long MOST_AGE_MS = 5_000;

  private static final String RESYNC = "a full resync is in progress";

  /// What the copy still lacks, for an operator; empty if nothing.
  String lack() {
    AgentStatus status = agent.status();
    if (status.role() == AgentStatus.Role.SERVING) {
      return "";
    }
    if (status.role() == AgentStatus.Role.STARTING) {
      return spool.isDone() ? "waiting for a majority of its group" : RESYNC;
    }
    if (status.isPrimary()) {
      return "promoted, but not serving yet";
    }
    if (!following.isConnected()) {
      return "not connected to a primary";
    }
    long ageMs = following.ageMs();
    if (following.transfer() != null || ageMs == ServingState.Standby.NO_STATE) {
      return RESYNC;
    }
    if (!status.config().vouchesFor(self)) {
      return "catching up; not in the in-sync set yet";
    }
    // A copy that restarts quickly is still in the set, whatever it has lost or missed.
    return ageMs > MOST_AGE_MS ? "catching up with the primary's log" : "";
  }
}
