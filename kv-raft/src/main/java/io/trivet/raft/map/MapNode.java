package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;

/// A node of the cluster.
///
/// @param id its name
/// @param zone what fails together with it, a rack or a data centre; empty if nobody said
/// @param client its node port; the ports of its shards follow it
/// @param peer its peer id, by which Raft and the other nodes know and dial it. It never changes,
///   and no other node of the cluster ever has it: it is the node's first peer address, or a
///   made-up name if that was taken
/// @param peerAddress where its peer port was last recorded to be; only a hint, because addresses
///   must be able to change without a quorum
/// @param shardPorts how many ports above the node port its members may use; 0 in format 1
/// @param isDraining whether it is being removed, and so gets no new member
public record MapNode(
    NodeId id,
    String zone,
    NodeAddress client,
    NodeAddress peer,
    NodeAddress peerAddress,
    int shardPorts,
    boolean isDraining) {

  /// The block of a node that configures none.
  public static final int DEFAULT_SHARD_PORTS = 16;

  /// A node as format 1 describes it.
  public MapNode(NodeId id, String zone, NodeAddress client, NodeAddress peer) {
    this(id, zone, client, peer, peer, 0, false);
  }

  /// Where clients reach its member of a shard.
  public NodeAddress client(MapShard shard) {
    return client.above(shard.portOffset(id));
  }

  /// The same node at other addresses.
  public MapNode at(NodeAddress newClient, NodeAddress newPeerAddress) {
    return new MapNode(id, zone, newClient, peer, newPeerAddress, shardPorts, isDraining);
  }

  /// The same node with another block of ports.
  public MapNode withShardPorts(int count) {
    return new MapNode(id, zone, client, peer, peerAddress, count, isDraining);
  }

  /// The same node, draining or active.
  public MapNode draining(boolean isNowDraining) {
    return new MapNode(id, zone, client, peer, peerAddress, shardPorts, isNowDraining);
  }

  /// Whether the two do not fail together, and so may be members of one shard.
  public boolean isApartFrom(MapNode other) {
    return !id.equals(other.id) && (zone.isEmpty() || !zone.equals(other.zone));
  }

  /// What no two members of a shard may share: the zone, or without zones the node itself.
  String failureDomain() {
    return zone.isEmpty() ? "node " + id : "zone " + zone;
  }
}
