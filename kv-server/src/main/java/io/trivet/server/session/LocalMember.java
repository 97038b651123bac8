package io.trivet.server.session;

import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ServerAccess;

/// A member on this node, as a session sees it.
///
/// @param server what the session's commands see when they run there
/// @param traffic counts the session's bytes meanwhile
/// @param route to this member
public record LocalMember(ServerAccess server, Traffic traffic, Route.Local route) {
  /// A member with its own route.
  public LocalMember(ServerAccess server, Traffic traffic) {
    this(server, traffic, new Route.Local(shardOf(server)));
  }

  private static int shardOf(ServerAccess server) {
    ClusterAccess cluster = server.cluster();
    return cluster == null ? ClusterAccess.NO_SHARD : cluster.shard();
  }

  /// The number of its shard; 0 if it has none.
  public int shard() {
    return route.shard();
  }
}
