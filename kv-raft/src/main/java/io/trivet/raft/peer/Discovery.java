package io.trivet.raft.peer;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// What a cluster node needs to follow nodes that move or are removed (ADR 0061). A standalone
/// group has fixed members and addresses, and none of this. No function may block.
///
/// @param firstAddresses where each node of the newest map listened when it was added
/// @param mapVersion of the newest map
/// @param announced addresses at which the others may look for this node
/// @param sourcePort at which they may look for it on the host that its connections come from; 0 if
///   they may not
/// @param local where this node reaches its own peer port
/// @param seeds addresses at which other nodes of the cluster may be
/// @param onRemoved run once if an authenticated peer has a newer map without this node
public record Discovery(
    Supplier<Map<NodeId, NodeAddress>> firstAddresses,
    LongSupplier mapVersion,
    List<NodeAddress> announced,
    int sourcePort,
    NodeAddress local,
    Supplier<List<NodeAddress>> seeds,
    Runnable onRemoved) {

  public Discovery {
    announced = announced.stream().distinct().limit(Announcement.MOST_ADDRESSES).toList();
  }
}
