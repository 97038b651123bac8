package io.trivet.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One step of a shard towards its [ShardIntent], which the primary proposes in a
/// [Proposal.ChangeRoster].
public sealed interface RosterChange {

  /// The node whose copy this change drops, if it has one; null for other changes.
  default @Nullable NodeId dropped() {
    return null;
  }

  /// Records the members and the slots that the shard has had since its creation.
  record Initial(List<ShardMember> members, SlotRange range) implements RosterChange {
    public Initial {
      members = ShardMember.sorted(members);
    }
  }

  /// Adopts a newer intent, after which no step of an older one can be committed (E2).
  ///
  /// @param copies how many that intent asks for
  record FollowMap(int copies) implements RosterChange {
    public FollowMap {
      if (copies < 1 || copies > Roster.VOTES) {
        throw new IllegalArgumentException(copies + " copies");
      }
    }
  }

  /// Opens a move: the member joins as a Raft learner.
  record Enlist(ShardMember member) implements RosterChange {}

  /// Gives the enlisted member the fourth vote.
  record GrantVote(NodeId node) implements RosterChange {}

  /// Makes the enlisted member a learner again.
  record RevokeVote(NodeId node) implements RosterChange {}

  /// Closes a move: removes a member from the roster and from the in-sync set (E6).
  record Retire(NodeId node) implements RosterChange {
    @Override
    public NodeId dropped() {
      return node;
    }
  }

  /// Gives a voter a copy, which starts empty.
  record SetCopy(NodeId node) implements RosterChange {}

  /// Makes a copy a voter, and removes it from the in-sync set (E6).
  record SetVoter(NodeId node) implements RosterChange {
    @Override
    public NodeId dropped() {
      return node;
    }
  }

  /// Bars a child whose split was not committed, so that its clones may be discarded.
  record AbortSplit(int child) implements RosterChange {}

  /// Removes the split record after the map has activated the child.
  record ClearSplit(int child) implements RosterChange {}
}
