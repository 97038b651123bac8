package io.trivet.server.failover;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.NodeId;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.GroupAgent;
import io.trivet.raft.agent.HandOver;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.raft.agent.SplitRequest;
import io.trivet.raft.group.RosterStep;
import io.trivet.server.replication.CloneRequest;
import io.trivet.server.replication.CloneStatus;
import io.trivet.server.replication.SessionProgress;
import io.trivet.server.replication.StandbySessions;
import io.trivet.server.view.FailoverControl;
import io.trivet.storage.log.GroupLog;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a primary through a split: when every copy has a clone that is near, it holds commands,
/// has copies and clones fsync the whole WAL, and proposes the split (E10). If that takes longer
/// than a second, service resumes and it tries again later.
///
/// Nothing here is durable: the next primary starts with new clones.
///
/// Threads: the group's.
final class SplitDriver {
  private static final Logger LOG = LoggerFactory.getLogger(SplitDriver.class);

  private static final long HOLD_MS = 1_000;
  private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /// After the first hold that has failed; it doubles with each further one.
  private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(2);

  private static final int MOST_DOUBLINGS = 5;

  private final MemberData data;
  private final GroupAgent agent;
  private final StandbySessions sessions;
  private final Following own;
  private final PlannedFailover failover;
  private final AgentScheduler group;
  private final BooleanSupplier isServing;

  private boolean isWatching;

  /// The newest attempt; null before the first.
  private @Nullable Hold hold;

  /// @param own has the clone of this copy
  SplitDriver(
      MemberData data,
      GroupAgent agent,
      StandbySessions sessions,
      Following own,
      PlannedFailover failover,
      AgentScheduler group,
      BooleanSupplier isServing) {
    this.data = data;
    this.agent = agent;
    this.sessions = sessions;
    this.own = own;
    this.failover = failover;
    this.group = group;
    this.isServing = isServing;
  }

  /// Looks regularly from now on, for as long as this copy has a clone.
  void watch() {
    if (!isWatching) {
      look();
    }
  }

  private void look() {
    CloneStatus clone = own.cloneStatus();
    isWatching = clone != null;
    if (clone == null) {
      return;
    }
    group.after(LOOK_NS, this::look);
    GroupConfig config = agent.status().config();
    Hold last = hold != null && hold.isOf(config.epoch(), clone.child()) ? hold : null;
    boolean isOpen = hold != null && hold.epoch == config.epoch() && !hold.isAbandoned;
    if (!isOpen && isServing.getAsBoolean() && isPreparing(clone.child())) {
      prepare(config, clone.child(), last);
    }
  }

  private boolean isPreparing(int child) {
    RosterStatus status = agent.rosterStatus();
    return status != null
        && status.step() instanceof RosterStep.PrepareSplit step
        && step.child() == child;
  }

  private void prepare(GroupConfig config, int child, @Nullable Hold last) {
    ensureFrameInEpoch();
    CloneReports reports = reports(config, child);
    reports.whileServing().forEach(this::send);
    if (reports.areNear() && (last == null || group.nowNs() - last.retryNs >= 0)) {
      Hold next = new Hold(config.epoch(), child, last == null ? 0 : last.failures + 1);
      if (failover.begin(next, HOLD_MS) == FailoverControl.Answer.BEGUN) {
        LOG.info("holding commands for a split child={} epoch={}", child, config.epoch());
        hold = next;
      }
    }
  }

  /// A standby's WAL begins an epoch only with its first frame, and cannot be cloned before.
  private void ensureFrameInEpoch() {
    GroupLog log = data.storage().log();
    if (log.epochs().lastStartSequence() == log.appendedSequence() && log.hasRoom(0)) {
      data.storage().appendEmptyFrame(log.lastEpoch());
      log.requestSync();
    }
  }

  private CloneReports reports(GroupConfig config, int child) {
    List<NodeId> copies = Objects.requireNonNull(config.roster()).copies();
    return CloneReports.of(copies, config.epoch(), child, this::reported);
  }

  private @Nullable CloneStatus reported(NodeId node) {
    if (node.equals(own.self().node())) {
      return own.cloneStatus();
    }
    SessionProgress session = sessions.progress(node);
    return session == null ? null : session.status().cloneStatus();
  }

  private void send(NodeId node, CloneRequest request) {
    if (node.equals(own.self().node())) {
      own.cloneRequested(request);
    } else {
      sessions.request(node, request);
    }
  }

  /// One attempt. Unless it is abandoned, its proposal may commit, so no clone of its epoch is
  /// resumed or discarded.
  private final class Hold implements FinalStep {
    private final int epoch;
    private final int child;

    /// Of earlier attempts for this child and epoch.
    private final int failures;

    private long askedSequence;
    private long askAgainNs;
    private @Nullable InSyncSet clones;
    private boolean isAbandoned;
    private long retryNs;

    Hold(int epoch, int child, int failures) {
      this.epoch = epoch;
      this.child = child;
      this.failures = failures;
    }

    boolean isOf(int otherEpoch, int otherChild) {
      return epoch == otherEpoch && child == otherChild;
    }

    @Override
    public boolean isReady(long endSequence) {
      CloneReports reports = reports(agent.status().config(), child);
      boolean isDue = endSequence != askedSequence || group.nowNs() - askAgainNs >= 0;
      if (isDue && data.watermark().committedSequence() >= endSequence) {
        askedSequence = endSequence;
        askAgainNs = group.nowNs() + LOOK_NS;
        reports.whileHeld(endSequence).forEach(SplitDriver.this::send);
      }
      clones = reports.syncedAt(endSequence);
      return clones != null;
    }

    @Override
    public void take(long endSequence, Consumer<HandOver> done) {
      agent.split(
          new SplitRequest(epoch, child, endSequence, Objects.requireNonNull(clones)), done);
    }

    @Override
    public void abandoned(String reason) {
      long delayNs = RETRY_NS << Math.min(failures, MOST_DOUBLINGS);
      isAbandoned = true;
      retryNs = group.nowNs() + delayNs;
      LOG.warn(
          "the split was not proposed, and is tried again in {} s child={} reason={}",
          TimeUnit.NANOSECONDS.toSeconds(delayNs),
          child,
          reason);
    }
  }
}
