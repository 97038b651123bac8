package io.trivet.server.crossshard.transport;

import io.trivet.server.crossshard.protocol.Transport;

/// One end of a connection between two primaries. Either end sends with `reply`.
///
/// Threads: the event loop of the [ShardEndpoint] that owns this end.
interface ShardConnection extends Transport.Connection {
  /// Drops what has not been sent, and tells both endpoints. Does nothing the second time.
  void close();
}
