package io.trivet.raft;

import java.util.Set;

/// The Raft leader's report of how far Raft's membership has followed a roster.
///
/// @param rosterVersion the [Roster#version] that the leader had applied. The report says nothing
///   about any other roster
/// @param isStable whether no membership change is in flight and the committed voters are exactly
///   that roster's; learners do not matter
/// @param caughtUp the members, leader and learners included, that have answered recently, applied
///   that roster and stored the leader's newest membership entry
public record RaftMembership(long rosterVersion, boolean isStable, Set<NodeId> caughtUp) {
  /// No leader has reported recently.
  public static final RaftMembership UNKNOWN = new RaftMembership(-1, false, Set.of());

  public RaftMembership {
    caughtUp = Set.copyOf(caughtUp);
  }

  /// Whether Raft's voters are those of this roster, with no change in flight.
  public boolean matches(Roster roster) {
    return isStable && rosterVersion == roster.version();
  }
}
