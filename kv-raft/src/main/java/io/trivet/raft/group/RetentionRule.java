package io.trivet.raft.group;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;

/// When a member may delete its copy or its vote (E7). Only a committed roster allows either; the
/// map's intent and silence never do.
///
/// The roster may be stale. It decides only if it is newer than the version that the member stored
/// with its data or its vote, and no later roster can take that decision back: a member that is
/// enlisted again gets a newer version, and starts empty.
public final class RetentionRule {

  /// What a member does with its copy.
  public enum Retention {
    KEEP,
    DELETE,
    /// The member stops using the copy and keeps its files for an operator. The quorum was rebuilt,
    /// so the roster may come from a survivor that never learned of this copy (ADR 0042).
    SET_ASIDE
  }

  private RetentionRule() {}

  /// Decides by a committed configuration. A copy in its in-sync set is always kept.
  ///
  /// @param copyVersion stored with the data; 0 if none is
  public static Retention ofCopy(GroupConfig committed, Member own, long copyVersion) {
    Roster roster = committed.roster();
    return roster == null || ResumeRule.isBack(committed, own)
        ? Retention.KEEP
        : ofCopy(roster, own.node(), copyVersion);
  }

  /// Decides by a committed roster that came another way, because Raft may never tell a member of
  /// its removal.
  ///
  /// @param copyVersion stored with the data; 0 if none is
  public static Retention ofCopy(Roster committed, NodeId node, long copyVersion) {
    RosterEntry entry = committed.find(node);
    boolean isCurrent = entry != null && entry.hasCopy() && entry.copyVersion() == copyVersion;
    if (isCurrent || committed.version() <= copyVersion) {
      return Retention.KEEP;
    }
    return RebuildRule.isBetween(copyVersion, committed.version())
        ? Retention.SET_ASIDE
        : Retention.DELETE;
  }

  /// Whether a member may stop voting, write its tombstone and delete its Raft state.
  ///
  /// @param settled a committed roster that Raft's membership is known to have matched. Before
  ///   that, Raft may need this vote to commit its removal
  /// @param enlistedVersion stored with the vote; 0 if none is
  public static boolean mayDeleteVote(Roster settled, NodeId node, long enlistedVersion) {
    RosterEntry entry = settled.find(node);
    return settled.version() > enlistedVersion
        && (entry == null || entry.enlistedVersion() != enlistedVersion);
  }

  /// Whether the node was enlisted again, so that it must replace its vote with a new one. Any
  /// committed roster may say so: a primary enlists only when Raft has removed the former member.
  ///
  /// @param enlistedVersion stored with the vote; 0 if none is
  public static boolean isEnlistedAgain(Roster committed, NodeId node, long enlistedVersion) {
    RosterEntry entry = committed.find(node);
    return entry != null && entry.enlistedVersion() > enlistedVersion;
  }
}
