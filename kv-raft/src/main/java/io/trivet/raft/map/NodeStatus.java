package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.PeerVersions;

/// What the map's leader knows of a node now.
public sealed interface NodeStatus {

  /// It is heard, and has reported this.
  ///
  /// @param client the node port that it announces
  /// @param peerAddress where its peer port is
  /// @param shardPorts its `shard-ports`; 0 if it configures none, and so keeps the map's value
  /// @param freeDiskBytes beyond what it keeps free for itself
  /// @param maxCopies how many copies its memory can hold open, whatever their size
  /// @param takesPrimaries false with `cluster-replica-no-failover yes` or `replica-priority 0`
  record Up(
      NodeAddress client,
      NodeAddress peerAddress,
      int shardPorts,
      long freeDiskBytes,
      int maxCopies,
      PeerVersions versions,
      boolean takesPrimaries)
      implements NodeStatus {}

  /// It is not heard.
  ///
  /// @param forMs by this leader's monotonic clock, and so no longer than it has led
  record Missing(long forMs) implements NodeStatus {}
}
