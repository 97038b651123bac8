package io.trivet.server.failover;

import io.trivet.raft.AckLevel;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.AgentStatus;
import io.trivet.raft.agent.GroupAgent;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.PauseControl;
import io.trivet.storage.log.GroupLog;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes a standby from the in-sync set while it still acknowledges writes: the primary's side of
/// a [Drain], and of the withdrawal of a corrupt copy ([CorruptionWatch]).
///
/// The last copy must have synced everything that is committed, so the log is synced continuously
/// first; commits then do not wait for the change. If `min-in-sync` needs the standby, writes in
/// flight could not commit before it returns. They are completed first, and later ones are refused.
///
/// Threads: any asks; the work is done on the group's thread.
final class StandbyRemoval {
  private static final Logger LOG = LoggerFactory.getLogger(StandbyRemoval.class);
  private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(2);

  /// After this time an attempt is given up, and paused writes go on; the standby asks again.
  private static final long ATTEMPT_MS = 2_000;

  private final GroupLog log;
  private final GroupAgent agent;
  private final GroupClients clients;
  private final AgentScheduler group;
  private final PlannedFailover failover;
  private final LastAnswers answers;
  private boolean isActive;
  private volatile boolean isPaused;
  private long syncedSequence;
  private long deadlineNs;

  StandbyRemoval(
      MemberData data,
      GroupAgent agent,
      GroupClients clients,
      AgentScheduler group,
      PlannedFailover failover) {
    this.log = data.storage().log();
    this.agent = agent;
    this.clients = clients;
    this.group = group;
    this.failover = failover;
    this.answers = new LastAnswers(log::appendedSequence, data.watermark(), data.gate(), clients);
  }

  /// A standby asks to be removed, and repeats that until it is. Only a serving primary acts.
  void request(NodeId standby) {
    group.execute(() -> begin(standby));
  }

  /// Whether a removal holds writes back now.
  boolean pausesWrites() {
    return isPaused;
  }

  private void begin(NodeId standby) {
    if (!agent.status().config().inSync().contains(standby)) {
      agent.dismiss(standby); // so that it is not admitted
    }
    if (isActive || !mayRemove(standby)) {
      return;
    }
    LOG.info("standby is stopping; removing it from the in-sync set node={}", standby);
    GroupConfig config = agent.status().config();
    isActive = true;
    isPaused = config.inSync().size() <= config.policy().minInSync();
    syncedSequence = log.appendedSequence();
    deadlineNs = group.nowNs() + TimeUnit.MILLISECONDS.toNanos(ATTEMPT_MS);
    if (isPaused) {
      clients.pause(PauseControl.Scope.WRITE, ATTEMPT_MS);
      answers.begin();
    }
    poll(standby);
  }

  private boolean mayRemove(NodeId standby) {
    AgentStatus status = agent.status();
    return status.role() == AgentStatus.Role.SERVING
        && status.config().inSync().contains(standby)
        && failover.stage() == GroupFacts.Failover.NONE;
  }

  private void poll(NodeId standby) {
    if (!mayRemove(standby) || group.nowNs() - deadlineNs >= 0) {
      end();
      return;
    }
    log.demandSync(true); // again each time: every new configuration resets it
    if (log.durableSequence() >= syncedSequence
        && (!isPaused || answers.areCommittedWithin(Long.MAX_VALUE))) {
      agent.dismiss(standby);
    }
    group.after(POLL_NS, () -> poll(standby));
  }

  private void end() {
    isActive = false;
    log.demandSync(agent.status().config().primaryAckLevel() == AckLevel.SYNCED);
    if (isPaused && failover.stage() == GroupFacts.Failover.NONE) { // else the pause is its own
      clients.resume();
    }
    isPaused = false;
  }
}
