package io.trivet.server.failover;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CopyReport;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.group.ResumeWait;
import io.trivet.server.view.ResumeFacts;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the automatic resumes of a group, and warns of what each may have lost.
///
/// Threads: told on the group's thread; read by any.
final class ResumeLog {
  private static final Logger LOG = LoggerFactory.getLogger(ResumeLog.class);

  private volatile ResumeFacts seen = ResumeFacts.NONE;

  /// The group has resumed between these two configurations.
  void resumed(GroupConfig before, GroupConfig after, long nowMs) {
    seen = new ResumeFacts(seen.count() + 1, nowMs, null);
    LOG.warn(
        "resumed automatically from the most complete copy: {} epoch={} node={} copies={}",
        loss(before, after),
        after.resume().epoch(),
        after.primary(),
        before.resume().reports());
  }

  /// What was seen so far, with the present reason to wait.
  ResumeFacts facts(@Nullable ResumeWait waiting) {
    ResumeFacts now = seen;
    return new ResumeFacts(now.count(), now.lastAtMs(), waiting);
  }

  /// What may be lost, and why. A member that skipped the reports knows the floor at least.
  static String loss(GroupConfig before, GroupConfig after) {
    CopyReport chosen = before.resume().reportOf(Objects.requireNonNull(after.primary()));
    long kept = (chosen == null ? after.floor() : chosen.end()).sequence();
    String extent =
        before.floor().sequence() > kept
            ? "acknowledged writes from sequence %d to at least %d are lost"
                .formatted(kept, before.floor().sequence())
            : "writes acknowledged after sequence %d may be lost".formatted(kept);
    return before.ackLevel() == AckLevel.SYNCED
        ? extent
            + ", but only if the log of every in-sync copy is corrupt. Check the disks,"
            + " unless persistence is none"
        : extent
            + ", because no copy had synced them when the machines stopped (about a second of"
            + " writes under appendfsync everysec). appendfsync always prevents this";
  }
}
