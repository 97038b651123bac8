package io.trivet.server.failover;

import io.trivet.raft.NodeAddress;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.function.Supplier;

/// How a member has the primary hand over, as a client of it.
///
/// @param requests what is said there; the answer to the last one counts
/// @param securing puts TLS on the connection if that port speaks it
public record FailoverCall(Supplier<List<List<String>>> requests, Securing securing) {

  /// What happens between connecting and the first request.
  @FunctionalInterface
  public interface Securing {
    /// Returns the socket over which to speak; `plain` stays the caller's to close.
    Socket secure(Socket plain, NodeAddress primary) throws IOException;
  }

  /// One in plain text.
  static FailoverCall plain(List<List<String>> requests) {
    return new FailoverCall(() -> requests, (socket, _) -> socket);
  }
}
