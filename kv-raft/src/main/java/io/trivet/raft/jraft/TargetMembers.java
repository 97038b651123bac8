package io.trivet.raft.jraft;

/// The members that a quorum's committed state asks for: a shard's roster, or the map's wanted
/// metadata voters.
///
/// @param version of the roster; 0 for the map
/// @param members all of generation 0, because the state names only addresses
record TargetMembers(long version, MemberSet members) {}
