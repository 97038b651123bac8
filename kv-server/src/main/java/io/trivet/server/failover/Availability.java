package io.trivet.server.failover;

import io.trivet.raft.MemberStatus;
import io.trivet.raft.MemberStatus.Phase;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.Presence;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.jraft.JRaftConfigQuorum;
import io.trivet.raft.jraft.MemberHeartbeats;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.metrics.Outage;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.ServingState;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// What a member tells others about its availability, wired together: its heartbeats, its
/// [Readiness], and its [Drain] before a stop.
///
/// Threads: any.
final class Availability implements MemberHeartbeats.Local, Drain.Quorum {
  private final GroupSettings settings;
  private final JRaftConfigQuorum quorum;
  private final GroupView view;
  private final @Nullable DataMember copy;
  private final AgentScheduler group;
  private final MemberHeartbeats heartbeats;
  private final Readiness readiness;
  private final CompletableFuture<Object> closed = new CompletableFuture<>();
  private volatile Phase phase = Phase.RUNNING;

  /// @param copy null on a voter
  /// @param isInCluster whether the node's gossip tells who is alive and who serves
  Availability(
      GroupSettings settings,
      JRaftConfigQuorum quorum,
      GroupView view,
      @Nullable DataMember copy,
      AgentScheduler group,
      boolean isInCluster) {
    this.settings = settings;
    this.quorum = quorum;
    this.view = view;
    this.copy = copy;
    this.group = group;
    this.heartbeats = quorum.heartbeats(this, settings.promiseMs());
    Outage outage =
        isInCluster ? null : new Outage(this::isServed, group::nowNs, settings.outageMs());
    this.readiness = new Readiness(copy == null ? () -> "" : copy.catchUp()::lack, outage, group);
    if (!isInCluster) {
      heartbeats.monitor();
      view.pings(heartbeats::answers);
    }
    readiness.start();
  }

  /// Why the member is not ready; empty if it is.
  String unreadiness() {
    if (!hasVote(settings.self().id())) {
      return ""; // it is being moved in or out, and its shard does not depend on it
    }
    return quorum.hasVote() ? readiness.reason() : "no vote yet; waiting for the other members";
  }

  /// Begins the member's [Drain]; called once at most.
  CompletableFuture<?> drain(long timeoutMs) {
    return CompletableFuture.anyOf(Drain.begin(view, this, group, timeoutMs), closed);
  }

  /// Ends the heartbeats, so that the others take this member for down, and a drain with them.
  void close() {
    heartbeats.close();
    closed.complete(this);
  }

  @Override
  public MemberStatus status() {
    return new MemberStatus(phase, isServingHere(), copy == null || copy.isDiskWell());
  }

  /// A primary that is stopping too keeps its standby in sync.
  @Override
  public void heard(NodeAddress member, MemberStatus status) {
    if (copy != null && status.phase() == Phase.LEAVING && phase == Phase.RUNNING) {
      view.roles().settings().dataMembers().stream()
          .filter(other -> other.peer().equals(member))
          .forEach(standby -> copy.removal().request(standby.id()));
    }
  }

  @Override
  public Presence presence(NodeAddress member) {
    return heartbeats.presence(member);
  }

  @Override
  public boolean hasVote(NodeId member) {
    return view.roles().hasVote(member);
  }

  @Override
  public void announce(Phase reached) {
    boolean isFirst = phase == Phase.RUNNING;
    phase = reached;
    if (isFirst) {
      heartbeats.announceStop();
    }
  }

  @Override
  public boolean isFollower() {
    return quorum.isFollower();
  }

  @Override
  public void transferLeadership() {
    quorum.transferLeadership();
  }

  private boolean isServingHere() {
    ServingState state = view.serving();
    return state instanceof ServingState.Serving || state instanceof ServingState.TooFewCopies;
  }

  /// A primary of an older release does not say whether it serves.
  private boolean isServed() {
    GroupFacts facts = Objects.requireNonNull(view.facts(), "facts");
    GroupMember primary = facts.primaryMember();
    if (primary == null || primary.id().equals(settings.self().id())) {
      return isServingHere();
    }
    return heartbeats.presence(primary.peer()) == Presence.OLDER_VERSION
        ? facts.isPrimaryHeard()
        : heartbeats.isServing(primary.peer());
  }
}
