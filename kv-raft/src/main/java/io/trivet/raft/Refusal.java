package io.trivet.raft;

/// Why a proposal was rejected.
public enum Refusal {
  /// Another configuration was committed before it.
  OVERTAKEN,
  /// The proposer is not the primary of the epoch.
  NOT_PRIMARY,
  /// The epoch was released: only an appointment may follow.
  RELEASED,
  /// It names a member that the last committed in-sync set does not vouch for.
  NOT_VOUCHED,
  /// The in-sync set would lack its primary.
  PRIMARY_MISSING,
  /// The node to take out is not in the in-sync set, or the one to take in already is.
  NO_CHANGE,
  /// The floor would fall, or belongs to an epoch that has not begun.
  BAD_FLOOR,
  /// A standby reports before its primary, or the reports do not let the proposer resume.
  OUT_OF_TURN,
  /// It needs a higher peer version, or a roster that the group does not have.
  UNSUPPORTED,
  /// It follows another version of the cluster map than the shard does (E2).
  OTHER_MAP,
  /// A move or a split is open that it is not part of, or it is not that move's next step (E2, E3).
  OUT_OF_ORDER,
  /// It names a node that has no copy in the roster (E5).
  NOT_A_COPY,
  /// Too few copies would remain in sync (E6).
  TOO_FEW_COPIES,
  /// The split's child, slots or clones do not fit the shard (E10).
  BAD_SPLIT
}
