package io.trivet.server.node;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.peer.Discovery;
import io.trivet.raft.peer.KnownPeers;
import io.trivet.server.tls.TrustedNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The certificates that a cluster node accepts: those of the nodes of its newest map, issued for
/// the address with which a node was added or for the one that it has moved to.
///
/// Threads: any.
record ClusterTrust(NodeId self, Membership membership, Discovery discovery, KnownPeers known)
    implements TrustedNodes {

  @Override
  public Map<NodeId, NodeAddress> members() {
    return membership.members().get();
  }

  @Override
  public List<String> hostsOf(NodeId node) {
    NodeAddress first = discovery.firstAddresses().get().get(node);
    if (first == null) {
      return List.of();
    }
    List<NodeAddress> all = new ArrayList<>(List.of(first));
    if (known.isUpgraded()) {
      all.add(known.locations().getOrDefault(node, first));
      all.addAll(node.equals(self) ? discovery.announced() : List.of());
    }
    return all.stream().map(NodeAddress::host).distinct().toList();
  }

  @Override
  public boolean canGrow() {
    return true;
  }

  /// {@inheritDoc} None while connections without that handshake are still accepted.
  @Override
  public Set<NodeId> acquaintances() {
    return known.isUpgraded() ? known.acquaintances() : Set.of();
  }
}
