package io.trivet.server.session;

import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ServerAccess;

/// A member on this node, as a session sees it.
///
/// @param server what the session's commands see when they run there
/// @param traffic counts the session's bytes meanwhile
/// @param shard its number; 0 if it has none
public record LocalMember(ServerAccess server, Traffic traffic, int shard) {
  /// A member of the shard that its server names.
  public LocalMember(ServerAccess server, Traffic traffic) {
    this(server, traffic, shardOf(server));
  }

  private static int shardOf(ServerAccess server) {
    ClusterAccess cluster = server.cluster();
    return cluster == null ? ClusterAccess.NO_SHARD : cluster.shard();
  }
}
