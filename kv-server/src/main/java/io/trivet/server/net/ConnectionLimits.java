package io.trivet.server.net;

import io.trivet.server.resp.RequestLimits;
import io.trivet.server.session.Entrance;

/// What a connection is held to.
///
/// @param requests how large requests may be
/// @param inputBytes received and not executed, commands that wait for EXEC included, at which the
///   client is closed
/// @param keepAliveSeconds of silence after which the kernel asks whether the client is there; 0:
///   never. Holds for connections accepted later.
/// @param connections at one time; one more is told so and closed
public record ConnectionLimits(
    RequestLimits requests, long inputBytes, int keepAliveSeconds, long connections) {

  private static final long LEAST_PEER_INPUT_BYTES = 1L << 30;

  /// The limits of a connection to one kind of port.
  ConnectionLimits at(Entrance entrance) {
    return entrance == Entrance.PEER ? ofPeer() : this;
  }

  /// Those of another node's connection. That node has held each request to its own limits, and to
  /// end the connection for one would leave the writes of all its clients in doubt.
  ConnectionLimits ofPeer() {
    return new ConnectionLimits(
        RequestLimits.DEFAULT,
        Math.max(inputBytes, LEAST_PEER_INPUT_BYTES),
        keepAliveSeconds,
        connections);
  }
}
