package io.trivet.server.failover;

import io.trivet.raft.NodeAddress;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// How a member has the primary hand over, as a client of it.
///
/// @param requests what is said there; the answer to the last one counts
/// @param address where to connect, given the primary's announced address
/// @param securing puts TLS on the connection if that port speaks it
public record FailoverCall(
    Supplier<List<List<String>>> requests, UnaryOperator<NodeAddress> address, Securing securing) {

  /// What happens between connecting and the first request.
  @FunctionalInterface
  public interface Securing {
    /// Returns the socket over which to speak; `plain` stays the caller's to close.
    Socket secure(Socket plain, NodeAddress primary) throws IOException;
  }

  /// One in plain text.
  static FailoverCall plain(List<List<String>> requests) {
    return new FailoverCall(() -> requests, UnaryOperator.identity(), (socket, _) -> socket);
  }
}
