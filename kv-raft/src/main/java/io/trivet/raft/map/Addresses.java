package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Updates the map's client addresses to those that running nodes announce. A container may come
/// back with another address, even with that of a node that is down.
///
/// No client address may be in a map twice. So a silent node exchanges addresses with a node that
/// announces its own, until it speaks again. Nodes that announce the same address keep their old
/// ones.
public final class Addresses {
  private Addresses() {}

  /// The nodes at their new client addresses.
  ///
  /// @param announced by all nodes that are heard, whether they have moved or not
  public static List<MapNode> accept(List<MapNode> nodes, Map<NodeId, NodeAddress> announced) {
    Set<NodeAddress> disputed = disputed(announced.values());
    List<NodeAddress> clients = new ArrayList<>(nodes.stream().map(MapNode::client).toList());
    for (int i = 0; i < nodes.size(); i++) {
      NodeAddress now = announced.get(nodes.get(i).id());
      if (now != null && !disputed.contains(now)) {
        int holder = clients.indexOf(now);
        NodeAddress before = clients.set(i, now);
        if (holder >= 0) {
          clients.set(holder, before);
        }
      }
    }
    List<MapNode> next = new ArrayList<>();
    for (MapNode node : nodes) {
      next.add(node.at(clients.get(next.size()), node.peerAddress()));
    }
    return next;
  }

  /// The addresses that several nodes announce.
  public static Set<NodeAddress> disputed(Collection<NodeAddress> announced) {
    Set<NodeAddress> distinct = new HashSet<>();
    Set<NodeAddress> disputed = new HashSet<>();
    for (NodeAddress address : announced) {
      if (!distinct.add(address)) {
        disputed.add(address);
      }
    }
    return disputed;
  }
}
