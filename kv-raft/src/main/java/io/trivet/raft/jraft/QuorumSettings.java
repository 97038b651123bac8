package io.trivet.raft.jraft;

import java.nio.file.Path;
import java.util.List;

/// How one member takes part in the quorum of one group.
///
/// @param groupId name of the Raft group, the same on all members
/// @param self this member
/// @param members all members, this one among them. A member of generation 0 begins with them, one
///   of a higher generation asks them to take it in; what is on disk goes before it
/// @param directory made by [FreshMember]
/// @param electionTimeoutMs silence of the leader after which a member wants another one
/// @param answerTimeoutMs after which a proposal is unknown and a read unconfirmed
/// @param retryTimeoutMs takes the place of the election timeout while there is no leader, or its
///   node is gone ([ElectionPace])
public record QuorumSettings(
    String groupId,
    PeerAddress self,
    List<PeerAddress> members,
    Path directory,
    int electionTimeoutMs,
    int answerTimeoutMs,
    int retryTimeoutMs) {

  public QuorumSettings {
    members = List.copyOf(members);
  }

  /// With one election timeout for all cases.
  public QuorumSettings(
      String groupId,
      PeerAddress self,
      List<PeerAddress> members,
      Path directory,
      int electionTimeoutMs,
      int answerTimeoutMs) {
    this(groupId, self, members, directory, electionTimeoutMs, answerTimeoutMs, electionTimeoutMs);
  }

  /// The same for the identity that this member got when it entered.
  QuorumSettings as(PeerAddress identity) {
    return new QuorumSettings(
        groupId, identity, members, directory, electionTimeoutMs, answerTimeoutMs, retryTimeoutMs);
  }
}
