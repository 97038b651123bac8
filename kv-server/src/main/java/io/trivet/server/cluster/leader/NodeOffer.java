package io.trivet.server.cluster.leader;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.NodeStatus;

/// How a node that is to join a cluster describes itself. The operator's client carries it from
/// that node to the cluster as one line:
///
/// ```
/// NODE CLUSTER CLIENT PEER TOKEN HAS-PASSWORD CAPACITY [ZONE]
/// ```
///
/// On the wire: never change, never reuse.
///
/// @param clusterId of the map that the node has checked itself against
/// @param token that only this process confirms on its peer port, and only while it is empty
/// @param hasPassword whether its configuration protects the user `default` after it has joined
/// @param zone empty if it has none
public record NodeOffer(
    NodeId id,
    String clusterId,
    NodeAddress client,
    NodeAddress peer,
    String token,
    boolean hasPassword,
    Capacity capacity,
    String zone) {

  /// The line.
  public String encode() {
    return "%s %s %s %s %s %d %s %s"
        .formatted(id, clusterId, client, peer, token, hasPassword ? 1 : 0, capacity.encode(), zone)
        .strip();
  }

  /// Reads what [#encode] wrote.
  ///
  /// @throws IllegalArgumentException if it did not
  static NodeOffer decode(String line) {
    try {
      Fields fields = Fields.of(line);
      NodeOffer offer =
          new NodeOffer(
              fields.node(),
              fields.word(),
              fields.address(),
              fields.address(),
              fields.word(),
              fields.flag(),
              Capacity.decode(fields),
              fields.hasMore() ? fields.word() : "");
      fields.end();
      return offer;
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the new node must be given as its reply to CLUSTER JOIN", e);
    }
  }

  NodeStatus.Up status() {
    return capacity.at(client, peer);
  }
}
