package io.trivet.server.failover;

import io.trivet.raft.Cadence;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.SyncPolicy;
import java.util.concurrent.TimeUnit;

/// Syncs a member's log under `appendfsync no` when commits stand still. They may wait for just
/// that: `always` is proposed only when all copies have synced, and a standby hears of it after.
///
/// Threads: the group's.
final class StandstillSync {
  private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private final AgentScheduler group;
  private final GroupLog log;
  private final CommitWatermark watermark;
  private long seenSequence;

  StandstillSync(AgentScheduler group, GroupLog log, CommitWatermark watermark) {
    this.group = group;
    this.log = log;
    this.watermark = watermark;
  }

  /// Looks now, and from now on.
  void look() {
    long committed = watermark.committedSequence();
    if (committed == seenSequence
        && log.syncPolicy() == SyncPolicy.NO
        && log.durableSequence() < log.writtenSequence()) {
      log.requestSync();
    }
    seenSequence = committed;
    group.after(Cadence.untilNextNs(group.nowNs(), LOOK_NS), this::look);
  }
}
