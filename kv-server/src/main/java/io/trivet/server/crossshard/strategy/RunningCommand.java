package io.trivet.server.crossshard.strategy;

/// A request that its home has started. It always gets exactly one [Answer].
///
/// Threads: the shard's.
public interface RunningCommand {

  /// The client has gone. A request that is already decided still completes.
  void cancel();

  /// Ends a blocking command with [Answer.Reroute], unless the attempt in progress finds data. For
  /// any other request this is [#cancel].
  void withdraw();
}
