package io.trivet.server.strategy;

/// A request that its home has started. It always gets exactly one [Answer].
///
/// Threads: the shard's.
public interface RunningCommand {

  /// The client has gone. A request that is already decided still completes.
  void cancel();

  /// CLIENT UNBLOCK: ends the wait of a blocking command, unless an attempt that is in progress
  /// finds data.
  ///
  /// @param isError whether the reply is UNBLOCKED, or the one for a timeout
  /// @return whether the command was blocked
  boolean unblock(boolean isError);
}
