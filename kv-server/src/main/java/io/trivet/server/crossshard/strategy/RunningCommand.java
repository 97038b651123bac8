package io.trivet.server.crossshard.strategy;

/// A request that its home has started. It always gets exactly one [Answer].
///
/// Threads: the shard's.
public interface RunningCommand {

  /// Ends it without an effect. A request that is already decided still completes.
  void cancel();

  /// The client has gone. A blocking command is cancelled at once, and any other request only if it
  /// has to wait for long.
  void clientLeft();

  /// Ends a blocking command with [Answer.Reroute], unless the attempt in progress finds data. For
  /// any other request this is [#cancel].
  void withdraw();
}
