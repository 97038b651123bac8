package io.trivet.server.dispatch;

import io.trivet.server.execute.Client;
import org.jspecify.annotations.Nullable;

/// A [Client] whose requests may be routed to other members.
public interface RoutedClient extends Client {
  /// Follows routes to other nodes; null for a client that is redirected instead.
  @Nullable RemoteRoutes remoteRoutes();

  /// Binds a client of the node port to the member of a shard, which the router has just named.
  ///
  /// @return that member's dispatcher for this loop
  default Dispatcher moveTo(int shard) {
    throw new IllegalStateException("only a client of the node port changes its member");
  }
}
