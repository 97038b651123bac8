package io.trivet.server.cluster.host;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardState;
import io.trivet.raft.SplitRecord;
import io.trivet.raft.group.SplitRule;
import io.trivet.raft.group.SplitRule.CloneFate;
import io.trivet.raft.map.MapShard;
import io.trivet.server.replication.CloneStatus;
import org.jspecify.annotations.Nullable;

/// When a node begins, adopts or discards its clone for a split's child (E10, ADR 0072).
///
/// The map may start a clone. Only a committed configuration, or the primary that alone could name
/// it, ends one: once reported, a clone may be named by a proposal that is still in flight.
final class CloneRule {
  private static final MemberStep REST = new MemberStep.Rest();
  private static final MemberStep DISCARD = new MemberStep.DiscardClone();

  /// What a node has for one split.
  ///
  /// @param status of its clone; null if there is none
  /// @param isDiscardable whether the clone's primary has promised never to name it
  /// @param parent the newest committed configuration that this node has of the parent
  /// @param canClone whether the parent's copy can be cloned now, and the child's member runs
  record State(
      @Nullable CloneStatus status, boolean isDiscardable, GroupConfig parent, boolean canClone) {}

  private CloneRule() {}

  /// The next step for a member, which is `usual` unless a clone comes first. A member with a clone
  /// gets no other data and is not deleted before the clone is adopted or discarded.
  ///
  /// @param shard null if the map does not have it
  /// @param usual what [MemberDiff] says
  static MemberStep next(
      @Nullable MapShard shard,
      NodeId self,
      MemberDiff.State member,
      State split,
      MemberStep usual) {
    StoredMember stored = member.stored();
    CloneStatus clone = split.status();
    if (stored == null || stored.hasCopy()) {
      return usual;
    }
    if (clone == null) {
      return usual instanceof MemberStep.Rest
              && shard != null
              && isWanted(shard, self, member, split)
          ? new MemberStep.BeginClone(shard.parent(), split.parent().epoch())
          : usual;
    }
    return switch (usual) {
      case MemberStep.Start _, MemberStep.Update _, MemberStep.Reopen _ -> usual;
      case MemberStep.Retire _ -> DISCARD;
      case MemberStep.Rest _,
          MemberStep.Store _,
          MemberStep.Clear _,
          MemberStep.BeginClone _,
          MemberStep.AdoptClone _,
          MemberStep.DiscardClone _ ->
          settle(
              shard,
              new Member(self, clone.incarnation()),
              clone.parentEpoch(),
              member.committed(),
              split);
    };
  }

  /// The child's quorum must have formed before, or its first election would be part of the pause.
  private static boolean isWanted(
      MapShard child, NodeId self, MemberDiff.State member, State split) {
    GroupConfig parent = split.parent();
    ShardState state = parent.shard();
    return child.state() == MapShard.State.PENDING
        && member.isCurrent()
        && member.committed().epoch() == 0
        && split.canClone()
        && state != null
        && state.lastChild() < child.number()
        && state.split() == null
        && state.canSplitOff(child.range())
        && !parent.isReleased()
        && parent.inSync().contains(self)
        && parent.inSync().nodes().equals(state.roster().copies());
  }

  /// A node may never see the split's record. Then the child's roster decides.
  private static MemberStep settle(
      @Nullable MapShard shard, Member clone, int epoch, GroupConfig child, State split) {
    if (split.isDiscardable()) {
      return DISCARD;
    }
    if (shard != null && shard.isChild()) {
      CloneFate fate = SplitRule.fate(split.parent(), shard.number(), shard.range(), epoch, clone);
      ShardState parent = split.parent().shard();
      SplitRecord record = parent == null ? null : parent.split();
      if (fate == CloneFate.DISCARD) {
        return DISCARD;
      }
      if (fate == CloneFate.JOIN_CHILD && record != null && record.child() == shard.number()) {
        return new MemberStep.AdoptClone(record.end().sequence());
      }
    }
    if (child.epoch() == 0) {
      return REST;
    }
    return hasFirstCopy(child, clone.node()) ? new MemberStep.AdoptClone(0) : DISCARD;
  }

  /// Whether the child's roster still has the copy that the split gave the node (E7). A clone that
  /// the in-sync set does not name is a stale copy, but it may be the only one left.
  private static boolean hasFirstCopy(GroupConfig child, NodeId node) {
    Roster roster = child.roster();
    RosterEntry entry = roster == null ? null : roster.find(node);
    return entry != null && entry.hasCopy() && entry.copyVersion() == 0;
  }
}
