package io.trivet.raft.map;

/// What a node does for a shard. The lower-case names are persistent: never change, never reuse.
public enum MemberRole {
  /// It votes and stores the data.
  COPY,
  /// It only votes.
  VOTER,
  /// It is not a member.
  NONE
}
