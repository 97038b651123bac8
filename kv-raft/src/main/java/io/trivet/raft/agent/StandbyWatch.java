package io.trivet.raft.agent;

import io.trivet.raft.Member;
import io.trivet.raft.agent.CommitPoint.Standing;
import org.jspecify.annotations.Nullable;

/// Whether a member of the in-sync set still does what it is in it for.
///
/// Threads: the agent's.
final class StandbyWatch {
  private final Surroundings world;
  private final Member member;
  private final Silence silence;
  private final Silence stall;
  private long count;
  private long writtenSequence;
  private long heldSequence;
  private boolean isDismissed;

  StandbyWatch(Surroundings world, Member member, long nowNs) {
    AgentTimes times = world.times();
    this.world = world;
    this.member = member;
    this.silence = new Silence(AgentTimes.ns(times.restTickMs()), nowNs);
    this.stall = new Silence(AgentTimes.ns(times.restTickMs()), nowNs);
  }

  Member member() {
    return member;
  }

  /// The member is about to stop: it is overdue from now on.
  void dismiss() {
    isDismissed = true;
  }

  /// Looks at what is known of its copy; whether it should be taken out: it has not been heard, or
  /// has not moved though it could, for too long; or it has lost some of what it held; or another
  /// incarnation of it has joined.
  boolean isOverdue(@Nullable Standing standing, long nowNs) {
    if (standing != null
        && (!standing.member().equals(member) || standing.writtenSequence() < writtenSequence)) {
      return true;
    }
    if (!world.replica().hearsAt(nowNs)) {
      silence.deaf(nowNs);
      stall.deaf(nowNs);
    }
    if (standing != null && standing.count() != count) {
      count = standing.count();
      writtenSequence = standing.writtenSequence();
      silence.heard(nowNs);
    }
    if (standing != null
        && (standing.lagSequences() == 0 || standing.heldSequence() > heldSequence)) {
      heldSequence = standing.heldSequence();
      stall.heard(nowNs);
    }
    AgentTimes times = world.times();
    int silentMs = world.patienceMs(member.node());
    boolean isSilent = silence.lookNs(nowNs) >= AgentTimes.ns(silentMs);
    boolean isStalled =
        stall.lookNs(nowNs) >= AgentTimes.ns(world.allowingPauses(member.node(), times.stallMs()));
    return isSilent || isStalled || isDismissed;
  }
}
