package io.trivet.raft;

/// One member of a shard. Immutable.
///
/// Both versions are configuration versions, and 0 for a member of the initial roster. A member
/// stores them with its vote and its data, to tell later whether those are obsolete (E7).
///
/// @param peer the address in its Raft peer id. It never changes: when the node's address does, the
///   transport maps this one to the new one (ADR 0056)
/// @param hasCopy false for a voter
/// @param hasVote false for a Raft learner
/// @param enlistedVersion the version that added this entry
/// @param copyVersion the version that gave the member its copy; 0 without a copy
public record RosterEntry(
    NodeId node,
    NodeAddress peer,
    boolean hasCopy,
    boolean hasVote,
    long enlistedVersion,
    long copyVersion) {

  public RosterEntry {
    ShardMember.checkPeer(peer);
    if (enlistedVersion < 0 || (hasCopy ? copyVersion < enlistedVersion : copyVersion != 0)) {
      throw new IllegalArgumentException(
          node + " enlisted in version " + enlistedVersion + " with a copy of " + copyVersion);
    }
  }

  /// A member that joins as a learner in that version.
  public static RosterEntry enlisted(ShardMember member, long version) {
    return new RosterEntry(
        member.node(),
        member.peer(),
        member.hasCopy(),
        false,
        version,
        member.hasCopy() ? version : 0);
  }

  /// This member with or without a vote.
  public RosterEntry withVote(boolean votes) {
    return new RosterEntry(node, peer, hasCopy, votes, enlistedVersion, copyVersion);
  }

  /// This member with a copy that starts empty in that version.
  public RosterEntry withCopy(long version) {
    return new RosterEntry(node, peer, true, hasVote, enlistedVersion, version);
  }

  /// This member as a voter.
  public RosterEntry withoutCopy() {
    return new RosterEntry(node, peer, false, hasVote, enlistedVersion, 0);
  }

  /// This member without its vote and versions.
  public ShardMember member() {
    return new ShardMember(node, peer, hasCopy);
  }
}
