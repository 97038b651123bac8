package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;

/// A former node. A new node may take its name, but not its peer id.
public record RemovedNode(NodeId id, NodeAddress peer) {}
