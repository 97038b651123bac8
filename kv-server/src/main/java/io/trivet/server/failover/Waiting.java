package io.trivet.server.failover;

import java.io.IOException;

/// Hears that a member has no vote, and that its start goes on only when other nodes answer.
///
/// Threads: the one that starts the member.
@FunctionalInterface
public interface Waiting {

  /// The member is about to wait, without a limit. One start may wait more than once.
  ///
  /// @throws IOException to end the start instead
  void begins() throws IOException;
}
