package io.trivet.server.tls;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.server.config.GroupMember;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Whose certificates the peer port accepts. In a cluster that changes while the node runs.
///
/// Threads: any; nothing may block.
public interface TrustedNodes {
  /// The configured peer address of each node that is a member now.
  Map<NodeId, NodeAddress> members();

  /// The hosts of which a member's certificate must name one, beside its id; none for another node.
  List<String> hostsOf(NodeId node);

  /// Nodes whose id in a certificate is enough to begin the peer handshake, which then demands
  /// their recorded key. So a node can announce a new address, or learn that it was removed.
  default Set<NodeId> acquaintances() {
    return Set.of();
  }

  /// Whether nodes can be added. A new node asks its seeds for the map before it is a member.
  default boolean canGrow() {
    return false;
  }

  /// The members of a standalone group, which never change or move.
  static TrustedNodes of(List<GroupMember> group) {
    Map<NodeId, NodeAddress> members =
        group.stream().collect(Collectors.toUnmodifiableMap(GroupMember::id, GroupMember::peer));
    return new TrustedNodes() {
      @Override
      public Map<NodeId, NodeAddress> members() {
        return members;
      }

      @Override
      public List<String> hostsOf(NodeId node) {
        NodeAddress peer = members.get(node);
        return peer == null ? List.of() : List.of(peer.host());
      }
    };
  }
}
