package io.trivet.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What an operator can ask of the Raft members on one node when a quorum may be lost (ADR 0042).
///
/// Threads: any that may wait; both methods block for up to a few seconds.
public interface QuorumRecovery {

  /// Of a node that is a member of nothing.
  QuorumRecovery NONE =
      new QuorumRecovery() {
        @Override
        public List<Status> survey() {
          return List.of();
        }

        @Override
        public String rebuild(String groupId) {
          return "this node is a member of no quorum";
        }
      };

  /// One quorum as its member on this node sees it.
  ///
  /// @param hasMajority whether a majority has just answered
  /// @param rejoining members that ask to be admitted because they have lost their Raft state
  /// @param voters how many members vote; the quorum is lost when half of them are rejoining. 0
  ///   with a majority
  /// @param version of the newest state in this member's files; 0 if it has none, and with a
  ///   majority
  /// @param inSync the in-sync set of that state; empty for the cluster map
  /// @param shard null for the cluster map and for a standalone group
  record Status(
      String groupId,
      boolean hasMajority,
      int rejoining,
      int voters,
      long version,
      List<NodeId> inSync,
      @Nullable Shard shard) {
    public Status {
      inSync = List.copyOf(inSync);
    }
  }

  /// The shard that a quorum belongs to.
  ///
  /// @param copies that it would continue with; empty if no recovery is due, or they are unknown
  /// @param isUnfinishedSplit whether it has taken over its slots, and the map has not activated it
  record Shard(int number, List<NodeId> copies, boolean isUnfinishedSplit) {

    public Shard {
      copies = List.copyOf(copies);
    }
  }

  /// Asks each quorum of this node.
  List<Status> survey();

  /// Makes this node's member the only voter of a lost quorum, so that it can admit the others.
  /// Durable on return. Of an unfinished split, it also bootstraps and activates the child.
  ///
  /// @param groupId in a cluster also `shard:NUMBER`
  /// @return why not, as a clause; null if it is done, or if the quorum has a majority
  @Nullable String rebuild(String groupId);
}
