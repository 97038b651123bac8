package io.trivet.server.cluster.leader;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.NodeStatus;

/// What a node can take on; the components are those of [NodeStatus.Up].
public record Capacity(
    int shardPorts,
    long freeDiskBytes,
    int maxCopies,
    PeerVersions versions,
    boolean takesPrimaries) {

  /// Of a node that takes primaries.
  public Capacity(int shardPorts, long freeDiskBytes, int maxCopies, PeerVersions versions) {
    this(shardPorts, freeDiskBytes, maxCopies, versions, true);
  }

  /// The status of a running node with this capacity.
  NodeStatus.Up at(NodeAddress client, NodeAddress peerAddress) {
    return new NodeStatus.Up(
        client, peerAddress, shardPorts, freeDiskBytes, maxCopies, versions, takesPrimaries);
  }

  /// `SHARD-PORTS FREE-DISK MAX-COPIES VERSIONS TAKES-PRIMARIES`.
  String encode() {
    return shardPorts
        + " "
        + freeDiskBytes
        + " "
        + maxCopies
        + " "
        + versions
        + (takesPrimaries ? " 1" : " 0");
  }

  /// Reads what [#encode] wrote.
  static Capacity decode(Fields fields) {
    int shardPorts = fields.integer();
    long freeDiskBytes = fields.number();
    int maxCopies = fields.integer();
    PeerVersions versions = PeerVersions.parse(fields.word());
    if (versions == null) {
      throw new IllegalArgumentException("invalid peer versions");
    }
    return new Capacity(shardPorts, freeDiskBytes, maxCopies, versions, fields.flag());
  }
}
