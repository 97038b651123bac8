package io.trivet.server.failover;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.server.replication.SessionProgress;
import io.trivet.server.replication.SessionProgress.Backlog;
import io.trivet.server.replication.StandbySessions;
import io.trivet.storage.log.GroupLog;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// What a primary's agent needs to know of the copies beyond their acknowledgements, to admit and
/// to drop them (E6).
///
/// Threads: any; nothing blocks.
///
/// @param archivedSequence as in [MemberData]
/// @param config the newest configuration known
record StandbyProgress(
    GroupLog log,
    StandbySessions sessions,
    LongSupplier archivedSequence,
    Supplier<GroupConfig> config) {
  /// Whether a standby of a shard is whole (I14). A repair is admitted with any backlog. In a move
  /// the copy works it off first, unless it needs the throttle of an in-sync copy (ADR 0092).
  boolean hasApplied(NodeId standby) {
    GroupConfig now = config.get();
    if (now.roster() == null) {
      return true;
    }
    SessionProgress session = sessions.progress(standby);
    return session != null
        && session.status().isWhole()
        && (ResyncRule.isRepair(now, standby) || session.backlog() != Backlog.LARGE);
  }

  /// Whether a standby needs more than about a second to apply its WAL.
  boolean hasBacklog(NodeId standby) {
    SessionProgress session = sessions.progress(standby);
    return session != null && session.backlog() != Backlog.SMALL;
  }

  /// Whether no other in-sync copy could continue the WAL archive.
  boolean isArchiveSource(NodeId copy) {
    GroupConfig now = config.get();
    Map<NodeId, Long> firstSequences = new HashMap<>();
    for (NodeId node : now.inSync().nodes()) {
      SessionProgress session = sessions.progress(node);
      if (now.isPrimary(node)) {
        firstSequences.put(node, log.firstSequence());
      } else if (session != null && session.follows()) {
        firstSequences.put(node, session.status().firstSequence());
      }
    }
    return isOnlySource(copy, firstSequences, archivedSequence.getAsLong());
  }

  /// Whether only that copy's WAL reaches back to the end of the archive. While that end is
  /// unknown, the oldest WAL counts as needed.
  ///
  /// @param firstSequences where the WAL of each copy begins
  static boolean isOnlySource(
      NodeId copy, Map<NodeId, Long> firstSequences, long archivedSequence) {
    Long own = firstSequences.get(copy);
    if (own == null || archivedSequence == MemberData.NO_ARCHIVE) {
      return false;
    }
    long needed = archivedSequence == 0 ? own : archivedSequence;
    return own <= needed
        && firstSequences.values().stream().filter(at -> at <= needed).count() == 1;
  }

  /// Whether the archive would have a gap if a standby became primary now, because only the present
  /// primary's WAL reaches back to its end (ADR 0069).
  static boolean leavesArchiveGap(long primaryFirst, long standbyFirst, long archivedSequence) {
    long needed = archivedSequence == 0 ? primaryFirst : archivedSequence;
    return archivedSequence != MemberData.NO_ARCHIVE
        && primaryFirst <= needed
        && needed < standbyFirst;
  }
}
