package io.trivet.server.failover;

import io.trivet.raft.MemberStatus.Phase;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.Presence;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.view.FailoverControl;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.GroupFacts;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives up a member's roles before it stops, so that its group does not have to detect a failure
/// (ADR-0045).
///
/// 1. It transfers the Raft leadership.
/// 2. As primary, it runs a planned failover; it waits for a standby that is catching up.
/// 3. As standby, it asks the primary to remove it from the in-sync set, and acknowledges writes
///    until that is committed.
///
/// The drain ends as soon as the members that stay are no majority, because another one is down or
/// stopping too. The group should then keep its copies in sync, so that any majority can start it
/// again.
///
/// Threads: the group's.
final class Drain {
  private static final Logger LOG = LoggerFactory.getLogger(Drain.class);
  private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long TRANSFER_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /// A standby stays in sync for this long, in case the other members are about to be stopped too.
  static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /// Election timeouts that a transfer of the leadership may take, with its retries.
  private static final int TRANSFER_TIMEOUTS = 3;

  /// The member's connection to its quorum. No method blocks.
  interface Quorum {
    /// Whether the member with this peer port is running.
    Presence presence(NodeAddress member);

    /// Whether a member has a vote; one that is being moved in has none yet.
    default boolean hasVote(NodeId member) {
      return true;
    }

    /// Tells the other members how far this one is.
    void announce(Phase phase);

    /// Whether another member is known to lead the Raft group.
    boolean isFollower();

    /// Begins to transfer the leadership, if this member has it.
    void transferLeadership();
  }

  /// Why a drain has ended.
  enum Outcome {
    DRAINED,
    /// Another member is down or stopping.
    NO_MAJORITY_LEFT,
    /// The group has no other copy that could take over.
    ONLY_COPY,

    /// No other copy is connected, so there is nobody to take over or to ask.
    OTHER_COPY_NOT_CONNECTED,
    /// The primary runs a release that removes a standby only after its silence.
    OLDER_PRIMARY,
    TIMED_OUT
  }

  private final GroupAccess member;
  private final Quorum quorum;
  private final AgentScheduler group;
  private final long startNs;
  private final long timeoutNs;
  private final CompletableFuture<Outcome> done = new CompletableFuture<>();
  private long connectedNs;
  private long nextTransferNs;

  private Drain(GroupAccess member, Quorum quorum, AgentScheduler group, long timeoutMs) {
    this.member = member;
    this.quorum = quorum;
    this.group = group;
    this.startNs = group.nowNs();
    this.timeoutNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    this.connectedNs = startNs;
    this.nextTransferNs = startNs;
  }

  /// Begins to drain a member; called on any thread. The result never completes if the group's
  /// thread ends first.
  static CompletableFuture<Outcome> begin(
      GroupAccess member, Quorum quorum, AgentScheduler group, long timeoutMs) {
    Drain drain = new Drain(member, quorum, group, timeoutMs);
    quorum.announce(Phase.STOPPING);
    group.execute(drain::poll);
    return drain.done;
  }

  private void poll() {
    GroupFacts facts = Objects.requireNonNull(member.facts(), "facts");
    long nowNs = group.nowNs();
    Outcome outcome = nowNs - startNs >= timeoutNs ? Outcome.TIMED_OUT : step(facts, nowNs);
    if (outcome == null) {
      group.after(POLL_NS, this::poll);
      return;
    }
    LOG.info(
        "drain ended outcome={} role={} ms={}",
        outcome,
        facts.role(),
        TimeUnit.NANOSECONDS.toMillis(nowNs - startNs));
    done.complete(outcome);
  }

  /// Does what is due; null while the drain goes on.
  private @Nullable Outcome step(GroupFacts facts, long nowNs) {
    GroupSettings settings = facts.settings();
    List<Presence> voters =
        settings.others().stream()
            .filter(other -> quorum.hasVote(other.id()))
            .map(other -> quorum.presence(other.peer()))
            .toList();
    int votes = voters.size() + (quorum.hasVote(settings.self().id()) ? 1 : 0);
    long staying =
        voters.stream().filter(each -> each != Presence.DOWN && each != Presence.STOPPING).count();
    if (staying <= votes / 2) {
      return Outcome.NO_MAJORITY_LEFT;
    }
    if (voters.contains(Presence.UNKNOWN)) {
      connectedNs = nowNs;
      return null;
    }
    long transferNs =
        TRANSFER_TIMEOUTS * TimeUnit.MILLISECONDS.toNanos(settings.electionTimeoutMs());
    if (!quorum.isFollower() && nowNs - startNs < Math.min(transferNs, timeoutNs / 2)) {
      if (nowNs - nextTransferNs >= 0) {
        nextTransferNs = nowNs + TRANSFER_RETRY_NS;
        quorum.transferLeadership();
      }
      connectedNs = nowNs;
      return null;
    }
    return switch (facts.role()) {
      case VOTER -> Outcome.DRAINED;
      case PRIMARY ->
          settings.dataMembers().size() == 1 ? Outcome.ONLY_COPY : failOver(facts, nowNs);
      case STANDBY -> leaveInSyncSet(facts, nowNs);
    };
  }

  private @Nullable Outcome failOver(GroupFacts facts, long nowNs) {
    if (facts.failover() == GroupFacts.Failover.NONE) {
      long leftMs = Math.max(1, TimeUnit.NANOSECONDS.toMillis(startNs + timeoutNs - nowNs));
      var _ = member.failovers().begin(new FailoverControl.Request(null, leftMs, false));
    }
    boolean isConnected =
        !facts.standbys().isEmpty() || facts.failover() == GroupFacts.Failover.HANDING_OVER;
    return awaitOtherCopy(isConnected, facts, nowNs);
  }

  private @Nullable Outcome leaveInSyncSet(GroupFacts facts, long nowNs) {
    if (!facts.inSync().contains(facts.settings().self().id())) {
      quorum.announce(Phase.LEAVING); // or it may be admitted just before it stops
      return Outcome.DRAINED;
    }
    GroupMember primary = facts.primaryMember();
    if (primary != null && facts.isPrimaryHeard() && nowNs - startNs >= LINGER_NS) {
      if (quorum.presence(primary.peer()) == Presence.OLDER_VERSION) {
        return Outcome.OLDER_PRIMARY;
      }
      quorum.announce(Phase.LEAVING);
    }
    return awaitOtherCopy(facts.isPrimaryHeard(), facts, nowNs);
  }

  /// The link is down for a moment when the roles change.
  private @Nullable Outcome awaitOtherCopy(boolean isConnected, GroupFacts facts, long nowNs) {
    if (isConnected) {
      connectedNs = nowNs;
    }
    long patienceNs = LINGER_NS + TimeUnit.MILLISECONDS.toNanos(facts.settings().failoverMs());
    return nowNs - connectedNs < patienceNs ? null : Outcome.OTHER_COPY_NOT_CONNECTED;
  }
}
