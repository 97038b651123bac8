package io.trivet.raft.agent;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Proposal;
import io.trivet.raft.Proposal.Admit;
import io.trivet.raft.Proposal.ChangeLease;
import io.trivet.raft.Proposal.ChangePolicy;
import io.trivet.raft.Proposal.ChangeRoster;
import io.trivet.raft.Proposal.RaiseFloor;
import io.trivet.raft.Proposal.RaisePeerVersion;
import io.trivet.raft.Proposal.Release;
import io.trivet.raft.Proposal.Shrink;
import io.trivet.raft.Proposal.Split;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterChange;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.SlotRange;
import io.trivet.raft.agent.CommitPoint.Standing;
import io.trivet.raft.group.RosterStep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// What a primary asks of the quorum: to be without a standby that is silent, to count one that has
/// caught up, the policy, the peer version, the lease, the roster, the floor (I3, I4, I20, I22).
///
/// One proposal is on its way at a time. After an unknown outcome it is repeated if it is still
/// wanted, and else the floor is proposed as it is: any newer configuration settles the matter. All
/// proposals on one configuration carry the same floor, so that a repeated one makes nothing new.
///
/// Threads: the agent's.
final class Petitions {
  private static final Logger LOG = LoggerFactory.getLogger(Petitions.class);

  /// A standby that lags by less is waited for at once, to admit it: that costs commits no more
  /// than a few round trips.
  private static final long NEAR_BYTES = 64 << 10;

  /// One that lags by less is waited for in the end, if it comes no nearer.
  private static final long FAR_BYTES = 4 << 20;

  private final Surroundings world;
  private final CommitPoint commitPoint;
  private final Consumer<GroupConfig> observed;
  private final Backoff backoff;
  private final List<StandbyWatch> watches = new ArrayList<>();
  private final RosterDriver roster;
  private final ReadLeases readLeases;

  /// The standbys in a session, each with the roster's version for which its copy was created.
  private final Map<Member, Long> joined = new LinkedHashMap<>();

  /// How often each standby had been heard when it was last overdue. On an idle shard a silent
  /// standby holds everything, and would otherwise be admitted again right after its removal.
  private final Map<NodeId, Long> overdueCounts = new HashMap<>();

  private GroupConfig config;
  private @Nullable GroupConfig parent;
  private @Nullable LogPosition floor;
  private long floorNs;
  private long notBeforeNs;
  private boolean isOpen;
  private boolean isUnsettled;
  private boolean isSyncing;
  private boolean isPolicyProposed; // on this configuration, so that it may still come into force
  private @Nullable Member awaited;
  private long awaitNs;
  private long awaitedLagBytes = NEAR_BYTES;
  private @Nullable WantedPolicy wanted;

  /// What was committed when an in-sync copy became due to be dropped; null if none is.
  private @Nullable Long dropSequence;

  private long syncNotBeforeNs;
  private int wantedLeaseMs;
  private boolean isLeaseProposed; // on this configuration

  /// What an operator waits for.
  private record WantedPolicy(CommitPolicy policy, Consumer<PolicyOutcome> done) {}

  Petitions(
      Surroundings world,
      CommitPoint commitPoint,
      GroupConfig config,
      Consumer<GroupConfig> observed) {
    AgentTimes times = world.times();
    this.world = world;
    this.commitPoint = commitPoint;
    this.config = config;
    this.observed = observed;
    this.backoff =
        new Backoff(
            world.random(), AgentTimes.ns(times.retryMs()), AgentTimes.ns(times.retryLimitMs()));
    long nowNs = world.scheduler().nowNs();
    this.floorNs = nowNs;
    this.notBeforeNs = nowNs;
    this.awaitNs = nowNs;
    this.syncNotBeforeNs = nowNs;
    this.roster = new RosterDriver(world, config);
    this.readLeases = new ReadLeases(world, commitPoint);
    keepWatches(nowNs);
  }

  void observed(GroupConfig newer) {
    long nowNs = world.scheduler().nowNs();
    if (!newer.floor().equals(config.floor())) {
      floorNs = nowNs;
    }
    config = newer;
    roster.observed(newer);
    floor = null;
    dropSequence = null;
    isUnsettled = false;
    isPolicyProposed = false;
    isLeaseProposed = false;
    notBeforeNs = nowNs;
    backoff.reset();
    keepWatches(nowNs);
    settlePolicy();
  }

  /// Decides the steps towards the cluster map's intent.
  RosterDriver roster() {
    return roster;
  }

  /// A standby returns its lease before it is removed, or commits would wait for the expiry.
  ReadLeases readLeases() {
    return readLeases;
  }

  /// Sets the configuration of the shard that this one was split from; null if none is known.
  void splitFrom(@Nullable GroupConfig withSplit) {
    parent = withSplit;
  }

  /// A standby is in a session of this epoch.
  void joined(Member standby, long copyVersion) {
    left(standby.node());
    joined.put(standby, copyVersion);
    overdueCounts.remove(standby.node());
    awaitedLagBytes = NEAR_BYTES;
  }

  void left(Member standby) {
    if (joined.containsKey(standby)) {
      left(standby.node());
    }
  }

  /// A standby is about to stop: it is taken out, and not admitted again in this session.
  void dismiss(NodeId standby) {
    left(standby);
    watches.stream()
        .filter(each -> each.member().node().equals(standby))
        .forEach(StandbyWatch::dismiss);
  }

  private void left(NodeId node) {
    joined.keySet().removeIf(member -> member.node().equals(node));
  }

  /// Proposes what is wanted now and allowed.
  void tick(long nowNs, boolean isServing) {
    Member overdue = overdue(nowNs);
    RosterStep step = roster.evaluate(nowNs, isServing);
    boolean isShrinking = overdue != null || droppedInSync(step) != null;
    commitPoint.awaitOwnSync(isShrinking && config.inSync().size() == 2);
    stopAwaiting(nowNs);
    if (isOpen || nowNs - notBeforeNs < 0) {
      return;
    }
    if (overdue != null) {
      shrink(overdue, isServing);
    } else if (!admit(nowNs, isServing)
        && !changePolicy(isServing)
        && !raisePeerVersion(isServing)
        && !changeLease(isServing)
        && !changeRoster(step, nowNs, isServing)) {
      raiseFloor(nowNs, isServing);
    }
  }

  /// Whether nothing is on its way that would overtake a release.
  boolean mayRelease() {
    return !isOpen && !isUnsettled;
  }

  /// Gives the epoch up in favor of a standby, if that is allowed now.
  ///
  /// @param released told once what became of it, if this returns true
  boolean release(NodeId to, Consumer<Outcome> released) {
    NodeId successor = config.peerVersion() >= PeerVersions.WITH_ROSTER ? to : null;
    Proposal release = new Release(config.at(), world.self().node(), floor(), successor);
    return propose(release, true, released);
  }

  /// Gives the epoch and the child's slots up, if the map still wants that and it is allowed now.
  ///
  /// @param released told once what became of it, if this returns true
  boolean split(SplitRequest request, Consumer<Outcome> released) {
    RosterStep step = roster.evaluate(world.scheduler().nowNs(), true);
    if (!(step instanceof RosterStep.PrepareSplit(int child, SlotRange range))
        || child != request.child()) {
      return false;
    }
    long sequence = request.endSequence();
    LogPosition end = sequence == config.floor().sequence() ? config.floor() : position(sequence);
    Proposal split =
        new Split(
            config.at(),
            world.self().node(),
            roster.mapVersion(),
            child,
            range,
            request.clones(),
            end);
    return propose(split, true, released);
  }

  private @Nullable Member overdue(long nowNs) {
    Member first = null;
    for (StandbyWatch watch : watches) {
      Standing standing = commitPoint.standing(watch.member().node());
      if (watch.isOverdue(standing, nowNs)) {
        first = first == null ? watch.member() : first;
        if (standing != null) {
          overdueCounts.put(watch.member().node(), standing.count());
        }
      }
    }
    return first;
  }

  /// The last copy has synced all that it is alone with. Commits wait for that meanwhile: those
  /// that need no standby would be ahead of every sync.
  private void shrink(Member standby, boolean isServing) {
    Proposal shrink = new Shrink(config.at(), world.self().node(), standby.node(), floor());
    if (readLeases.recall(standby.node()) || !propose(shrink, isServing)) {
      sync();
    }
  }

  private void sync() {
    if (!isSyncing) {
      isSyncing = true;
      LocalReplica replica = world.replica();
      replica.sync(() -> {
        isSyncing = false;
        commitPoint.own(replica.writtenSequence(), replica.durableSequence());
      });
    }
  }

  private boolean admit(long nowNs, boolean isServing) {
    for (Member member : joined.keySet()) {
      Standing standing = commitPoint.standing(member.node());
      if (standing != null
          && standing.member().equals(member)
          && standing.count() != overdueCounts.getOrDefault(member.node(), -1L)
          && isCurrentCopy(member)
          && !config.inSync().contains(member.node())
          && standing.lagSequences() <= FAR_BYTES
          && standing.heldSequence() >= config.floor().sequence()
          && world.replica().hasApplied(member.node())) {
        LogPosition held = floor(standing.heldSequence());
        Proposal admit = new Admit(config.at(), world.self().node(), member, held);
        if (held.sequence() <= standing.heldSequence() && propose(admit, isServing)) {
          return true;
        }
        startAwaiting(standing, nowNs);
      }
    }
    return false;
  }

  /// E5, E7: a copy from before its node was enlisted again is about to be deleted.
  private boolean isCurrentCopy(Member member) {
    Roster members = config.roster();
    if (members == null) {
      return world.settings().dataMembers().contains(member.node());
    }
    RosterEntry entry = members.find(member.node());
    return entry != null
        && entry.hasCopy()
        && Objects.equals(joined.get(member), entry.copyVersion());
  }

  /// Under load a standby is always a little behind what is committed without it. Commits wait for
  /// it for a moment; then it is not. How much it may lack for that grows while it comes no nearer.
  private void startAwaiting(Standing standing, long nowNs) {
    if (awaited != null || nowNs - awaitNs < 0) {
      return;
    }
    long retryNs = AgentTimes.ns(world.times().retryMs());
    awaitNs = nowNs + retryNs;
    if (standing.lagSequences() <= awaitedLagBytes) {
      awaited = standing.member();
      commitPoint.await(awaited);
    } else {
      awaitedLagBytes = Math.min(2 * awaitedLagBytes, FAR_BYTES);
    }
  }

  private void stopAwaiting(long nowNs) {
    Member member = awaited;
    if (member != null
        && (nowNs - awaitNs >= 0
            || !joined.containsKey(member)
            || config.inSync().contains(member.node()))) {
      awaited = null;
      awaitNs = nowNs + 10 * AgentTimes.ns(world.times().retryMs());
      commitPoint.await(null);
    }
  }

  /// Has another policy proposed, as soon as all that is committed satisfies it. Commits wait for
  /// that.
  ///
  /// @param done told once
  void changePolicy(CommitPolicy policy, Consumer<PolicyOutcome> done) {
    Roster members = config.roster();
    if (members != null
        && policy.minInSync() > Math.max(members.wantedCopies(), config.policy().minInSync())) {
      done.accept(PolicyOutcome.TOO_FEW_COPIES);
      return;
    }
    answerPolicy(PolicyOutcome.REPLACED);
    wanted = new WantedPolicy(policy, done);
    commitPoint.awaitLevel(policy.ackLevel());
    settlePolicy();
  }

  /// The tenure is over.
  void end() {
    answerPolicy(PolicyOutcome.UNDECIDED);
  }

  private boolean changePolicy(boolean isServing) {
    WantedPolicy asked = wanted;
    return asked != null
        && propose(
            new ChangePolicy(config.at(), world.self().node(), asked.policy(), floor()), isServing);
  }

  private boolean raisePeerVersion(boolean isServing) {
    int shared =
        Math.max(world.quorum().sharedPeerVersion(config.peerVersion()), inheritedPeerVersion());
    return shared > config.peerVersion()
        && propose(
            new RaisePeerVersion(config.at(), world.self().node(), shared, floor()), isServing);
  }

  /// A split's child has data of its parent's version. The parent's members support that, so it
  /// need not wait for one that is down.
  private int inheritedPeerVersion() {
    Roster own = config.roster();
    Roster former = parent == null ? null : parent.roster();
    return parent != null
            && own != null
            && former != null
            && own.entries().stream().allMatch(entry -> former.find(entry.node()) != null)
        ? parent.peerVersion()
        : 0;
  }

  /// It never shrinks within an epoch: a longer lease may still run, and a successor waits only for
  /// the committed one (I22). Nor does it outgrow a proposal that may still commit.
  int wantedLeaseMs() {
    if (!isLeaseProposed) {
      wantedLeaseMs = Math.max(wantedLeaseMs, world.times().leaseMs());
    }
    return wantedLeaseMs;
  }

  /// The lease in force is that of the primary.
  private boolean changeLease(boolean isServing) {
    int leaseMs = wantedLeaseMs();
    return config.leaseMs() != leaseMs
        && config.peerVersion() >= PeerVersions.WITH_LEASE
        && propose(new ChangeLease(config.at(), world.self().node(), leaseMs, floor()), isServing);
  }

  /// A primary that does not serve takes these steps too: with too few copies for `min-in-sync`, it
  /// serves only after the repair.
  private boolean changeRoster(@Nullable RosterStep step, long nowNs, boolean isServing) {
    if (step instanceof RosterStep.MovePrimary(NodeId to) && isServing) {
      roster.handOver(to, nowNs);
    }
    NodeId dropped = droppedInSync(step);
    if (dropped == null) {
      dropSequence = null;
    }
    if (!(step instanceof RosterStep.Change(RosterChange change))) {
      return false;
    }
    return dropped == null
        ? proposeChange(change, floor(), isServing)
        : drop(change, dropped, nowNs, isServing);
  }

  /// E6. The copies that remain fsync what was committed when the step became due. They would never
  /// reach a target that moved with the writes.
  private boolean drop(RosterChange change, NodeId dropped, long nowNs, boolean isServing) {
    long sequence = dropSequence == null ? commitPoint.committedSequence() : dropSequence;
    dropSequence = sequence;
    if (commitPoint.durableSequenceWithout(dropped) >= sequence
        && !readLeases.recall(dropped)
        && proposeChange(change, floor(sequence), isServing)) {
      return true;
    }
    if (nowNs - syncNotBeforeNs >= 0) {
      syncNotBeforeNs = nowNs + AgentTimes.ns(world.times().retryMs());
      sync();
      world.replica().requestStandbySync(world.replica().writtenSequence());
    }
    return false;
  }

  private boolean proposeChange(RosterChange change, LogPosition held, boolean isServing) {
    NodeId self = world.self().node();
    return propose(
        new ChangeRoster(config.at(), self, roster.mapVersion(), change, held), isServing);
  }

  /// The in-sync copy that the step drops; null if there is none.
  private @Nullable NodeId droppedInSync(@Nullable RosterStep step) {
    NodeId dropped =
        step instanceof RosterStep.Change(RosterChange change) ? change.dropped() : null;
    return dropped != null && config.inSync().contains(dropped) ? dropped : null;
  }

  private void settlePolicy() {
    WantedPolicy asked = wanted;
    if (asked != null && !isPolicyProposed && asked.policy().equals(config.policy())) {
      answerPolicy(PolicyOutcome.COMMITTED);
    }
  }

  private void answerPolicy(PolicyOutcome outcome) {
    WantedPolicy asked = wanted;
    wanted = null;
    if (asked != null) {
      commitPoint.awaitLevel(null);
      asked.done().accept(outcome);
    }
  }

  /// A primary with too few copies takes no write, so its floor never rises. It proposes the floor
  /// all the same: a copy whose forced promotion got no answer follows only after a newer
  /// configuration (I5).
  private void raiseFloor(long nowNs, boolean isServing) {
    boolean isDue = nowNs - floorNs >= AgentTimes.ns(world.times().floorMs());
    boolean isHigher = commitPoint.floorSequence() > config.floor().sequence();
    boolean isStalled = isDue && config.inSync().size() < config.policy().minInSync();
    if (isStalled) {
      floorNs = nowNs;
    }
    if (isUnsettled || isStalled || (isDue && isHigher)) {
      propose(new RaiseFloor(config.at(), world.self().node(), floor()), isServing);
    }
  }

  private boolean propose(Proposal proposal, boolean isServing) {
    return propose(proposal, isServing, outcome -> {});
  }

  private boolean propose(Proposal proposal, boolean isServing, Consumer<Outcome> told) {
    if (!commitPoint.propose(proposal, isServing)) {
      return false;
    }
    isOpen = true;
    isPolicyProposed |= proposal instanceof ChangePolicy;
    isLeaseProposed |= proposal instanceof ChangeLease;
    floor = floorOf(proposal);
    world
        .quorum()
        .propose(proposal, outcome -> world.scheduler().execute(() -> decided(outcome, told)));
    LOG.atLevel(proposal instanceof RaiseFloor ? Level.DEBUG : Level.INFO) // every few seconds
        .log("proposing {} config={}", proposal.getClass().getSimpleName(), proposal.expected());
    return true;
  }

  private void decided(Outcome outcome, Consumer<Outcome> told) {
    isOpen = false;
    isUnsettled = outcome instanceof Outcome.Unknown;
    notBeforeNs = world.scheduler().nowNs() + backoff.nextNs();
    switch (outcome) {
      case Outcome.Committed(GroupConfig next) -> observed.accept(next);
      case Outcome.Rejected(GroupConfig current, _) -> observed.accept(current);
      case Outcome.Unknown() ->
          LOG.info("outcome of the proposal is unknown config={}", config.at());
    }
    told.accept(outcome);
  }

  private LogPosition floor() {
    return floor(Long.MAX_VALUE);
  }

  /// @param heldSequence by a member that is to be vouched for: without the floor it could never
  ///   stand. One that was proposed already may be above
  private LogPosition floor(long heldSequence) {
    LogPosition fixed = floor;
    if (fixed != null) {
      return fixed;
    }
    LogPosition committed = position(Math.min(heldSequence, commitPoint.floorSequence()));
    return committed.compareTo(config.floor()) > 0 ? committed : config.floor();
  }

  private LogPosition position(long sequence) {
    return new LogPosition(world.replica().lineage().epochOf(sequence), sequence);
  }

  private static LogPosition floorOf(Proposal proposal) {
    return switch (proposal) {
      case Shrink shrink -> shrink.floor();
      case Admit admit -> admit.floor();
      case Release release -> release.floor();
      case ChangePolicy change -> change.floor();
      case ChangeLease change -> change.floor();
      case RaisePeerVersion raise -> raise.floor();
      case RaiseFloor raise -> raise.floor();
      case ChangeRoster change -> change.floor();
      case Split split -> split.floor();
      case Proposal.Appoint _,
          Proposal.FoundChild _,
          Proposal.Found _,
          Proposal.Force _,
          Proposal.Report _,
          Proposal.Resume _ ->
          throw new IllegalStateException("invariant broken: a primary proposes " + proposal);
    };
  }

  private void keepWatches(long nowNs) {
    watches.removeIf(watch -> !watch.member().equals(config.inSync().find(watch.member().node())));
    for (Member member : config.inSync().members()) {
      boolean isWatched = watches.stream().anyMatch(watch -> watch.member().equals(member));
      if (!isWatched && !member.node().equals(world.self().node())) {
        watches.add(new StandbyWatch(world, member, nowNs));
      }
    }
  }
}
