package io.trivet.raft.agent;

import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The read leases that a primary has granted in its epoch (I39, ADR 0183). While one runs, nothing
/// is committed before its holder has applied it.
///
/// None outlasts the primary's own lease, so the wait of a successor covers them too.
///
/// Threads: the agent's. Bounded: by the standbys.
final class ReadLeases {
  /// A recall refuses new leases for this long, which lets the change that needs it commit.
  private static final long RECALL_NS = AgentTimes.ns(2_000);

  private static final long NOT_REFUSED = -1;

  private final Surroundings world;
  private final CommitPoint commitPoint;
  private final Map<Member, Holding> holdings = new HashMap<>();
  private long refusesUntilNs;

  /// @param refused the first request that was refused since the last grant
  private record Holding(long untilNs, long refused) {}

  ReadLeases(Surroundings world, CommitPoint commitPoint) {
    this.world = world;
    this.commitPoint = commitPoint;
    this.refusesUntilNs = world.scheduler().nowNs();
  }

  /// Answers a request.
  ///
  /// @param leftNs of the primary's own lease; 0 if the standby may not have one
  ReadGrant grant(Member standby, long request, long leftNs) {
    long nowNs = world.scheduler().nowNs();
    Holding held = holdings.get(standby);
    if (leftNs == 0 || nowNs - refusesUntilNs < 0) {
      if (held != null && held.refused() == NOT_REFUSED) {
        holdings.put(standby, new Holding(held.untilNs(), request));
      }
      return ReadGrant.refusal(request);
    }
    long heldNs = held == null ? leftNs : Math.max(leftNs, held.untilNs() - nowNs);
    holdings.put(standby, new Holding(nowNs + heldNs, NOT_REFUSED));
    long durationNs = leftNs * (100 - 2L * world.times().driftPercent()) / 100;
    return new ReadGrant(request, durationNs, publish());
  }

  /// The standby has seen a refusal, and has dropped all leases that were granted before it.
  void returned(Member standby, long request) {
    Holding held = holdings.get(standby);
    if (held != null && held.refused() == request) {
      holdings.remove(standby);
      var _ = publish();
    }
  }

  /// Ends the leases that have expired.
  void tick(long nowNs) {
    if (!holdings.isEmpty() && holdings.values().removeIf(held -> nowNs - held.untilNs() >= 0)) {
      var _ = publish();
    }
  }

  /// Stops renewing for a while; returns whether a lease still runs.
  boolean recall() {
    refusesUntilNs = world.scheduler().nowNs() + RECALL_NS;
    return !holdings.isEmpty();
  }

  /// The same if this node holds a lease.
  boolean recall(@Nullable NodeId node) {
    return holdings.keySet().stream().anyMatch(holder -> holder.node().equals(node)) && recall();
  }

  private long publish() {
    return commitPoint.awaitApplied(List.copyOf(holdings.keySet()));
  }
}
