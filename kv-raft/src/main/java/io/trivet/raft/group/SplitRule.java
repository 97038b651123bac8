package io.trivet.raft.group;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.Proposal.FoundChild;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import io.trivet.raft.SplitRecord;
import io.trivet.raft.group.NominationRule.Verdict;
import java.util.Objects;

/// What becomes of a clone, and how a clone bootstraps the child of a split (E8, E10).
///
/// A clone belongs to the parent epoch in which it was made. It takes no frame of a later epoch,
/// because the child uses the same epoch numbers for other frames.
public final class SplitRule {

  /// What a member does with its clone.
  public enum CloneFate {
    /// A split may still name the clone.
    KEEP,
    /// The parent has given the slots away: the clone becomes this node's copy of the child. It is
    /// discarded instead if the child's roster gives this node no copy, or if the cluster map has
    /// removed that child because it was aborted and a later split took its slots.
    JOIN_CHILD,
    /// No split has named the clone, and none can any more.
    DISCARD
  }

  private SplitRule() {}

  /// Decides by a committed configuration of the parent, which may be stale.
  ///
  /// @param range the child's slots
  /// @param cloneEpoch of the parent's primary that fed the clone
  public static CloneFate fate(
      GroupConfig parent, int child, SlotRange range, int cloneEpoch, Member clone) {
    ShardState shard = parent.shard();
    if (shard == null) {
      return CloneFate.KEEP;
    }
    SplitRecord split = shard.split();
    if (split != null && split.child() >= child) {
      Member named = split.clones().find(clone.node());
      if (split.child() == child) {
        boolean isNamed = named != null && clone.incarnation().isOnDiskOf(named.incarnation());
        return isNamed ? CloneFate.JOIN_CHILD : CloneFate.DISCARD;
      }
      if (split.range().last() >= range.last()) {
        return CloneFate.DISCARD; // the parent still owned the slots when a later split began
      }
    }
    if (!shard.range().contains(range)) {
      return CloneFate.JOIN_CHILD;
    }
    boolean isOver = parent.epoch() > cloneEpoch || shard.lastChild() >= child;
    return isOver ? CloneFate.DISCARD : CloneFate.KEEP;
  }

  /// Judges a clone's request to be the child's first primary.
  ///
  /// @param fence what the clone has promised in the child's group
  /// @param log the clone's
  public static Verdict judge(SplitRecord split, Member own, EpochFence fence, Lineage log) {
    if (!split.names(own)) {
      return Verdict.NOT_VOUCHED;
    }
    if (fence.promisedEpoch() > 0 || log.lastEpoch() > split.parentEpoch()) {
      return Verdict.FENCED;
    }
    return log.has(split.end()) ? Verdict.MAY_STAND : Verdict.BELOW_FLOOR;
  }

  /// The proposal, for the child's quorum, of a clone that [#judge] accepts.
  ///
  /// @param parent a committed configuration with the split record
  public static FoundChild founding(GroupConfig parent, Member own) {
    ShardState shard = Objects.requireNonNull(parent.shard(), "shard");
    return new FoundChild(
        GroupConfig.NONE.at(),
        own,
        Objects.requireNonNull(shard.split(), "split"),
        shard.roster().entries().stream().map(RosterEntry::member).toList(),
        parent.leaseMs());
  }
}
