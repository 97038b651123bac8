package io.trivet.server.config;

/// Which commands of a pipeline on the node port keep their order, the value of `forward-ordering`.
public enum ForwardOrdering implements Worded {
  /// Those for the same shard.
  SHARD,
  /// All of them.
  STRICT
}
