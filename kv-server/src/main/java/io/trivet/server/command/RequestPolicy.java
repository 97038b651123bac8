package io.trivet.server.command;

/// Where the node port executes a command; part of its [Routing].
public enum RequestPolicy {
  /// On the client's node.
  LOCAL,
  /// On the client's node. The command turns tracking on or off, which changes the connections over
  /// which the client's later requests are forwarded.
  TRACKING,
  /// On the client's node, and then on all others (ADR 0090).
  ALL_NODES,
  /// On the client's node, which delivers a message to the subscribers of all nodes.
  PUBLISH,
  /// On the shards of its keys, or on any shard if it has none.
  KEYS,
  /// Like [#KEYS], and the command may block.
  BLOCKING,
  /// Like [#KEYS]. Without atomicity, each shard may execute the command for its own keys.
  MULTI_SHARD,
  /// On the shard of the slot that is the subcommand's first argument.
  SLOT,
  /// On the shards of its keys, which EXEC checks again.
  WATCH,
  /// On the shards that the queued commands need.
  EXEC,
  /// On each shard that the client has written to.
  WRITTEN_SHARDS,
  /// On every shard.
  ALL_SHARDS;

  /// Whether the client's node executes the command itself.
  public boolean isLocal() {
    return this == LOCAL || this == TRACKING || this == ALL_NODES || this == PUBLISH;
  }

  /// Whether several shards get the same request.
  public boolean isBroadcast() {
    return this == ALL_SHARDS || this == WRITTEN_SHARDS;
  }
}
