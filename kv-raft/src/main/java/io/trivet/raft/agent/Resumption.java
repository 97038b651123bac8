package io.trivet.raft.agent;

import io.trivet.raft.ConfigVersion;
import io.trivet.raft.CopyReport;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Proposal;
import io.trivet.raft.SplitRecord;
import io.trivet.raft.group.Lineage;
import io.trivet.raft.group.ResumeRule;
import io.trivet.raft.group.ResumeRule.Action;
import io.trivet.raft.group.ResumeWait;
import io.trivet.raft.group.SplitRule;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes the steps of [ResumeRule] for a member that is not primary, and says why the group waits
/// while it cannot resume (I38).
///
/// Nothing here is durable but the reports in the configuration, so a member that restarts in the
/// middle simply takes the next step.
///
/// Threads: the agent's.
final class Resumption {
  private static final Logger LOG = LoggerFactory.getLogger(Resumption.class);
  private static final long REMIND_NS = AgentTimes.ns(60_000);

  /// How long an unconfirmed copy waits for the other's report, and then for its promotion.
  private static final long COMPARE_NS = AgentTimes.ns(5_000);

  private final Surroundings world;
  private final Promises promises;
  private final Candidacy candidacy;
  private final Candidacy.Host host;
  private int heardEpoch;
  private long heardNs;
  private long notBeforeNs;
  private long toldNs;
  private long comparedSinceNs;
  private int rebuiltEpoch = -1;
  private int reportCount;
  private boolean isProposing;
  private @Nullable ResumeWait waiting;

  Resumption(Surroundings world, Promises promises, Candidacy candidacy, Candidacy.Host host) {
    this.world = world;
    this.promises = promises;
    this.candidacy = candidacy;
    this.host = host;
    this.notBeforeNs = world.scheduler().nowNs();
  }

  /// The quorum has answered for the first time.
  void start() {
    comparedSinceNs = world.scheduler().nowNs();
  }

  /// An operator has rebuilt the quorum. The other copy may have served meanwhile without this one,
  /// which the in-sync set no longer shows, so the logs are compared as after a restart.
  void quorumRebuilt() {
    rebuiltEpoch = promises.known().epoch();
    comparedSinceNs = world.scheduler().nowNs();
  }

  /// Whether an eligible copy must not stand yet, because another may have a longer log.
  boolean holdsBack() {
    return isComparing() && next() != Action.NONE;
  }

  /// Why the group has been without a primary for a while; null if it has one, or is about to.
  @Nullable ResumeWait waiting() {
    return heardEpoch == promises.known().epoch() ? waiting : null;
  }

  /// The primary of the known epoch is alive.
  void heard() {
    heardEpoch = promises.known().epoch();
    heardNs = world.scheduler().nowNs();
    waiting = null;
  }

  /// Takes the next step, if one is due.
  void tick(long nowNs) {
    GroupConfig config = promises.known();
    if (config.epoch() != heardEpoch) {
      heard();
    }
    if (config.resume().reports().size() > reportCount) {
      comparedSinceNs = nowNs;
    }
    reportCount = config.resume().reports().size();
    if (isProposing || candidacy.isStanding() || nowNs - notBeforeNs < 0) {
      return;
    }
    Proposal founding = foundingForLostClone(nowNs);
    if (founding != null) {
      LOG.warn("this copy lost the slots of a split in a restart; bootstrapping the new shard");
      propose(founding);
      return;
    }
    switch (next()) {
      case Action.NONE -> waiting = null;
      case Action.REPORT -> report(config.at());
      case Action.RESUME -> {
        pause();
        candidacy.resume();
      }
      case ResumeWait wait -> {
        tell(wait, nowNs);
        if (wait.reason() == ResumeWait.Reason.OLD_PEER_VERSION) {
          raisePeerVersion(config);
        }
      }
    }
  }

  /// Without persistence, a restart loses the clone of a split. If no other clone bootstraps the
  /// child, this proposes what the lost one would have. The group then fails over to a surviving
  /// clone, or resumes empty, as if the restart had come a moment later.
  private @Nullable Proposal foundingForLostClone(long nowNs) {
    GroupConfig parent = candidacy.parent();
    if (parent == null
        || promises.known().epoch() != 0
        || !world.replica().isVolatile()
        || nowNs - comparedSinceNs < COMPARE_NS) {
      return null;
    }
    SplitRecord split = SplitRule.founding(parent, world.self()).split();
    Member lost = split.clones().find(world.self().node());
    return lost == null || split.names(world.self()) ? null : SplitRule.founding(parent, lost);
  }

  private ResumeRule.Step next() {
    LocalReplica replica = world.replica();
    GroupConfig config = promises.known();
    boolean isEnabled = world.settings().resumes().getAsBoolean();
    Lineage log = replica.lineage();
    ResumeRule.Step step = ResumeRule.next(config, world.self(), log, replica.isWhole(), isEnabled);
    if (step == Action.RESUME && replica.isVolatile()) {
      List<NodeId> stale = replica.staleCopies(config);
      return stale.isEmpty() ? step : new ResumeWait(ResumeWait.Reason.STALE_COPY, stale);
    }
    return step == Action.NONE && isComparing()
        ? ResumeRule.compare(config, world.self(), log)
        : step;
  }

  private boolean isComparing() {
    return world.scheduler().nowNs() - comparedSinceNs < COMPARE_NS
        && (promises.known().epoch() == rebuiltEpoch || world.replica().isUnconfirmed());
  }

  /// Frames of the old primary may still be on their way into the log, so the member detaches.
  private void report(ConfigVersion on) {
    isProposing = true;
    host.standing();
    LocalReplica replica = world.replica();
    replica.detach(() -> replica.sync(() -> reportSynced(on)));
  }

  private void reportSynced(ConfigVersion on) {
    if (!promises.known().at().equals(on) || next() != Action.REPORT) {
      done();
      return;
    }
    LocalReplica replica = world.replica();
    CopyReport report =
        ResumeRule.report(world.self().node(), replica.lineage(), replica.isWhole());
    LOG.info(
        "not eligible for promotion; reporting the end of the log copy={} config={}", report, on);
    propose(
        new Proposal.Report(
            on, world.self(), report.end(), report.isWhole(), replica.isVolatile()));
  }

  /// A group that lost power before or during an upgrade has no serving primary to raise it.
  private void raisePeerVersion(GroupConfig config) {
    if (config.isPrimary(world.self().node()) && !config.isReleased()) {
      int shared = world.quorum().sharedPeerVersion(config.peerVersion());
      if (shared >= PeerVersions.WITH_RECOVERY) {
        propose(
            new Proposal.RaisePeerVersion(
                config.at(), world.self().node(), shared, config.floor()));
      }
    }
  }

  private void propose(Proposal proposal) {
    isProposing = true;
    world.quorum().propose(proposal, outcome -> world.scheduler().execute(() -> decided(outcome)));
  }

  private void decided(Outcome outcome) {
    switch (outcome) {
      case Outcome.Committed(GroupConfig config) -> host.observed(config);
      case Outcome.Rejected(GroupConfig current, _) -> {
        pause();
        host.observed(current);
      }
      case Outcome.Unknown() -> pause();
    }
    done();
  }

  private void done() {
    isProposing = false;
    if (!host.isReigning()) {
      host.resting();
    }
  }

  private void pause() {
    notBeforeNs = world.scheduler().nowNs() + AgentTimes.ns(world.times().retryMs());
  }

  /// A member that is catching up is not eligible either, so it is silent while a primary may live,
  /// and for longer if the node that it misses runs: that one may be busy, or still starting.
  private void tell(ResumeWait wait, long nowNs) {
    boolean isOnlySlow =
        wait.reason() == ResumeWait.Reason.MISSING_COPY
            && wait.nodes().stream().allMatch(world.isThere());
    int patienceMs = isOnlySlow ? world.times().busyMs() : world.times().greetMs();
    if (nowNs - heardNs < AgentTimes.ns(patienceMs) || isComparing()) {
      return;
    }
    if (!wait.equals(waiting) || nowNs - toldNs >= REMIND_NS) {
      toldNs = nowNs;
      LOG.error(
          "no primary serves: {}. Start every node that still has its disk; if a missing node is"
              + " running, check its load and its network. As a last resort, `kv cluster recover`"
              + " (`kv group recover` for a standalone group) continues with the data that is left"
              + " epoch={} reason={} nodes={}",
          wait.explanation(),
          promises.known().epoch(),
          wait.reason().code(),
          wait.nodes());
    }
    waiting = wait;
  }
}
