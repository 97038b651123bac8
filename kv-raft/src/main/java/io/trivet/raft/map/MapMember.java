package io.trivet.raft.map;

import io.trivet.raft.NodeId;

/// A node's place in a shard. The two roles differ while a change is in progress. Both are `NONE`
/// after a cancelled move, until the shard reports that its roster does not name the node.
///
/// @param portOffset of its client port above the node port, from 1; a voter reserves one too
/// @param wanted the role that the map asks for
/// @param reported the role in the last roster that the shard reported as settled
public record MapMember(NodeId node, int portOffset, MemberRole wanted, MemberRole reported) {

  /// Whether it stores the data, or is about to.
  public boolean isCopy() {
    return wanted == MemberRole.COPY || reported == MemberRole.COPY;
  }

  /// Whether it has to receive the shard's data.
  public boolean isReceiving() {
    return wanted == MemberRole.COPY && reported != MemberRole.COPY;
  }

  /// The same member with another wanted role.
  public MapMember wanting(MemberRole role) {
    return new MapMember(node, portOffset, role, reported);
  }
}
