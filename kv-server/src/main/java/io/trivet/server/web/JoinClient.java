package io.trivet.server.web;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs the steps of `kv cluster create`, `add-node` and `rebalance` for `cluster-nodes`. It is an
/// ordinary client inside the node; kv-cli provides it as a service (ADR 0156).
///
/// Every method is safe to repeat, and throws an IOException that says what it is waiting for.
public interface JoinClient {
  /// The line of CLUSTER SELF by which a node agrees to a new cluster. It has no value, so no
  /// release takes it for a setting. Persistent: never change, never reuse.
  String MAY_BOOTSTRAP = "may-bootstrap";

  /// The line of CLUSTER SELF, also without a value, of a node that replaces no failed primary.
  /// Persistent: never change, never reuse.
  String NO_FAILOVER = "no-failover";

  /// The listed nodes, and how to log in to them.
  ///
  /// @param tls null for plain text
  /// @param password bytes, one in each char; empty for none
  /// @param renames see [OwnNode#renames]
  record Nodes(
      NodeId self,
      List<NodeAddress> addresses,
      @Nullable NodeTls tls,
      String password,
      Map<String, String> renames) {
    /// Without the password.
    @Override
    public String toString() {
      return addresses.toString();
    }
  }

  /// The newest map of the nodes that answer; null only if all answer and none has a map.
  @Nullable ClusterMap find(Nodes nodes) throws IOException;

  /// Creates a cluster if all nodes agree to that, and this one has the lowest ID.
  void create(Nodes nodes) throws IOException;

  /// Adds this node to the cluster of the others.
  void join(Nodes nodes) throws IOException;

  /// Starts a rebalance if that would give this node a role. Does not wait for its end.
  void rebalance(Nodes nodes) throws IOException;
}
