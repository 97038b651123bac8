package io.trivet.raft;

import java.util.Comparator;
import java.util.List;

/// A member of a shard as the cluster map describes it.
///
/// @param peer the address in its Raft peer id; see [RosterEntry#peer]
/// @param hasCopy false for a voter
public record ShardMember(NodeId node, NodeAddress peer, boolean hasCopy) {
  static final int MAX_HOST_LENGTH = 255;
  private static final int LAST_PORT = 65_535;

  public ShardMember {
    checkPeer(peer);
  }

  /// Refuses an address that the codecs cannot write.
  static void checkPeer(NodeAddress peer) {
    String host = peer.host();
    if (host.isEmpty()
        || host.length() > MAX_HOST_LENGTH
        || !host.chars().allMatch(c -> c > ' ' && c <= '~')
        || peer.port() < 1
        || peer.port() > LAST_PORT) {
      throw new IllegalArgumentException("invalid peer address " + peer);
    }
  }

  /// The members of a shard without an open move, sorted by node.
  ///
  /// @throws IllegalArgumentException unless they are three distinct nodes with at least one copy
  static List<ShardMember> sorted(List<ShardMember> members) {
    if (members.size() != Roster.VOTES
        || members.stream().map(ShardMember::node).distinct().count() != Roster.VOTES
        || members.stream().map(ShardMember::peer).distinct().count() != Roster.VOTES
        || members.stream().noneMatch(ShardMember::hasCopy)) {
      throw new IllegalArgumentException(
          "a shard needs three distinct members and a copy: " + members);
    }
    return members.stream().sorted(Comparator.comparing(ShardMember::node)).toList();
  }
}
