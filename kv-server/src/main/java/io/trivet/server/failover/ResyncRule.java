package io.trivet.server.failover;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;

/// When a copy takes a full resync although it need not, and how urgent one is (ADR-0066).
final class ResyncRule {
  /// An empty copy replays a WAL of up to this size: an image would cost it a restart.
  private static final long SMALL_LOG_BYTES = 8 << 20;

  private ResyncRule() {}

  /// Whether a resync of that copy restores redundancy. It does unless the copy is being moved in
  /// beside copies that are all in sync.
  static boolean isRepair(GroupConfig config, NodeId copy) {
    Roster roster = config.roster();
    RosterEntry newcomer = roster == null ? null : roster.newcomer();
    return roster == null
        || newcomer == null
        || !newcomer.node().equals(copy)
        || roster.copies().stream()
            .anyMatch(other -> !other.equals(copy) && !config.inSync().contains(other));
  }

  /// Whether an empty copy of a shard should take an image although the primary still has its whole
  /// WAL: an image is throttled and waits for its turn, and the WAL is not.
  static boolean prefersImage(GroupConfig config, long primaryEndSequence) {
    return config.roster() != null && primaryEndSequence > SMALL_LOG_BYTES;
  }
}
