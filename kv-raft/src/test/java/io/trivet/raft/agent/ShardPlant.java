package io.trivet.raft.agent;

/// Bugs that can be planted around the agents of a shard whose members or slots change.
enum ShardPlant {
  NONE(""),
  /// The Raft leader reports members as caught up that have not stored its membership.
  LEADER_REPORTS_EVERY_MEMBER_CAUGHT_UP("E3"),
  /// A standby acknowledges as fsynced what it has only written.
  STANDBY_ACKNOWLEDGES_BEFORE_ITS_SYNC("E6"),
  /// A node deletes its copy when the map no longer wants it.
  COPY_IS_DELETED_ON_THE_INTENT("E7"),
  /// A standby states the roster's current copy version instead of its own.
  OBSOLETE_COPY_PASSES_AS_CURRENT("E7"),
  /// A node deletes its vote on a roster that Raft has not followed yet.
  VOTE_IS_DELETED_BEFORE_RAFT_REMOVES_IT("E7"),
  /// The members of a split's child bootstrap it as they would a new shard.
  CHILD_IS_BOOTSTRAPPED_WITHOUT_THE_RECORD("E8"),
  /// A node discards its clone when the map cancels the split.
  CLONE_IS_DISCARDED_ON_THE_INTENT("E10"),
  /// A clone is reported before it is fsynced.
  CLONE_IS_NOT_SYNCED("E10");

  /// The invariant that the bug must be found to break.
  final String invariant;

  ShardPlant(String invariant) {
    this.invariant = invariant;
  }
}
