package io.trivet.raft.agent;

import io.trivet.raft.ConfigVersion;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.Proposal;
import io.trivet.raft.SplitRecord;
import io.trivet.raft.group.EpochFence;
import io.trivet.raft.group.Lineage;
import io.trivet.raft.group.NominationRule;
import io.trivet.raft.group.NominationRule.Verdict;
import io.trivet.raft.group.PrimaryTenure;
import io.trivet.raft.group.ResumeRule;
import io.trivet.raft.group.RetentionRule;
import io.trivet.raft.group.RetentionRule.Retention;
import io.trivet.raft.group.SplitRule;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How a node that is not primary comes to ask for it (I2, I20, H34).
///
/// A nomination goes: promise to take nothing more of the known epoch; detach from its primary; if
/// it would be the only copy, sync; judge; make the promise durable; only then ask the quorum.
/// Whatever newer configuration is seen meanwhile ends it. After an unknown outcome it may be
/// repeated, on the same configuration; until that is overtaken the promise stands, and nobody is
/// followed.
///
/// At an operator's word it goes the same way without being vouched for; nothing of it is repeated
/// then, and the operator is told what came of it.
///
/// Threads: the agent's.
final class Candidacy {
  private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);

  private final Surroundings world;
  private final Promises promises;
  private final Host host;
  private final Silence silence;
  private final Backoff backoff;
  private long notBeforeNs;
  private boolean hasHeard;
  private boolean isLost;
  private boolean isIll;
  private int attempt;
  private boolean isStanding;
  private boolean isResuming;
  private int nominatedEpoch;
  private boolean isOnReleased;
  private @Nullable Verdict lastVerdict;
  private @Nullable ConfigVersion toldAgainst;
  private @Nullable Forced forced;

  /// Of a split's child: the parent's configuration with the split record.
  private @Nullable GroupConfig parent;

  /// An operator's word that has not been answered yet.
  ///
  /// @param sequence the end of the log that the operator has seen
  private record Forced(long sequence, Consumer<ForceOutcome> done) {}

  Candidacy(Surroundings world, Promises promises, Host host) {
    AgentTimes times = world.times();
    long nowNs = world.scheduler().nowNs();
    this.world = world;
    this.promises = promises;
    this.host = host;
    this.silence = new Silence(AgentTimes.ns(times.restTickMs()), nowNs);
    this.backoff =
        new Backoff(
            world.random(), AgentTimes.ns(times.retryMs()), AgentTimes.ns(times.retryLimitMs()));
    this.notBeforeNs = nowNs;
  }

  /// Whether a nomination is on its way, or may still be committed.
  boolean isOpen() {
    return isStanding || nominatedEpoch != 0;
  }

  /// Whether a nomination is on its way.
  boolean isStanding() {
    return isStanding;
  }

  /// What the rule said last; null if it was never asked.
  @Nullable Verdict lastVerdict() {
    return lastVerdict;
  }

  /// Whether this configuration, the newest, appoints this process.
  boolean isAppointed(GroupConfig config) {
    return PrimaryTenure.isAppointed(config, world.self(), nominatedEpoch, promises.fence());
  }

  /// Ends the candidacy with its success; whether the epoch before was released.
  boolean appointed() {
    answer(ForceOutcome.APPOINTED);
    stopStanding();
    backoff.reset();
    return isOnReleased;
  }

  /// A newer configuration that does not appoint this process.
  void decided(GroupConfig config) {
    long nowNs = world.scheduler().nowNs();
    if (isOpen()) {
      LOG.info("promotion request lost config={} primary={}", config.at(), config.primary());
      notBeforeNs = nowNs + backoff.nextNs();
    }
    if (config.isReleased()) {
      notBeforeNs = nowNs;
    }
    answer(ForceOutcome.CHANGED);
    stopStanding();
  }

  /// Stands at an operator's word, on the configuration that is known.
  ///
  /// @param sequence the end of the log that the operator has seen
  /// @param done told once
  void force(long sequence, Consumer<ForceOutcome> done) {
    ForceOutcome refusal = refusal(sequence);
    if (refusal != null) {
      done.accept(refusal);
      return;
    }
    LOG.warn(
        "promotion forced by an operator config={} sequence={}", promises.known().at(), sequence);
    forced = new Forced(sequence, done);
    stand(NominationRule.alone(world.self()), promises.fence());
  }

  /// Stands as the most complete copy of a group that has no eligible one (I38).
  void resume() {
    isResuming = true;
    stand(NominationRule.alone(world.self()), promises.fence());
  }

  /// Allows this clone to bootstrap the child that the parent's split record describes (E8).
  void foundChild(GroupConfig withSplit) {
    parent = withSplit;
  }

  /// What [#foundChild] was given, or null.
  @Nullable GroupConfig parent() {
    return parent;
  }

  /// The parent's configuration while this group is a child that is not bootstrapped; else null.
  private @Nullable GroupConfig foundingParent() {
    return promises.known().epoch() == 0 ? parent : null;
  }

  private @Nullable ForceOutcome refusal(long sequence) {
    GroupConfig config = promises.known();
    if (isStanding) {
      return ForceOutcome.BUSY;
    }
    Retention retention = RetentionRule.ofCopy(config, world.self(), world.replica().copyVersion());
    if (world.replica().lineage().endSequence() != sequence || retention != Retention.KEEP) {
      return ForceOutcome.CHANGED;
    }
    ForceOutcome refusal = refusal(judgeForced(promises.fence().nominating(config.at())));
    boolean isElsewhere = !config.isReleased() && !config.isPrimary(world.self().node());
    long silentNs = silence.lookNs(world.scheduler().nowNs());
    int afterMs = hasHeard ? patienceMs() : world.times().promiseMs();
    boolean isHeard = silentNs < AgentTimes.ns(afterMs);
    return refusal == null && isElsewhere && isHeard ? ForceOutcome.PRIMARY_LIVES : refusal;
  }

  private static @Nullable ForceOutcome refusal(Verdict verdict) {
    return switch (verdict) {
      case MAY_STAND, NOT_SYNCED -> null;
      case NEEDS_NO_FORCE -> ForceOutcome.NEEDS_NO_FORCE;
      case OF_ANOTHER_GROUP -> ForceOutcome.OF_ANOTHER_GROUP;
      case NOT_VOUCHED, NOT_WHOLE, FENCED, BELOW_FLOOR, PROMISE_HOLDS -> ForceOutcome.CHANGED;
    };
  }

  /// The primary, or the right to be one, was just met: the promise to wait for it begins anew.
  void promiseAnew() {
    silence.heard(world.scheduler().nowNs());
    hasHeard = false;
    isLost = false;
    isIll = false;
  }

  /// The primary that is followed spoke since the last look.
  void heard() {
    silence.heard(world.scheduler().nowNs());
    hasHeard = true;
    isLost = false;
    isIll = false;
    backoff.reset();
  }

  /// The primary that is followed said that it cannot be one: it has no lease, or its disk hangs.
  void ill() {
    isIll = true;
  }

  /// The connection to the primary was reset or refused.
  void lost() {
    isLost = true;
  }

  /// The known epoch is released. The successor stands at once; if none is named, every standby
  /// does. The others wait from now on: however long the quorum took, the successor could not know
  /// before.
  void released() {
    promiseAnew();
    tick(world.scheduler().nowNs());
  }

  /// Looks whether it is time to stand.
  void tick(long nowNs) {
    if (!world.replica().hearsAt(nowNs)) {
      silence.deaf(nowNs);
    }
    long silentNs = silence.lookNs(nowNs);
    if (isStanding
        || nowNs - notBeforeNs < 0
        || !hasReason(promises.known(), silentNs)
        || host.holdsBack()) {
      return;
    }
    GroupConfig config = promises.known();
    InSyncSet kept = kept(config);
    EpochFence before = promises.fence();
    lastVerdict = judge(kept, before.nominating(config.at()));
    if (lastVerdict == Verdict.MAY_STAND || lastVerdict == Verdict.NOT_SYNCED) {
      stand(kept, before);
    } else {
      notBeforeNs = nowNs + backoff.nextNs();
    }
  }

  /// Whether anything but the state of the log and the promises speaks for it.
  private boolean hasReason(GroupConfig config, long silentNs) {
    AgentTimes times = world.times();
    GroupConfig splitting = foundingParent();
    if (splitting != null) {
      return splitting.isPrimary(world.self().node())
          || silentNs >= AgentTimes.ns(times.handOverMs());
    }
    if (config.epoch() == 0) {
      int place = world.settings().dataMembers().indexOf(world.self().node());
      boolean hasData = world.replica().lineage().lastEpoch() > 0;
      long waitNs = hasData ? 0 : place * AgentTimes.ns(times.firstWaitMs());
      return place >= 0 && world.replica().mayFound() && silentNs >= waitNs;
    }
    boolean isWanted = isWanted(config, silentNs);
    boolean isVouchedFor = config.vouchesFor(world.self());
    if (isVouchedFor && world.replica().isWhole()) {
      return isWanted;
    }
    lastVerdict = isVouchedFor ? Verdict.NOT_WHOLE : Verdict.NOT_VOUCHED;
    if (isWanted && !config.at().equals(toldAgainst)) {
      toldAgainst = config.at();
      LOG.info("not requesting promotion config={} verdict={}", config.at(), lastVerdict);
    }
    return false;
  }

  /// Whether the group lacks a primary, as far as can be told here.
  private boolean isWanted(GroupConfig config, long silentNs) {
    AgentTimes times = world.times();
    NodeId successor = config.successor();
    if (world.self().node().equals(successor)) {
      return true;
    }
    if (config.isPrimary(world.self().node())) {
      boolean isGivenUp = config.isReleased() || host.isReigning();
      return !isGivenUp || silentNs >= AgentTimes.ns(times.handOverMs());
    }
    boolean isOver = !config.resume().reports().isEmpty(); // the primary reports first (I38)
    if (successor != null) {
      return (isOver || silentNs >= AgentTimes.ns(times.handOverMs())) && failsOver(config);
    }
    boolean isGone = isOver || silentNs >= AgentTimes.ns(patienceMs() + deferralMs(config));
    return config.isReleased() || (isGone && failsOver(config));
  }

  /// A standby with a backlog lets another in-sync standby go first, which could serve sooner.
  private int deferralMs(GroupConfig config) {
    boolean defers = config.inSync().size() > 2 && world.replica().isApplying();
    return defers ? world.times().handOverMs() : 0;
  }

  /// Who has promised to take nothing more of this epoch goes on whatever the operator says since:
  /// it can follow nobody (I5).
  private boolean failsOver(GroupConfig config) {
    if (world.settings().failsOver().getAsBoolean() || !promises.fence().admits(config.epoch())) {
      return true;
    }
    if (!config.at().equals(toldAgainst)) {
      toldAgainst = config.at();
      LOG.warn(
          "not requesting promotion config={} reason=cluster-replica-no-failover or replica-priority 0",
          config.at());
    }
    return false;
  }

  private int patienceMs() {
    return world.allowingPauses(promises.known().primary(), usualPatienceMs());
  }

  /// A primary that has not greeted this node yet may still be on its way to it; one whose machine
  /// refuses connections, or that has spoken before, is waited for less; but longer if its node is
  /// there all the same.
  private int usualPatienceMs() {
    AgentTimes times = world.times();
    if (!hasHeard) {
      return isLost ? times.promiseMs() : times.greetMs();
    }
    if (isLost) {
      return times.lostPromiseMs();
    }
    NodeId primary = promises.known().primary();
    if (primary == null || !world.isThere().test(primary)) {
      return times.promiseMs();
    }
    return isIll ? Math.max(times.promiseMs(), times.stallMs()) : times.busyMs();
  }

  private InSyncSet kept(GroupConfig config) {
    boolean doOthersFollow =
        config.epoch() > 0 && (config.isReleased() || config.isPrimary(world.self().node()));
    return doOthersFollow
        ? NominationRule.keepingAll(config, world.self())
        : NominationRule.alone(world.self());
  }

  private Verdict judge(InSyncSet kept, EpochFence fence) {
    GroupConfig splitting = foundingParent();
    if (splitting != null) {
      SplitRecord split = SplitRule.founding(splitting, world.self()).split();
      return SplitRule.judge(split, world.self(), fence, world.replica().lineage());
    }
    if (isResuming) {
      LocalReplica replica = world.replica();
      return ResumeRule.judge(
          promises.known(), world.self(), fence, replica.lineage(), replica.isWhole());
    }
    return NominationRule.judge(
        promises.known(),
        world.self(),
        fence,
        world.replica().lineage(),
        world.replica().durableSequence(),
        true,
        kept);
  }

  private Verdict judgeForced(EpochFence fence) {
    LocalReplica replica = world.replica();
    return NominationRule.judgeForced(
        promises.known(), world.self(), fence, replica.lineage(), replica.durableSequence());
  }

  private void stand(InSyncSet kept, EpochFence before) {
    isStanding = true;
    isOnReleased = promises.known().isReleased();
    int mine = ++attempt;
    promises.nominate();
    LOG.info(
        "requesting promotion config={} keeping={} reason={}",
        promises.known().at(),
        kept,
        reason(promises.known()));
    host.standing();
    LocalReplica replica = world.replica();
    Runnable judged = step(mine, () -> propose(mine, kept, before));
    Runnable detached = kept.size() == 1 ? step(mine, () -> replica.sync(judged)) : judged;
    replica.detach(step(mine, detached));
  }

  /// Why promotion is requested, for the log. A primary that only paused logs nothing about it.
  private String reason(GroupConfig config) {
    if (forced != null) {
      return "forced by an operator";
    }
    if (isResuming || config.epoch() == 0 || !config.resume().reports().isEmpty()) {
      return "there is no primary";
    }
    if (config.isReleased()) {
      return "the primary has released its role";
    }
    if (config.isPrimary(world.self().node())) {
      return "this member was the last primary";
    }
    if (isLost) {
      return "the connection to the primary was reset or refused";
    }
    return isIll ? "the primary reports a lapsed lease or a hung disk" : "the primary is silent";
  }

  /// A step that is left out if the candidacy is another by then, or none.
  private Runnable step(int mine, Runnable next) {
    return () -> {
      if (isStanding && mine == attempt) {
        next.run();
      }
    };
  }

  private void propose(int mine, InSyncSet kept, EpochFence before) {
    Forced asked = forced;
    Verdict verdict = asked == null ? judge(kept, promises.fence()) : judgeForced(promises.fence());
    lastVerdict = verdict;
    boolean isAsSeen = asked == null || world.replica().lineage().endSequence() == asked.sequence();
    if (verdict != Verdict.MAY_STAND || !isAsSeen) {
      answer(ForceOutcome.CHANGED);
      LOG.info("not requesting promotion config={} verdict={}", promises.known().at(), verdict);
      promises.takeBack(before);
      pause();
      return;
    }
    world.replica().saveFence(promises.fence(), step(mine, () -> send(mine, kept)));
  }

  private void send(int mine, InSyncSet kept) {
    GroupConfig config = promises.known();
    Lineage log = world.replica().lineage();
    nominatedEpoch = NominationRule.nextEpoch(config, log);
    GroupConfig splitting = foundingParent();
    Proposal nomination;
    if (splitting != null) {
      Proposal.FoundChild found = SplitRule.founding(splitting, world.self());
      nominatedEpoch = found.split().parentEpoch() + 1;
      isOnReleased = true; // the split has released the parent's epoch, so no lease is left (I22)
      nomination = found;
    } else if (isResuming) {
      nomination = new Proposal.Resume(config.at(), world.self());
    } else if (forced != null) {
      nomination = NominationRule.forced(config, world.self(), log);
    } else {
      nomination =
          NominationRule.nomination(config, world.self(), log, kept, world.settings().policy());
    }
    world
        .quorum()
        .propose(nomination, outcome -> world.scheduler().execute(() -> answered(mine, outcome)));
  }

  private void answered(int mine, Outcome outcome) {
    LOG.info("promotion request answered outcome={}", outcome.getClass().getSimpleName());
    switch (outcome) {
      case Outcome.Committed(GroupConfig config) -> host.observed(config);
      case Outcome.Rejected(GroupConfig current, _) -> host.observed(current);
      case Outcome.Unknown() -> {}
    }
    step(
            mine,
            () -> {
              answer(
                  outcome instanceof Outcome.Unknown
                      ? ForceOutcome.UNDECIDED
                      : ForceOutcome.CHANGED);
              pause();
            })
        .run();
  }

  /// Tells the operator, if one waits.
  private void answer(ForceOutcome outcome) {
    Forced asked = forced;
    forced = null;
    if (asked != null) {
      LOG.warn("forced failover outcome={}", outcome);
      asked.done().accept(outcome);
    }
  }

  /// Waits before the next attempt; what was asked for before may still come.
  private void pause() {
    isStanding = false;
    isResuming = false;
    notBeforeNs = world.scheduler().nowNs() + backoff.nextNs();
    host.resting();
  }

  private void stopStanding() {
    isStanding = false;
    isResuming = false;
    nominatedEpoch = 0;
    attempt++;
  }

  /// The agent, as its candidacy sees it.
  interface Host {

    /// Whether this process holds the epoch that is known, released or not.
    boolean isReigning();

    /// Whether this copy compares its log with another's before it may stand.
    default boolean holdsBack() {
      return false;
    }

    /// It stands from now on: nothing is followed, no older tenure goes on.
    void standing();

    /// It stands no more, and does not know more than before.
    void resting();

    /// A committed configuration was learnt.
    void observed(GroupConfig config);
  }
}
